using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>A typed record to be sent, with all that a record can have beside its key and value.</summary>
public readonly record struct OutgoingRecord<TKey, TValue>(TKey Key, TValue Value)
{
    public IReadOnlyList<RecordHeader>? Headers { get; init; }

    /// <inheritdoc cref="ProducerRecord.Partition"/>
    public int? Partition { get; init; }

    /// <inheritdoc cref="ProducerRecord.TimestampMs"/>
    public long? TimestampMs { get; init; }
}
