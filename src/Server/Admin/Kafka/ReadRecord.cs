using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>The position and timestamp of a produced record.</summary>
internal readonly record struct ProducedRecord(int Partition, long Offset, long TimestampMs);

/// <summary>A copy of one record.</summary>
internal sealed record ReadRecord(
    long Offset, long TimestampMs, byte[]? Key, byte[]? Value, IReadOnlyList<(byte[] Key, byte[]? Value)> Headers)
{
    public long Bytes { get; private init; }

    /// <summary>Estimates the memory of a copy. A header takes far more than its encoded size.</summary>
    public static long SizeOf(in RecordView record) => record.SizeInBytes + (96L * record.HeaderCount);

    public static ReadRecord From(in RecordView record)
    {
        List<(byte[], byte[]?)> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add((header.Key.ToArray(), header.HasValue ? header.Value.ToArray() : null));
        }

        return new ReadRecord(
            record.Offset, record.Timestamp, record.HasKey ? record.Key.ToArray() : null,
            record.HasValue ? record.Value.ToArray() : null, headers)
        { Bytes = SizeOf(record) };
    }
}

/// <summary>A page of records with the offsets of their partition.</summary>
/// <param name="NextOffset">The offset for the next read.</param>
internal sealed record RecordPage(
    IReadOnlyList<ReadRecord> Records, long NextOffset, long LogStartOffset, long HighWatermark,
    long LastStableOffset);
