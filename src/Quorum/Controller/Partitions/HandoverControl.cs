using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Partitions;

/// <summary>Decides the requests with a <see cref="HandoverData"/>.</summary>
/// <remarks>Each change is one that fencing, an unclean restart or a preferred election could make, so it is safe in
/// any epoch. That matters, because the sender's metadata may hang on the same disk.</remarks>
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
        int minIsr = MinIsr(topic, partition);
        bool givesUp = request.GivesUp && isr.Length >= IsrRules.NeededForRenewal(minIsr, partition.Replicas.Length);
        if (!partition.Isr.Contains(brokerId) && !(givesUp && partition.Elr.Contains(brokerId)))
        {
            return (request.IsReclaim ? ErrorCode.IneligibleReplica : ErrorCode.None, null);
        }

        IReadOnlyList<int> candidates = request.IsReclaim ? [brokerId] : request.Writable;
        Func<int, bool> mayLead = state.LeaderRule(
            partition, replica => candidates.Contains(replica) && state.Image.Cluster.IsActive(replica));
        bool isFollowerLeaving = !request.IsReclaim && brokerId != partition.Leader;

        // A follower that leaves must help: its leader can write, and acks=all stays possible.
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

    private int MinIsr(TopicImage topic, PartitionRegistration partition) =>
        Math.Min(state.Configs.MinInsyncReplicas(state.Image.Configs, topic.Name), partition.Replicas.Length);
}
