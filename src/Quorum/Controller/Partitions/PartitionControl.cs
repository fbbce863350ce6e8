using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Updates leaders and ISRs when brokers join or leave, and runs requested elections. It finds the affected
/// partitions, and <see cref="PartitionChangeBuilder"/> computes the change of each.</summary>
/// <remarks>Scans all partitions, at about 1 ms per 10,000. That is cheaper than an index, which would have to track
/// every record and every revert to the committed state.</remarks>
internal sealed class PartitionControl(ControllerState state)
{
    public const int MaxElectionsPerRebalance = 1000;

    /// <summary>Adds the records that remove a broker from all ISRs and leaderships.</summary>
    /// <param name="mayHaveLostData">True if the broker may have lost records. It then also leaves the ELR
    /// (KIP-966).</param>
    public void RemoveBroker(int brokerId, List<VersionedRecord> records, bool mayHaveLostData = false) =>
        Update(
            records,
            partition => partition.Isr.Contains(brokerId) || partition.Leader == brokerId
                || (mayHaveLostData && partition.Elr.Contains(brokerId)),
            replica =>
            replica != brokerId && state.Image.Cluster.IsActive(replica), without: brokerId, mayHaveLostData);

    /// <summary>Adds the records that elect leaders for offline partitions when a broker is unfenced.</summary>
    public void AddBroker(int brokerId, List<VersionedRecord> records) =>
        Update(records, partition => !partition.HasLeader,
            replica => replica == brokerId || state.Image.Cluster.IsActive(replica), without: null);

    /// <summary>Adds the records that remove the replicas in failed directories from ISRs and leaderships.</summary>
    public void RemoveDirectories(int brokerId, Uuid[] lost, List<VersionedRecord> records) =>
        Update(
            records,
            partition => (partition.Isr.Contains(brokerId) || partition.Leader == brokerId)
                && lost.Contains(partition.DirectoryOf(brokerId)),
            replica => replica != brokerId && state.Image.Cluster.IsActive(replica), without: brokerId);

    /// <summary>Adds the records that remove the given replicas from ISRs and leaderships.</summary>
    public void RemoveReplicas(
        int brokerId, IEnumerable<(TopicImage Topic, int Partition)> replicas, List<VersionedRecord> records)
    {
        foreach ((TopicImage topic, int id) in replicas)
        {
            Update(
                records, state.ContextOf(topic), id, topic.Partitions[id],
                replica => replica != brokerId && state.Image.Cluster.IsActive(replica), without: brokerId);
        }
    }

    /// <summary>Adds the record that elects a leader for an offline partition, if that is possible now.</summary>
    public void Recover(TopicImage topic, int id, List<VersionedRecord> records) =>
        Update(records, state.ContextOf(topic), id, topic.Partitions[id], state.Image.Cluster.IsActive, without: null);

    /// <summary>Adds the record that takes a replica out of the ISR and the ELR. Its directory has failed, and its
    /// broker has created the replica again in another directory, where it is empty.</summary>
    /// <param name="partition">The partition with the new directory.</param>
    public void Replace(
        int brokerId, TopicImage topic, int id, PartitionRegistration partition, List<VersionedRecord> records)
    {
        PartitionChangeBuilder builder = new(state.ContextOf(topic), id, partition, state.LeaderRule(partition))
        {
            TargetIsr = [.. partition.Isr.Where(member => member != brokerId)],
            UncleanShutdown = brokerId,
            Replaced = brokerId,
        };
        if (builder.Build() is { } record)
        {
            records.Add(record);
        }
    }

    public bool HasLeaderships(int brokerId) => state.Image.Topics.ById.Values.Any(topic =>
        topic.Partitions.Values.Any(partition => partition.Leader == brokerId));

    /// <summary>Elects leaders for leaderless partitions of topics that allow unclean elections.</summary>
    public IReadOnlyList<VersionedRecord> ElectUnclean()
    {
        List<VersionedRecord> records = [];
        state.Reports.RemoveOutdated();
        Update(records, partition => !partition.HasLeader, state.Image.Cluster.IsActive, without: null);
        return records;
    }

    /// <summary>Moves a limited number of leaderships back to their preferred replicas.</summary>
    public IReadOnlyList<VersionedRecord> Rebalance()
    {
        List<VersionedRecord> records = [];
        foreach (TopicImage topic in state.Image.Topics.ById.Values)
        {
            PartitionContext? context = null;
            foreach ((int id, PartitionRegistration partition) in topic.Partitions)
            {
                if (!partition.HasPreferredLeader && records.Count < MaxElectionsPerRebalance
                    && Builder(context ??= state.ContextOf(topic), id, partition, Election.Preferred).Build()
                        is { } record)
                {
                    records.Add(record);
                }
            }
        }

        return records;
    }

