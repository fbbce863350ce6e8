using System.Buffers;
using System.Net.Security;
using System.Runtime.InteropServices;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Log;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>A connection with TLS. Records from files pass through a small buffer, so a response of any size holds
/// little memory.</summary>
internal sealed class TlsStream : IConnectionStream
{
    // The plain bytes that are encrypted for one send. They fill only three quarters of the transport's buffer, which
    // leaves room for the overhead of even the smallest TLS records.
    private const int ChunkBytes = TlsTransport.BulkBytes / 4 * 3;
    private const int ChunksPerTurn = 16;

    private readonly IConnectionStream _socket;
    private readonly Lock _lock = new();

    public TlsStream(IConnectionStream socket, bool isServer)
    {
        _socket = socket;
        Transport = new TlsTransport(socket, isServer);
        Ssl = new SslStream(Transport, leaveInnerStreamOpen: true);
    }

    public TlsTransport Transport { get; }

    public SslStream Ssl { get; }

    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => Ssl.ReadAsync(buffer);

    public async ValueTask SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        (int index, int offset) = (0, 0);
        for (int chunks = 0; index < segments.Count; chunks++)
        {
            if (chunks > 0 && (chunks % ChunksPerTurn == 0 || NodeScheduler.CurrentLane == Lane.Inline))
            {
                await Task.Yield();
            }

            byte[] chunk = ArrayPool<byte>.Shared.Rent(ChunkBytes);
            await Encrypt(chunk.AsMemory(0, Fill(chunk.AsSpan(0, ChunkBytes), segments, ref index, ref offset)));
            ArrayPool<byte>.Shared.Return(chunk);
            await Transport.SendBatchAsync();
        }
    }

    public void Abort() => _socket.Abort();

    public void Dispose()
    {
        _socket.Dispose();
        lock (_lock)
        {
            Ssl.Dispose();
        }
    }

    // After BeginBatch, the transport only collects the encrypted bytes, so WriteAsync completes at once. The lock
    // therefore covers the whole write, and Dispose cannot run in the middle of it.
    private ValueTask Encrypt(ReadOnlyMemory<byte> chunk)
    {
        lock (_lock)
        {
            Transport.BeginBatch();
            return Ssl.WriteAsync(chunk);
        }
    }

    private static int Fill(
        Span<byte> chunk, IReadOnlyList<ReadOnlyMemory<byte>> segments, ref int index, ref int offset)
    {
        int filled = 0;
        while (index < segments.Count && filled < chunk.Length)
        {
            ReadOnlyMemory<byte> segment = segments[index];
            int count = Math.Min(segment.Length - offset, chunk.Length - filled);
            if (!MemoryMarshal.TryGetMemoryManager(segment, out FileBytes? file, out int start, out _))
            {
                segment.Span.Slice(offset, count).CopyTo(chunk[filled..]);
            }
            else if (RandomAccess.Read(file.Handle, chunk.Slice(filled, count), file.Position + start + offset) < count)
            {
                throw new EndOfStreamException("the log file was truncated while it was sent");
            }

            filled += count;
            (index, offset) = offset + count == segment.Length ? (index + 1, 0) : (index, offset + count);
        }

        return filled;
    }
}
