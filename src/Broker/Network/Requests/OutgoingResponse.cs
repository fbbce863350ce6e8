using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>An encoded response and the buffers it refers to.</summary>
public sealed class OutgoingResponse(EncodedFrame frame, List<IDisposable>? buffers) : IDisposable
{
    private const int MinReadBufferBytes = 16 * 1024;

    private bool _isDisposed;

    /// <summary>The bytes, length included.</summary>
    public EncodedFrame Frame => frame;

    /// <summary>The memory that the response holds. Records that are sent from a file hold none.</summary>
    public long HeapBytes { get; } = HeapBytesOf(frame) + ((buffers?.Count ?? 0L) * MinReadBufferBytes);

    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        frame.Dispose();
        buffers?.ForEach(static buffer => buffer.Dispose());
    }

    private static long HeapBytesOf(EncodedFrame frame)
    {
        long bytes = 0;
        for (int i = 0; i < frame.SegmentCount; i++)
        {
            bytes += FileSender.IsFileSegment(frame[i]) ? 0 : frame[i].Length;
        }

        return bytes;
    }
}
