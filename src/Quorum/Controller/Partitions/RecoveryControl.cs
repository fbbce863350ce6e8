using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Receives the brokers' reports on partitions without a leader, and describes those partitions.</summary>
/// <remarks>In KIP-966 the controller asks. Here brokers send without being asked, because networks are built in which
/// a controller cannot reach them.</remarks>
internal sealed class RecoveryControl(ControllerState state, PartitionControl partitions)
{
    /// <summary>Stores the reports, and runs the elections that they allow.</summary>
    public ControllerDecision Receive(AssignReplicasToDirsRequest request, LogReportsData data)
    {
        AssignReplicasToDirsResponse response = new()
        {
            ErrorCode = state.CheckEpoch(request.BrokerId, request.BrokerEpoch),
        };
        if (response.ErrorCode != ErrorCode.None)
        {
            return ControllerDecision.ResponseOnly(response);
        }

        List<VersionedRecord> records = [];
        BrokerRegistration broker = state.Image.Cluster.Broker(request.BrokerId)!;
        foreach (LogReportsData.Report report in data.Reports.DistinctBy(one => (one.TopicId, one.PartitionIndex)))
        {
            if (state.Image.Topics.TryGet(report.TopicId, out TopicImage? topic)
                && topic.Partitions.GetValueOrDefault(report.PartitionIndex) is { HasLeader: false } partition
                && partition.LeaderEpoch == report.LeaderEpoch)
            {
                state.Reports.Add(broker, report);
                partitions.Recover(topic, report.PartitionIndex, records);
            }
        }

        return new ControllerDecision(records, response, IsAtomic: false);
    }

    /// <summary>Describes the partitions without a leader, in order. If not all fit, it prefers the users' topics,
    /// and names as many topics as it can.</summary>
    public ControllerDecision Describe(int maxPartitions)
    {
        var all = (
            from topic in state.Image.Topics.InNameOrder
            let isInternal = !TopicNames.CanBeTiered(topic.Name) || topic.Name == SchemasTopic.Name
            from one in topic.Partitions.Where(one => !one.Value.HasLeader).Index()
            select (Topic: topic, Partition: one.Item, Rank: (isInternal, one.Index))).ToList();
        OfflinePartitionsData data = new();
        foreach ((TopicImage topic, (int index, PartitionRegistration partition), _) in
            all.Count > maxPartitions ? all.OrderBy(one => one.Rank).Take(maxPartitions) : all)
        {
            RecoveryCase found = state.Reports.CaseOf(topic.Id, index, partition, state.LeaderRule(partition));
            data.Partitions.Add(
                new RecoveryDescription(found, partition, state.Image.Cluster).ToData(topic.Name, index));
        }

        return ControllerDecision.ResponseOnly(new ListPartitionReassignmentsResponse
        {
            ErrorMessage = null,
            UnknownTags = OwnMessages.OfflinePartitions.ToFields(data),
        });
    }
}
