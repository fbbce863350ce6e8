using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin;

/// <summary>Moves partitions between brokers and elects their leaders.</summary>
public sealed class PartitionAdmin
{
    private readonly AdminCalls _calls;

    internal PartitionAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Assigns new replicas, with the preferred leader first. Null cancels a reassignment (KIP-455).</summary>
    /// <remarks>The reassignment continues after the call returns. See <see cref="ListReassignmentsAsync"/>.</remarks>
    public Task<IReadOnlyDictionary<TopicPartition, Outcome>> ReassignAsync(
        IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>?> replicas, CancellationToken cancellation = default) =>
        ReassignEachAsync(replicas, allowsFactorChange: true, cancellation);

    internal Task<IReadOnlyDictionary<TopicPartition, Outcome>> ReassignEachAsync(
        IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>?> replicas, bool allowsFactorChange,
        CancellationToken cancellation = default) =>
        _calls.EachAsync(
            replicas.Keys,
            new ItemCall<TopicPartition, bool, AlterPartitionReassignmentsResponse>(
                new AnyRoute<TopicPartition>(),
                requested => new AlterPartitionReassignmentsRequest
                {
                    TimeoutMs = _calls.TimeoutMs,
                    AllowReplicationFactorChange = allowsFactorChange,
                    Topics = [.. requested.ByTopic().Select(
                        topic => new AlterPartitionReassignmentsRequest.ReassignableTopic
                        {
                            Name = topic.Topic,
                            Partitions = [.. topic.Partitions.Select(
                                index => Reassignable(index, replicas[new TopicPartition(topic.Topic, index)]))],
                        })],
                },
                (response, requested) => response.ErrorCode != ErrorCode.None
                    ? requested.Select(key => (key, Items.Done(response.ErrorCode, response.ErrorMessage)))
                    : from topic in response.Responses
                      from partition in topic.Partitions
                      select (
                          new TopicPartition(topic.Name, partition.PartitionIndex),
                          Items.Done(partition.ErrorCode, partition.ErrorMessage))),
            cancellation).WithoutValuesAsync();

    /// <summary>Lists the reassignments in progress; by default for all partitions.</summary>
    public Task<IReadOnlyDictionary<TopicPartition, Reassignment>> ListReassignmentsAsync(
        IEnumerable<TopicPartition>? partitions = null, CancellationToken cancellation = default) =>
        _calls.AnyAsync<ListPartitionReassignmentsResponse, IReadOnlyDictionary<TopicPartition, Reassignment>>(
            new ListPartitionReassignmentsRequest
            {
                TimeoutMs = _calls.TimeoutMs,
                Topics = partitions is null
                    ? null
                    : [.. partitions.ByTopic().Select(
                        topic => new ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopics
                        {
                            Name = topic.Topic,
                            PartitionIndexes = [.. topic.Partitions],
                        })],
            },
            response => Outcome.Of<IReadOnlyDictionary<TopicPartition, Reassignment>>(
                response.ErrorCode, response.ErrorMessage,
                (from topic in response.Topics
                 from partition in topic.Partitions
                 select KeyValuePair.Create(
                     new TopicPartition(topic.Name, partition.PartitionIndex),
                     new Reassignment(partition.Replicas, partition.AddingReplicas, partition.RemovingReplicas)))
                    .ToDictionary()),
            cancellation);

    /// <summary>Elects leaders; by default for all partitions that need an election (KIP-460).</summary>
    /// <returns>A result for each given partition, or for each attempted election if none was given.
    /// <see cref="ErrorCode.ElectionNotNeeded"/> means that the leader was already correct.</returns>
    public async Task<IReadOnlyDictionary<TopicPartition, Outcome>> ElectLeadersAsync(
        ElectionType type, IEnumerable<TopicPartition>? partitions = null, CancellationToken cancellation = default)
    {
        ElectLeadersResponse result = await _calls.AnyAsync<ElectLeadersResponse, ElectLeadersResponse>(
            new ElectLeadersRequest
            {
                TimeoutMs = _calls.TimeoutMs,
                ElectionType = (sbyte)type,
                TopicPartitions = partitions is null
                    ? null
                    : [.. partitions.ByTopic().Select(topic => new ElectLeadersRequest.TopicPartitionsValue
                    {
                        Topic = topic.Topic,
                        Partitions = [.. topic.Partitions],
                    })],
            },
            response => Outcome.Of(response.ErrorCode, null, response),
            cancellation).NoContext();
        return (
            from topic in result.ReplicaElectionResults
            from partition in topic.PartitionResult
            select KeyValuePair.Create(
                new TopicPartition(topic.Topic, partition.PartitionId),
                new Outcome(partition.ErrorCode, partition.ErrorMessage))).ToDictionary();
    }

    /// <summary>Describes the partitions without a leader. Returns null if the active controller does not support this
    /// request.</summary>
    internal Task<OfflinePartitionsData?> DescribeOfflineAsync(CancellationToken cancellation) =>
        _calls.AnyAsync<ListPartitionReassignmentsResponse, OfflinePartitionsData?>(
            OwnRequests.OfflinePartitions(_calls.TimeoutMs, int.MaxValue),
            response => Outcome.Of(
                response.ErrorCode, response.ErrorMessage, OwnMessages.OfflinePartitions.Read(response.UnknownTags)),
            cancellation);

    private static AlterPartitionReassignmentsRequest.ReassignablePartition Reassignable(
        int index, IReadOnlyList<int>? replicas) =>
        new() { PartitionIndex = index, Replicas = replicas is null ? null : [.. replicas] };
}
