using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Finds the in-sync replicas that can take over from a silent broker.</summary>
/// <remarks>A silent broker is one whose pulses no longer reach the voters; see <see cref="EarlyFencing"/>. Say broker
/// 1 leads a partition with the ISR 1, 2, 3, and the rack of brokers 1 and 2 loses its network. The ordinary rule would
/// elect broker 2, and a moment later broker 3. So a parameter <c>unheard</c> has the brokers whose latest pulses are
/// missing too, and this class passes them over.</remarks>
internal static class Successors
{
    /// <summary>True if fencing the broker harms no partition, and is of use. The broker may still serve its clients,
    /// so each partition that it leads needs another in-sync replica that is heard and may lead.</summary>
    /// <remarks>A partition with only one replica cannot get another leader. It does not prevent the fencing, or one
    /// such topic would delay the failover of all others. But a broker that has only such partitions is not fenced
    /// early.</remarks>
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

    /// <summary>Changes the records of a fencing: where they elect an unheard broker, an in-sync replica that is heard
    /// becomes the leader instead, if there is one.</summary>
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
