using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Operations;

/// <summary>Builds the admin requests that both the HTTP routes and the balancer send: changes of configs, elections
/// and reassignments.</summary>
internal static class AdminMessages
{
    /// <summary>Election type that elects the preferred replica.</summary>
    public const sbyte Preferred = 0;

    /// <summary>Election type that elects any live replica if no in-sync replica is alive.</summary>
    public const sbyte Unclean = 1;

    private const sbyte Set = 0;
    private const sbyte Delete = 1;

    /// <param name="changes">A null value deletes its key.</param>
    public static IncrementalAlterConfigsRequest AlterConfigs(
        ConfigResource resource, IEnumerable<(string Key, string? Value)> changes) => new()
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)resource.Type,
                    ResourceName = resource.Name,
                    Configs = [.. changes.Select(change => new IncrementalAlterConfigsRequest.AlterableConfig
                    {
                        Name = change.Key,
                        ConfigOperation = change.Value is null ? Delete : Set,
                        Value = change.Value,
                    })],
                },
            ],
        };

    /// <param name="partitions">Null for all that need the election.</param>
    public static ElectLeadersRequest Elect(
        sbyte type, IEnumerable<(string Topic, int Partition)>? partitions, int timeoutMs) => new()
        {
            ElectionType = type,
            TopicPartitions = partitions is null ? null : [.. partitions
                .GroupBy(partition => partition.Topic, partition => partition.Partition)
                .Select(topic => new ElectLeadersRequest.TopicPartitionsValue
                {
                    Topic = topic.Key,
                    Partitions = [.. topic],
                })],
            TimeoutMs = timeoutMs,
        };

    /// <param name="moves">Null replicas cancel a partition's reassignment.</param>
    public static AlterPartitionReassignmentsRequest Reassign(
        IEnumerable<(string Topic, int Partition, IReadOnlyList<int>? Replicas)> moves, int timeoutMs) => new()
        {
            TimeoutMs = timeoutMs,
            Topics = [.. moves.GroupBy(move => move.Topic).Select(
                topic => new AlterPartitionReassignmentsRequest.ReassignableTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(move => new AlterPartitionReassignmentsRequest.ReassignablePartition
                    {
                        PartitionIndex = move.Partition,
                        Replicas = move.Replicas is null ? null : [.. move.Replicas],
                    })],
                })],
        };
}
