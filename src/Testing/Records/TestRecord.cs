using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing.Records;

namespace KRaftSharp.Testing;

/// <summary>A record that was read. Its key and value are bytes, and their text is a view of those.</summary>
/// <remarks>Bytes that are not UTF-8 appear in the text as <c>\xFF</c>. Two records are equal if their partition,
/// offset, key and value are, so that a test can write down the record that it expects.</remarks>
public sealed record TestRecord(int Partition, long Offset, string? Key, string? Value)
{
    private readonly TestBytes? _key = Key;
    private readonly TestBytes? _value = Value;

    internal TestRecord(int partition, in RecordView record)
        : this(partition, record.Offset, null, null)
    {
        _key = record.HasKey ? record.Key.ToArray() : null;
        _value = record.HasValue ? record.Value.ToArray() : null;
        Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Clamp(record.Timestamp, -1, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        List<KeyValuePair<string, byte[]?>> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(new(header.KeyText, header.HasValue ? header.Value.ToArray() : null));
        }

        Headers = headers;
    }

    public string? Key { get => _key?.ToString(); init => _key = value; }

    public string? Value { get => _value?.ToString(); init => _value = value; }

    public byte[]? KeyBytes => _key?.Bytes;

    /// <summary>Null for a tombstone.</summary>
    public byte[]? ValueBytes => _value?.Bytes;

    /// <summary>The headers in their order. A name can occur several times.</summary>
    public IReadOnlyList<KeyValuePair<string, byte[]?>> Headers { get; } = [];

    public DateTimeOffset Timestamp { get; }

    /// <summary>Returns the last header of that name as text; null if it is missing or null.</summary>
    public string? Header(string name) =>
        Headers.LastOrDefault(header => header.Key == name).Value is { } bytes ? ByteText.Of(bytes) : null;

    public bool Equals(TestRecord? other) => other is not null && (Partition, Offset) == (other.Partition, other.Offset)
        && AreSame(KeyBytes, other.KeyBytes) && AreSame(ValueBytes, other.ValueBytes);

    public override int GetHashCode() => HashCode.Combine(Partition, Offset, KeyBytes?.Length, ValueBytes?.Length);

    public override string ToString() =>
        $"{nameof(TestRecord)} {{ Partition = {Partition}, Offset = {Offset}, Key = {Key}, Value = {Value} }}";

    private static bool AreSame(byte[]? one, byte[]? other) =>
        one is null ? other is null : other is not null && one.AsSpan().SequenceEqual(other);
}
