using System.IO.Compression;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Protocol.Compression;

/// <summary>Converts a payload to another codec in chunks, so that memory does not depend on its decompressed size.
/// </summary>
internal static class PayloadTranscoder
{
    private const int ChunkBytes = 256 * 1024;

    // Without a known input size, the tables of higher levels take 40 to 700 MB.
    private const int MaxZstdLevel = 9;

    /// <summary>Appends the converted payload. Stops early once the destination exceeds
    /// <paramref name="maxBytes"/>.</summary>
    /// <param name="payload">A payload that <paramref name="source"/> has decompressed without an error.</param>
    /// <param name="target">Null for no compression.</param>
    public static void Transcode(
        ReadOnlySpan<byte> payload, IPayloadCodec source, IPayloadCodec? target, int? level, PooledBytes destination,
        long maxBytes)
    {
        int targetLevel = level ?? target?.DefaultLevel ?? 0;
        using PayloadDecoder decoder = source.OpenDecoder();
        using Stream? stream = OpenStream(target, targetLevel, destination);
        using PooledBytes frame = new();

        // The blocks of lz4 and snappy are independent of each other. So each chunk is compressed as a frame of its
        // own, and the blocks of all frames are joined under one header and one end mark.
        (int header, int endMark) = target is Lz4Codec
            ? (Lz4Codec.DescriptorBytes, sizeof(uint))
            : (SnappyCodec.HeaderSize, 0);
        byte[] chunk = BytePool.Rent(ChunkBytes);
        int skipped = 0;
        while (destination.Length <= maxBytes && Fill(decoder, payload, chunk) is > 0 and int count)
        {
            if (stream is not null)
            {
                stream.Write(chunk.AsSpan(0, count));
                continue;
            }

            frame.Clear();
            target!.Compress(chunk.AsSpan(0, count), frame, targetLevel);
            destination.Write(frame.WrittenSpan[skipped..^endMark]);
            skipped = header;
        }

        BytePool.Return(chunk);
        destination.Write(frame.WrittenSpan[^endMark..]);
    }

    private static Stream? OpenStream(IPayloadCodec? target, int level, PooledBytes destination) => target switch
    {
        null => new WriterStream(destination),
        GzipCodec => new GZipStream(
            new WriterStream(destination), new ZLibCompressionOptions { CompressionLevel = level }),
        ZstdCodec => new ZstdSharp.CompressionStream(new WriterStream(destination), Math.Min(level, MaxZstdLevel)),
        _ => null,
    };

    private static int Fill(PayloadDecoder decoder, ReadOnlySpan<byte> payload, Span<byte> chunk)
    {
        int filled = 0;
        while (filled < chunk.Length && decoder.Read(payload, chunk[filled..]) is > 0 and int read)
        {
            filled += read;
        }

        return filled;
    }
}
