using KRaftSharp.Client;

namespace KRaftSharp.Operations.Resetting;

/// <summary>Reads the groups, topics and offsets that a <see cref="GroupReset"/> needs. The CLI and HTTP each
/// implement it, with the rights of their caller.</summary>
internal interface IResetCluster
{
    /// <summary>Returns the offsets of a group, or null if it does not exist.</summary>
    Task<GroupOffsets?> FindGroupAsync(string group);

    /// <summary>Returns the ids of the groups that can be listed now, for suggestions.</summary>
    Task<IReadOnlyCollection<string>> ListGroupsAsync();

    /// <summary>Returns the number of partitions of each topic, and 0 for one that does not exist.</summary>
    Task<IReadOnlyDictionary<string, int>> CountPartitionsAsync(IReadOnlyCollection<string> topics);

    /// <summary>Looks up offsets, and leaves out the partitions without a leader.</summary>
    /// <param name="timestamp">A time, or one of Kafka's negative codes for the ends of a log.</param>
    Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, long timestamp);
}

/// <param name="Committed">The committed offsets, or the start offsets of a share group.</param>
/// <param name="IsComplete">False if a share coordinator cannot tell some offsets now.</param>
internal sealed record GroupOffsets(IReadOnlyDictionary<TopicPartition, long> Committed, bool IsComplete = true)
{
    public bool IsShare { get; init; }
}