    public ControllerDecision ElectLeaders(ElectLeadersRequest request)
    {
        ElectLeadersResponse response = new();
        List<VersionedRecord> records = [];
        if (request.TopicPartitions is { Count: 0 })
        {
            // Kafka returns an empty response before any validation.
            return ControllerDecision.ResponseOnly(response);
        }

        if (request.ElectionType is not (0 or 1))
        {
            return ControllerDecision.ResponseOnly(ErrorResponses.Create(
                request, ErrorCode.InvalidRequest, $"Unknown election type {request.ElectionType}"));
        }

        Election election = request.ElectionType == 0 ? Election.Preferred : Election.Forced;
        bool isForAll = request.TopicPartitions is null;
        IEnumerable<(string Topic, IEnumerable<int> Partitions)> wanted = request.TopicPartitions is { } some
            ? some.Select(topic => (topic.Topic, topic.Partitions.AsEnumerable()))
            : state.Image.Topics.InNameOrder.Select(topic => (topic.Name, topic.Partitions.Keys));
        if (election == Election.Forced
            && wanted.Any(one => one.Partitions.Any(partition => AwaitsReports(one.Topic, partition))))
        {
            return ControllerDecision.Premature;
        }

        foreach ((string topic, IEnumerable<int> partitions) in wanted)
        {
            ElectLeadersResponse.ReplicaElectionResult result = new() { Topic = topic };
            foreach (int partition in partitions)
            {
                ApiError error = Elect(topic, partition, election, records);
                if (isForAll && error.Code == ErrorCode.ElectionNotNeeded)
                {
                    continue;
                }

                result.PartitionResult.Add(new ElectLeadersResponse.PartitionResult
                {
                    PartitionId = partition,
                    ErrorCode = error.Code,
                    ErrorMessage = error.MessageOrDefault,
                });
            }

            response.ReplicaElectionResults.Add(result);
        }

        return new ControllerDecision(records, response, IsAtomic: false);
    }

    private bool AwaitsReports(string topicName, int partitionId) =>
        state.Image.Topics.TryGet(topicName, out TopicImage? topic)
        && topic.Partitions.GetValueOrDefault(partitionId) is { HasLeader: false } partition
        && state.Reports.CaseOf(topic.Id, partitionId, partition, state.LeaderRule(partition)).AwaitsReports;

    private ApiError Elect(string topicName, int partitionId, Election election, List<VersionedRecord> records)
    {
        if (!state.Image.Topics.TryGet(topicName, out TopicImage? topic))
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"No such topic as {topicName}");
        }

        if (!topic.Partitions.TryGetValue(partitionId, out PartitionRegistration? partition))
        {
            return new(ErrorCode.UnknownTopicOrPartition, $"No such partition as {topicName}-{partitionId}");
        }

        if (election == Election.Preferred ? partition.HasPreferredLeader : partition.HasLeader)
        {
            return new(ErrorCode.ElectionNotNeeded);
        }

        if (Builder(state.ContextOf(topic), partitionId, partition, election).Build() is not { } record)
        {
            return new(election == Election.Preferred
                ? ErrorCode.PreferredLeaderNotAvailable
                : ErrorCode.EligibleLeadersNotAvailable);
        }

        records.Add(record);
        return ApiError.None;
    }

    private PartitionChangeBuilder Builder(
        PartitionContext context, int partitionId, PartitionRegistration partition, Election election) =>
        new(context, partitionId, partition, state.LeaderRule(partition)) { Election = election };

    private void Update(
        List<VersionedRecord> records,
        Func<PartitionRegistration, bool> isAffected,
        Func<int, bool> mayLead,
        int? without,
        bool isUncleanShutdown = false)
    {
        foreach (TopicImage topic in state.Image.Topics.ById.Values)
        {
            PartitionContext? context = null;
            foreach ((int id, PartitionRegistration partition) in topic.Partitions)
            {
                if (isAffected(partition))
                {
                    Update(
                        records, context ??= state.ContextOf(topic), id, partition, mayLead, without,
                        isUncleanShutdown);
                }
            }
        }
    }

    private void Update(
        List<VersionedRecord> records,
        PartitionContext context,
        int id,
        PartitionRegistration partition,
        Func<int, bool> mayLead,
        int? without,
        bool isUncleanShutdown = false)
    {
        PartitionChangeBuilder builder = new(context, id, partition, state.LeaderRule(partition, mayLead))
        {
            TargetIsr = without is { } gone
                ? [.. partition.Isr.Where(member => member != gone)]
                : partition.Isr,
            UncleanShutdown = isUncleanShutdown ? without : null,
        };
        if (builder.Build() is { } record)
        {
            records.Add(record);
        }
    }
}
