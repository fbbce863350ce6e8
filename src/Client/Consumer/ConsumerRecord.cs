using System.Diagnostics;
using System.Text;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>A consumed record. It owns its bytes, so it stays valid after the next poll.</summary>
public sealed class ConsumerRecord
{
    /// <summary>Creates a record for the unit test of a handler. It does not copy the bytes.</summary>
    public ConsumerRecord(
        string topic, int partition = 0, long offset = 0, ReadOnlyMemory<byte>? key = null,
        ReadOnlyMemory<byte>? value = null, IReadOnlyList<RecordHeader>? headers = null, long timestampMs = 0,
        int? deliveryCount = null)
    {
        TopicPartition = new TopicPartition(topic, partition);
        Offset = offset;
        Key = RecordHeader.NullIfNoArray(key);
        Value = RecordHeader.NullIfNoArray(value);
        Headers = headers ?? [];
        TimestampMs = timestampMs;
        DeliveryCount = deliveryCount;
        LeaderEpoch = -1;
    }

    internal ConsumerRecord(
        TopicPartition partition, RecordView record, int leaderEpoch, int? deliveryCount = null)
    {
        DeliveryCount = deliveryCount;
        TopicPartition = partition;
        Offset = record.Offset;
        TimestampMs = record.Timestamp;
        LeaderEpoch = leaderEpoch;
        byte[] bytes = new byte[record.Key.Length + record.Value.Length];
        record.Key.CopyTo(bytes);
        record.Value.CopyTo(bytes.AsSpan(record.Key.Length));
        Key = record.HasKey ? (ReadOnlyMemory<byte>?)bytes.AsMemory(0, record.Key.Length) : null;
        Value = record.HasValue ? (ReadOnlyMemory<byte>?)bytes.AsMemory(record.Key.Length) : null;
        Headers = record.HeaderCount == 0 ? [] : Copied(record.Headers);
    }

    public TopicPartition TopicPartition { get; }

    public string Topic => TopicPartition.Topic;

    /// <summary>The id that tells this topic from an earlier one of its name. Zero with Kafka before 2.8.</summary>
    public Uuid TopicId { get; internal init; }

    public int Partition => TopicPartition.Partition;

    public long Offset { get; }

    /// <summary>The timestamp, in Unix milliseconds.</summary>
    public long TimestampMs { get; private set; }

    /// <summary>The leader epoch to commit with the offset; -1 if unknown.</summary>
    public int LeaderEpoch { get; }

    /// <summary>The number of deliveries, including this one; null outside share groups.</summary>
    public int? DeliveryCount { get; private set; }

    /// <summary>The key; null if the record has none.</summary>
    public ReadOnlyMemory<byte>? Key { get; }

    /// <summary>The value; null for a tombstone.</summary>
    public ReadOnlyMemory<byte>? Value { get; }

    public IReadOnlyList<RecordHeader> Headers { get; }

    /// <summary>The attempt and the deadline of a worker's call for this record. The worker sets it before each call.
    /// Otherwise it is a first attempt without a deadline.</summary>
    public HandlerCall Call { get => field ?? HandlerCall.First; set; }

    /// <summary>The timestamp type of the batch. Only a share consumer sets it.</summary>
    internal TimestampType TimestampType { get; init; }

    internal (string? Parent, string? State) Trace => (LastHeader("traceparent"), LastHeader("tracestate"));

    /// <summary>Returns a copy with another timestamp, in Unix milliseconds. It shares the bytes.</summary>
    internal ConsumerRecord WithTimestamp(long timestampMs)
    {
        var copy = (ConsumerRecord)MemberwiseClone();
        copy.TimestampMs = timestampMs;
        return copy;
    }

    /// <summary>Returns a copy with another <see cref="DeliveryCount"/>. It shares the bytes.</summary>
    internal ConsumerRecord WithDeliveryCount(int deliveryCount)
    {
        var copy = (ConsumerRecord)MemberwiseClone();
        copy.DeliveryCount = deliveryCount;
        return copy;
    }

    internal Activity? StartProcess(MessagingTelemetry telemetry) => KafkaTracing.Source.HasListeners()
        ? KafkaTracing.StartProcessSpan(telemetry, TopicPartition, Offset, Value is null, Trace)
        : null;

    internal string? LastHeader(string key) =>
        Headers.LastOrDefault(header => Ascii.Equals(header.Key.Span, key)).Value is { } value
            ? Encoding.UTF8.GetString(value.Span)
            : null;

    private static List<RecordHeader> Copied(RecordHeaderEnumerator headers)
    {
        List<RecordHeader> copied = [];
        foreach (RecordHeaderView header in headers)
        {
            copied.Add(new RecordHeader(
                header.Key.ToArray(), header.HasValue ? (ReadOnlyMemory<byte>?)header.Value.ToArray() : null));
        }

        return copied;
    }
}
