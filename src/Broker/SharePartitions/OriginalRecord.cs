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

    public static OriginalRecord Of(in RecordView record) => new(
        record.HasKey ? (ReadOnlyMemory<byte>?)record.Key.ToArray() : null,
        record.HasValue ? (ReadOnlyMemory<byte>?)record.Value.ToArray() : null,
        [.. CopyId(record, isKey: true), .. CopyId(record, isKey: false)]);

    private static RecordHeader[] CopyId(in RecordView record, bool isKey) =>
        SchemaIdHeader.Of(record, isKey) is { Length: > 0 and <= MaxIdBytes } id
            ? [new(SchemaIdHeader.Name(isKey).ToArray(), id.ToArray())]
            : [];
}
