using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Testing;

/// <summary>A record to write: <c>new() { Key = "alice", Value = bytes, Headers = { ["trace"] = "abc" } }</c>.
/// </summary>
public sealed class NewTestRecord
{
    public TestBytes? Key { get; init; }

    /// <summary>Null for a tombstone.</summary>
    public TestBytes? Value { get; init; }

    public OrderedDictionary<string, TestBytes?> Headers { get; } = [];

    /// <summary>Default: null, which leaves it to <see cref="TestClusterOptions.Partitioner"/>.</summary>
    public int? Partition { get; init; }

    /// <summary>Default: null, for the time of the cluster's clock.</summary>
    public DateTimeOffset? Timestamp { get; init; }

    internal ProducerRecord For(string topic, DateTimeOffset now) => new()
    {
        Topic = topic,
        Partition = Partition,
        Key = Key?.Bytes,
        Value = Value?.Bytes,
        Headers = [.. Headers.Select(header => new RecordHeader(header.Key, header.Value?.Bytes))],
        TimestampMs = (Timestamp ?? now).ToUnixTimeMilliseconds(),
    };
}
