using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>Sends typed records to one topic. Code that depends on this can be tested without a cluster.</summary>
public interface ITopicProducer<TKey, TValue>
{
    /// <summary>Sends a record and completes when it is acknowledged. Sends that start in order keep that order within
    /// a partition.</summary>
    /// <exception cref="KafkaException">The record was not written, or its result is unknown.</exception>
    ValueTask<RecordMetadata> SendAsync(
        TKey key, TValue value, IReadOnlyList<RecordHeader>? headers = null,
        CancellationToken cancellation = default) =>
        SendRecordAsync(new(key, value) { Headers = headers }, cancellation);

    /// <summary>Like <see cref="SendAsync"/>, for a record that can also have a partition and a timestamp.</summary>
    ValueTask<RecordMetadata> SendRecordAsync(
        OutgoingRecord<TKey, TValue> record, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducer.FlushAsync"/>
    ValueTask FlushAsync(CancellationToken cancellation = default);
}
