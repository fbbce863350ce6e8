using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Receives the brokers' reports on partitions without a leader, and describes those partitions.</summary>
/// <remarks>After a power loss of all brokers, no replica is known to have all committed records. Each broker then
/// reports where its log ends, <see cref="LogReports"/> collects the reports, and <see cref="RecoveryCase"/> decides
/// whom to elect and when. In KIP-966 the controller asks for the reports. Here brokers send without being asked,
/// because in many networks a controller cannot reach them. See docs/internals/recovery.md.</remarks>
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

    /// <summary>Describes the partitions without a leader, in the order of their names. If there are more than
    /// <paramref name="maxPartitions"/>, it prefers the users' topics to internal ones, and takes one partition of each
    /// topic before it takes a second.</summary>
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
