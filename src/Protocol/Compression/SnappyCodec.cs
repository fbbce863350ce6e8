using System.Buffers.Binary;
using Snappier;

namespace KRaftSharp.Protocol.Compression;

/// <summary>Snappy. Writes the framing of the Java library; reads that framing or one raw block.</summary>
/// <remarks>
/// The framing is a 16-byte header (0x82 "SNAPPY" 0x00, int32 version, int32 minimum compatible version), then chunks
/// of an int32 size and a block of up to 32 KiB uncompressed. Streams may be concatenated. A payload without the header
/// is one raw block, as other clients write it.
/// </remarks>
internal sealed class SnappyCodec : IPayloadCodec
{
    internal const int HeaderSize = 16;

    private const int ChunkBytes = 32 * 1024;
    private const int Version = 1;

    // The densest element is a copy that expands 3 bytes to 64.
    private const int MaxRatio = 22;

    private static ReadOnlySpan<byte> Magic =>
        [0x82, (byte)'S', (byte)'N', (byte)'A', (byte)'P', (byte)'P', (byte)'Y', 0];

    public CompressionCodec Id => CompressionCodec.Snappy;

    public int DefaultLevel => 0;

    public void Compress(ReadOnlySpan<byte> source, PooledBytes destination, int level)
    {
        Span<byte> header = destination.GetSpan(HeaderSize);
        Magic.CopyTo(header);
        BinaryPrimitives.WriteInt32BigEndian(header[8..], Version);
        BinaryPrimitives.WriteInt32BigEndian(header[12..], Version);
        destination.Advance(HeaderSize);
        while (!source.IsEmpty)
        {
            ReadOnlySpan<byte> chunk = source[..Math.Min(source.Length, ChunkBytes)];
            Span<byte> room = destination.GetSpan(sizeof(int) + Snappy.GetMaxCompressedLength(chunk.Length));
            int written = Snappy.Compress(chunk, room[sizeof(int)..]);
            BinaryPrimitives.WriteInt32BigEndian(room, written);
            destination.Advance(sizeof(int) + written);
            source = source[chunk.Length..];
        }
    }

    public PayloadDecoder OpenDecoder() => new Decoder();

    private static bool HasHeader(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderSize && bytes[..Magic.Length].SequenceEqual(Magic);

    private sealed class Decoder : BlockDecoder
    {
        private int _position;

        protected override bool Start(ReadOnlySpan<byte> source)
        {
            // The Java library checks the version only in the headers of later, concatenated streams. So do not check
            // it in the first header.
            _position = HasHeader(source) ? HeaderSize : 0;
            return !source.IsEmpty;
        }

        protected override int DecodeNext(ReadOnlySpan<byte> source, Span<byte> destination)
        {
            if (_position > 0)
            {
                return DecodeChunk(source, destination);
            }

            IsFinished = true;
            return DecodeBlock(source, destination);
        }

        private static bool IsCompatible(ReadOnlySpan<byte> header) =>
            BinaryPrimitives.ReadInt32BigEndian(header[8..]) >= Version;

        // Our library accepts a truncated final literal, but other clients reject such a block.
        private static bool EndsWithAnElement(ReadOnlySpan<byte> block)
        {
            int at = 0;
            while (at < block.Length && block[at] >= 0x80)
            {
                at++;
            }

            long next = at + 1;
            while (next < block.Length)
            {
                int tag = block[(int)next];
                int extra = (tag >> 2) - 59; // bytes of the length of a long literal
                if ((tag & 3) != 0)
                {
                    next += (tag & 3) == 3 ? 5 : 1 + (tag & 3);
                }
                else if (extra <= 0)
                {
                    next += 2 + (tag >> 2);
                }
                else if (next + extra >= block.Length)
                {
                    return false;
                }
                else
                {
                    uint length = 0;
                    for (int i = extra; i > 0; i--)
                    {
                        length = (length << 8) | block[(int)next + i];
                    }

                    next += 2L + extra + length;
                }
            }

            return next == block.Length;
        }

        private int DecodeChunk(ReadOnlySpan<byte> source, Span<byte> destination)
        {
            ReadOnlySpan<byte> left = source[_position..];
            if (left.Length < sizeof(int))
            {
                IsFinished = true; // fewer bytes than a chunk size end the stream
                return 0;
            }

            int size = BinaryPrimitives.ReadInt32BigEndian(left);
            if (left[..sizeof(int)].SequenceEqual(Magic[..sizeof(int)]))
            {
                if (left.Length < HeaderSize)
                {
                    return -1;
                }

                _position += HeaderSize;
                IsFinished = !HasHeader(left);
                return IsFinished || IsCompatible(left) ? 0 : -1;
            }

            if (size < 0 || size > left.Length - sizeof(int))
            {
                return -1;
            }

            _position += sizeof(int) + size;
            return DecodeBlock(left.Slice(sizeof(int), size), destination);
        }

        private int DecodeBlock(ReadOnlySpan<byte> block, Span<byte> destination)
        {
            try
            {
                int length = Snappy.GetUncompressedLength(block);
                if (length < 0 || length > (long)block.Length * MaxRatio || !EndsWithAnElement(block))
                {
                    return -1;
                }

                if (length <= destination.Length)
                {
                    return Snappy.Decompress(block, destination[..length]) == length ? length : -1;
                }

                if (Snappy.Decompress(block, Rent(length)) != length)
                {
                    return -1;
                }

                Keep(length);
                return 0;
            }
            catch (Exception e) when (e is InvalidDataException or ArgumentException)
            {
                return -1; // the library's exceptions for malformed input
            }
        }
    }
}
