using System.Buffers.Binary;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The hashes of single records.</summary>
internal static class RecordDigests
{
    /// <summary>Returns a number for a <see cref="KeyTable"/>, which is never 0.</summary>
    public static ulong OfKey(ReadOnlySpan<byte> key, long salt)
    {
        Span<byte> hash = stackalloc byte[2 * sizeof(long)];
        SipHash.Compute(key, new Uuid(salt, 0), hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash) | (1UL << 32);
    }

    /// <summary>Covers all that a consumer gets, and nothing of the batch.</summary>
    public static long Of(in RecordView record)
    {
        long digest = Digests.Of(record.Offset, (record.HasKey ? 1u : 0) + (record.HasValue ? 2u : 0));
        digest = Digests.Of(digest + record.Timestamp, Crc32C.Compute(record.Key));
        digest = Digests.Of(digest + record.Key.Length, Crc32C.Compute(record.Value));
        return Digests.Of(digest + record.Value.Length, Crc32C.Compute(record.HeaderBytes));
    }

    /// <exception cref="InvalidDataException">The batch is damaged.</exception>
    public static RecordReader Open(RecordBatchView batch) =>
        batch.IsCrcValid() ? new(batch) : throw Damaged(batch);

    /// <exception cref="InvalidDataException">The reader has ended at a malformed record.</exception>
    public static void CheckEnd(in RecordReader records, RecordBatchView batch)
    {
        if (records.Error != RecordErrorKind.None)
        {
            throw Damaged(batch);
        }
    }

    private static InvalidDataException Damaged(RecordBatchView batch) =>
        new($"The batch at offset {batch.BaseOffset} is corrupt.");
}
