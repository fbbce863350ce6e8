using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Finds the in-sync replicas that can take over from a silent broker, because they are still heard.</summary>
internal static class Successors
{
    /// <summary>Tests if fencing helps some partition and harms none. The broker may still serve its clients, so a
    /// partition must neither lose its leader nor go to a replica that lacks records.</summary>
    /// <remarks>A partition with one replica does not object, or one such topic would delay all others.</remarks>
    public static bool Exist(ControllerState state, int brokerId, IReadOnlyCollection<int> unheard)
    {
        bool helps = false;
        bool isOnlyReplica = false;
        foreach (PartitionRegistration partition in state.Image.Topics.ById.Values
            .SelectMany(static topic => topic.Partitions.Values).Where(one => one.Isr.Contains(brokerId)))
        {
            if (partition.Replicas.Length == 1)
            {
                isOnlyReplica = true;
            }
            else if (partition.Leader == brokerId
                && !partition.Isr.Except(unheard).Where(id => id != brokerId).Any(state.LeaderRule(partition)))
            {
                return false;
            }
            else
            {
                helps = true;
            }
        }

        return helps || !isOnlyReplica;
    }

    /// <summary>Replaces each new leader that is not heard, so that its partition does not move twice.</summary>
    public static void Prefer(
        ControllerState state, IReadOnlyList<VersionedRecord> records, IReadOnlyCollection<int> unheard)
    {
        foreach (PartitionChangeRecord change in records.Select(static record => record.Record)
            .OfType<PartitionChangeRecord>().Where(change => unheard.Contains(change.Leader)))
        {
            PartitionRegistration partition = state.Image.Topics.ById[change.TopicId].Partitions[change.PartitionId];
            IEnumerable<int> isr = change.Isr ?? partition.Isr.AsEnumerable();
            change.Leader = partition.Replicas.Intersect(isr).Except(unheard)
                .FirstOrDefault(state.LeaderRule(partition), change.Leader);
        }
    }
}
