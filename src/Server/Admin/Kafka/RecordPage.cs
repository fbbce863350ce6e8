using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>The position and timestamp of a produced record.</summary>
internal readonly record struct ProducedRecord(int Partition, long Offset, long TimestampMs);

/// <summary>Takes one record of a page. Returns false to end the page before it.</summary>
internal delegate bool RecordVisitor(in RecordView record, int leaderEpoch);

/// <summary>The offsets of a partition after a page of its records was read.</summary>
/// <param name="NextOffset">The offset for the next read.</param>
internal sealed record RecordPage(long NextOffset, long LogStartOffset, long HighWatermark, long LastStableOffset)
{
    // The memory of a copied header beside its bytes, which is far more than its encoded size.
    private const long HeaderOverhead = 96;

    /// <summary>Estimates the memory of a copy of a record.</summary>
    public static long SizeOf(in RecordView record) => record.SizeInBytes + (HeaderOverhead * record.HeaderCount);
}
