using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Compression;

/// <summary>Lets a decompressor that reads only from a stream, such as that of gzip, read from a span without a copy. A
/// span cannot be stored, so <see cref="Lend"/> pins it for the duration of one read.</summary>
internal sealed unsafe class SpanFeedStream : ForwardStream
{
    // More than any header inside a compressed block can consume.
    private const int MaxPaddingBytes = 1024;

    private byte* _source;
    private int _length;
    private int _position;
    private int _onesFed;

    public override bool CanRead => true;

    /// <summary>True to return 0xFF bytes after the source is exhausted.</summary>
    public bool IsFeedingOnes { get; set; }

    /// <summary>Reads once from <paramref name="reader"/>, which pulls from this stream, while
    /// <paramref name="source"/> is pinned. The source must be the same at every call.</summary>
    public int Lend(ReadOnlySpan<byte> source, Stream reader, Span<byte> destination)
    {
        fixed (byte* pinned = source)
        {
            _source = pinned;
            _length = source.Length;
            try
            {
                return reader.Read(destination);
            }
            finally
            {
                _source = null;
                _length = 0;
            }
        }
    }

    public override int Read(Span<byte> buffer)
    {
        if (IsFeedingOnes)
        {
            int ones = Math.Min(buffer.Length, MaxPaddingBytes - _onesFed);
            buffer[..ones].Fill(byte.MaxValue);
            _onesFed += ones;
            return ones;
        }

        int count = Math.Min(buffer.Length, _length - _position);
        if (count <= 0)
        {
            return 0;
        }

        new ReadOnlySpan<byte>(_source + _position, count).CopyTo(buffer);
        _position += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));
}
