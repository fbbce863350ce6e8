using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Operations;

/// <summary>The reads that a <see cref="RetentionChange"/> needs. The CLI and the HTTP routes each implement them, with
/// the rights of their caller. A result leaves out the items that fail or are not allowed.</summary>
public interface IRetentionCluster
{
    /// <summary>Returns the brokers of each partition of a topic, or of all topics for null.</summary>
    Task<IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>>> ListReplicasAsync(string? topic);

    /// <summary>Returns configs of topics or brokers, with their synonyms.</summary>
    Task<IReadOnlyDictionary<string, IReadOnlyList<ConfigEntry>>> DescribeConfigsAsync(
        ConfigResourceType type, IReadOnlyCollection<string> names, IReadOnlyCollection<string> keys);

    /// <summary>Returns null if no broker responds.</summary>
    Task<TopicCopies?> FindCopiesAsync(IEnumerable<string> topics);

    /// <summary>Looks up offsets. The result is -1 for a time after the last record.</summary>
    Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> specs);

    /// <summary>Returns the local bytes of one replica of each partition.</summary>
    Task<IReadOnlyDictionary<TopicPartition, long>> ListSizesAsync(IReadOnlyCollection<TopicPartition> partitions);

    /// <summary>Returns the sizes of the tiered partitions of a topic, or of all topics for null.</summary>
    Task<IReadOnlyDictionary<TopicPartition, TierSizes>> ListTiersAsync(string? topic);
}
