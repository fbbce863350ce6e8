using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>The position and timestamp of a produced record.</summary>
internal readonly record struct ProducedRecord(int Partition, long Offset, long TimestampMs);

/// <summary>A page of records with the offsets of their partition.</summary>
/// <param name="NextOffset">The offset for the next read.</param>
internal sealed record RecordPage(
    IReadOnlyList<ConsumerRecord> Records, long NextOffset, long LogStartOffset, long HighWatermark,
    long LastStableOffset)
{
    /// <summary>The memory of a copied header beside its bytes, which is far more than its encoded size.</summary>
    public const long HeaderOverhead = 96;

    /// <summary>Estimates the memory of a record.</summary>
    public static long SizeOf(ConsumerRecord record) => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0)
        + record.Headers.Sum(header => HeaderOverhead + header.Key.Length + (header.Value?.Length ?? 0));
}
