using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>The key and value that a dead letter copies from the original record.</summary>
/// <param name="SchemaIds">The headers that name their schemas, without which nobody could read them. Kafka copies no
/// header.</param>
internal readonly record struct OriginalRecord(
    ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value, RecordHeader[]? SchemaIds = null)
{
    // A guid, and the path of a nested Protobuf message.
    private const int MaxIdBytes = 256;

    public int Size => (Key?.Length ?? 0) + (Value?.Length ?? 0);

    public static OriginalRecord Of(in RecordView record)
    {
        (RecordHeader? ofKey, RecordHeader? ofValue) = (null, null);
        foreach (RecordHeaderView header in record.Headers)
        {
            // The last header of a name counts, as in Confluent's deserializers.
            ofKey = header.Key.SequenceEqual("__key_schema_id"u8) ? Copy(header) : ofKey;
            ofValue = header.Key.SequenceEqual("__value_schema_id"u8) ? Copy(header) : ofValue;
        }

        return new(
            record.HasKey ? (ReadOnlyMemory<byte>?)record.Key.ToArray() : null,
            record.HasValue ? (ReadOnlyMemory<byte>?)record.Value.ToArray() : null,
            [.. new[] { ofKey, ofValue }.OfType<RecordHeader>()]);
    }

    private static RecordHeader? Copy(in RecordHeaderView header) =>
        header.Value.Length is > 0 and <= MaxIdBytes ? new(header.Key.ToArray(), header.Value.ToArray()) : null;
}
