using KRaftSharp.Client;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Placement;
using TopicPartition = KRaftSharp.Protocol.Topics.TopicPartition;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The three kinds of request with which the balancer changes a cluster: configs, reassignments and preferred
/// elections.</summary>
internal static class ClusterChanges
{
    /// <summary>The most partitions in one request. A controller rejects a request that needs more than 10,000 records.
    /// </summary>
    public const int MaxPartitions = 1000;

    private const int TimeoutMs = 30_000;

    /// <summary>Changes configs atomically. A null value deletes its key. A resource that is gone is no error.
    /// </summary>
    public static async Task AlterAsync(
        this IBalanceCluster cluster, ConfigResource resource, IEnumerable<(string Key, string? Value)> changes)
    {
        var response = (IncrementalAlterConfigsResponse)await cluster.ChangeAsync(
            AdminMessages.AlterConfigs(resource, changes),
            resource.Type == ConfigResourceType.Broker && int.TryParse(resource.Name, out int id) ? id : null);
        if (response.Responses[0].ErrorCode is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.BrokerIdNotRegistered) and var error)
        {
            throw new KafkaException(error, response.Responses[0].ErrorMessage);
        }
    }

    /// <summary>Starts or cancels reassignments. Returns the partitions that were rejected.</summary>
    /// <param name="replicasOf">Returns null to cancel.</param>
    public static async Task<Dictionary<TopicPartition, KafkaException>> ReassignAsync(
        this IBalanceCluster cluster, List<PlannedMove> moves, Func<PlannedMove, IReadOnlyList<int>?> replicasOf)
    {
        if (moves.Count == 0)
        {
            return [];
        }

        var response = (AlterPartitionReassignmentsResponse)await cluster.ChangeAsync(AdminMessages.Reassign(
            moves.Select(move => (move.Partition.Topic, move.Partition.Partition, replicasOf(move))), TimeoutMs));
        if (response.ErrorCode != ErrorCode.None)
        {
            throw new KafkaException(response.ErrorCode, response.ErrorMessage);
        }

        Dictionary<TopicPartition, KafkaException> errors = [];
        foreach (AlterPartitionReassignmentsResponse.ReassignableTopicResponse topic in response.Responses)
        {
            foreach (var partition in topic.Partitions.Where(partition => partition.ErrorCode != ErrorCode.None))
            {
                errors[new(topic.Name, partition.PartitionIndex)] = new(partition.ErrorCode, partition.ErrorMessage);
            }
        }

        return errors;
    }

    /// <summary>Elects the preferred leaders that are in sync and do not lead.</summary>
    public static async Task ElectPreferredAsync(this IBalanceCluster cluster, ClusterState state)
    {
        foreach (PartitionState[] batch in state.Misled.Chunk(MaxPartitions))
        {
            var response = (ElectLeadersResponse)await cluster.ChangeAsync(AdminMessages.Elect(
                AdminMessages.Preferred, batch.Select(one => (one.Id.Topic, one.Id.Partition)), TimeoutMs));
            if (response.ErrorCode != ErrorCode.None)
            {
                throw new KafkaException(response.ErrorCode);
            }
        }
    }
}
