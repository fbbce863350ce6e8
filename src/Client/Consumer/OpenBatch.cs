using System.Buffers.Binary;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The uncompressed copy of a batch that has more records than one poll returns. With it, the batch is
/// decompressed once, and not again for each poll.</summary>
/// <param name="At">The position of the original in the fetched bytes.</param>
/// <param name="Bytes">A whole batch, whose checksum is not valid.</param>
internal sealed record OpenBatch(int At, long NextOffset, ReadOnlyMemory<byte> Bytes, FetchBuffer Buffer)
{
    private const int ExpectedRatio = 4;

    /// <summary>Returns null if the batch is malformed, or too large to hold. Each poll then reads it as a stream, and
    /// reports its errors.</summary>
    public static OpenBatch? Decompress(RecordBatchView batch, int at, FetchBudget budget)
    {
        using PayloadDecoder? decoder = PayloadCodecs.Find(batch.Compression)?.OpenDecoder();
        long maxBytes = RecordReader.MaxHeldBytes;
        if (decoder is null)
        {
            return null;
        }

        byte[] plain = BytePool.Rent((int)Math.Min((long)ExpectedRatio * batch.Bytes.Length, maxBytes));
        int length = RecordBatchLayout.HeaderSize;
        while (length < maxBytes && decoder.Read(batch.Payload, plain.AsSpan(length)) is > 0 and int read)
        {
            length += read;
            if (length == plain.Length && length < maxBytes)
            {
                plain = FrameBytes.Grow(plain, maxBytes);
            }
        }

        if (decoder.Failed || length >= maxBytes)
        {
            BytePool.Return(plain);
            return null;
        }

        WriteHeader(batch, plain.AsSpan(0, length));
        FrameBytes pooled = new(plain, length);
        return new OpenBatch(at, batch.NextOffset, pooled.Memory, new FetchBuffer(pooled, plain.Length, budget).Keep());
    }

    private static void WriteHeader(RecordBatchView original, Span<byte> plain)
    {
        original.Bytes[..RecordBatchLayout.HeaderSize].CopyTo(plain);
        BinaryPrimitives.WriteInt32BigEndian(
            plain[RecordBatchLayout.LengthAt..], plain.Length - RecordBatchLayout.LogOverhead);
        BinaryPrimitives.WriteInt16BigEndian(
            plain[RecordBatchLayout.AttributesAt..],
            (short)(original.Attributes & ~RecordBatchLayout.CompressionMask));
    }
}
