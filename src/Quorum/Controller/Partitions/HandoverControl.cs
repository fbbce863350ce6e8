using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Decides the requests with which a replica gives up its role because its disk fails it, or asks for its
/// leadership back. They are AlterPartition requests with a <see cref="HandoverData"/>.</summary>
/// <remarks>
/// <para>Say broker 1 leads a partition with the ISR 1, 2, 3, and its disk hangs. It still sends heartbeats, so it is
/// not fenced, and the producers would wait for as long as the disk does. So broker 1 asks to leave the ISR, and names
/// the replicas that can write. If one of them is in the ISR, the controller elects it. Otherwise nothing changes. When
/// the disk works and broker 1 is in the ISR again, it reclaims the leadership.</para>
/// <para>A request to leave is accepted even with an old leader epoch, because the sender's metadata may hang on the
/// same disk. That is safe: each change is one that fencing, an unclean restart or a preferred election could make too.
/// See docs/internals/broker.md.</para>
/// </remarks>
internal sealed class HandoverControl(ControllerState state)
{
    /// <summary>Returns the error, and the change unless there is none to make.</summary>
    public (ErrorCode Error, VersionedRecord? Change) Decide(
        int brokerId, TopicImage topic, AlterPartitionRequest.PartitionData data, HandoverData request)
    {
        PartitionRegistration partition = topic.Partitions[data.PartitionIndex];
        if (data.LeaderEpoch > partition.LeaderEpoch)
        {
            return (ErrorCode.NotController, null);
        }

        if (request.IsReclaim && data.LeaderEpoch < partition.LeaderEpoch)
        {
            return (ErrorCode.FencedLeaderEpoch, null);
        }

        int[] isr = request.IsReclaim ? partition.Isr : [.. partition.Isr.Where(member => member != brokerId)];
        int minIsr = partition.EffectiveMinIsr(state.Configs.MinInsyncReplicas(state.Image.Configs, topic.Name));

        // A replica that gives up its copy will empty its log and fetch it again, so it must also leave the ELR. That
        // is granted only while enough other replicas are in sync.
        bool givesUp = request.GivesUp && isr.Length >= IsrRules.NeededForRenewal(minIsr, partition.Replicas.Length);
        if (!partition.Isr.Contains(brokerId) && !(givesUp && partition.Elr.Contains(brokerId)))
        {
            return (request.IsReclaim ? ErrorCode.IneligibleReplica : ErrorCode.None, null);
        }

        IReadOnlyList<int> candidates = request.IsReclaim ? [brokerId] : request.Writable;
        Func<int, bool> mayLead = state.LeaderRule(
            partition, replica => candidates.Contains(replica) && state.Image.Cluster.IsActive(replica));
        bool isFollowerLeaving = !request.IsReclaim && brokerId != partition.Leader;

        // A follower may leave only if that helps: its leader can write, and acks=all stays possible without the
        // follower. Any other change needs a member of the ISR that can lead.
        bool helps = isFollowerLeaving
            ? mayLead(partition.Leader) && (givesUp || IsrRules.CanSpare(isr, brokerId, minIsr))
            : isr.Any(mayLead);
        if (!helps)
        {
            return (ErrorCode.IneligibleReplica, null);
        }

        VersionedRecord? change = new PartitionChangeBuilder(
            state.ContextOf(topic), data.PartitionIndex, partition, mayLead)
        {
            Election = Election.Online,
            TargetIsr = isr,
            UncleanShutdown = givesUp ? brokerId : null,
            Replaced = givesUp ? brokerId : null,
        }.Build();

        // A reassignment that completes in the same step can remove the only candidate.
        return change?.Record is PartitionChangeRecord { Leader: PartitionRegistration.NoLeader }
            ? (ErrorCode.IneligibleReplica, null)
            : (ErrorCode.None, change);
    }
}
