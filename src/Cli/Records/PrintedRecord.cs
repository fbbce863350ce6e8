using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.Records;

/// <summary>A common view for printing the records of a consumer, a share consumer and a search.</summary>
internal readonly ref struct PrintedRecord
{
    private readonly RecordHeaderEnumerator _headers;
    private readonly IReadOnlyList<RecordHeader>? _copied;

    public PrintedRecord(TopicPartition partition, RecordView record)
    {
        Partition = partition;
        (Offset, TimestampMs) = (record.Offset, record.Timestamp);
        (HasKey, HasValue) = (record.HasKey, record.HasValue);
        Key = record.Key;
        Value = record.Value;
        _headers = record.Headers;
    }

    public PrintedRecord(ConsumerRecord record)
    {
        Partition = record.TopicPartition;
        (Offset, TimestampMs) = (record.Offset, record.TimestampMs);
        (HasKey, HasValue) = (record.Key is not null, record.Value is not null);
        Key = record.Key.GetValueOrDefault().Span;
        Value = record.Value.GetValueOrDefault().Span;
        DeliveryCount = record.DeliveryCount;
        _copied = record.Headers;
    }

    public PrintedRecord(
        TopicPartition partition, long offset, long timestampMs, byte[]? key, byte[]? value,
        IReadOnlyList<RecordHeader> headers)
    {
        (Partition, Offset, TimestampMs, _copied) = (partition, offset, timestampMs, headers);
        (HasKey, HasValue) = (key is not null, value is not null);
        Key = key;
        Value = value;
    }

    public TopicPartition Partition { get; }

    public long Offset { get; }

    public long TimestampMs { get; }

    /// <summary>The delivery count in a share group, otherwise null.</summary>
    public int? DeliveryCount { get; }

    public bool HasKey { get; }

    public bool HasValue { get; }

    public ReadOnlySpan<byte> Key { get; init; }

    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>Set if <see cref="Key"/> is decoded.</summary>
    public StoredForm? StoredKey { get; init; }

    /// <summary>Set if <see cref="Value"/> is decoded.</summary>
    public StoredForm? StoredValue { get; init; }

    /// <summary>A copy of the headers.</summary>
    public IReadOnlyList<RecordHeader> Headers
    {
        get
        {
            if (_copied is not null)
            {
                return _copied;
            }

            List<RecordHeader> headers = [];
            foreach (RecordHeaderView header in _headers)
            {
                headers.Add(new RecordHeader(
                    header.Key.ToArray(), header.HasValue ? (ReadOnlyMemory<byte>?)header.Value.ToArray() : null));
            }

            return headers;
        }
    }
}
