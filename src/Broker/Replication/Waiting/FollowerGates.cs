using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Operations on the gates of all followers of a partition.</summary>
internal static class FollowerGates
{
    public static void AddChange(this FollowerGate[] gates, PartitionLog log)
    {
        foreach (FollowerGate gate in gates)
        {
            gate.Changes.Add(log.TopicId, log.TopicPartition.Partition);
        }
    }

    public static void Signal(this FollowerGate[] gates, ulong slots, WakeScope wakes)
    {
        foreach (FollowerGate gate in gates)
        {
            gate.Signal(slots, wakes);
        }
    }

    /// <summary>Shortens the followers' polls after a change that does not move the log end.</summary>
    public static void ShortenPolls(this FollowerGate[] gates, long nowMs)
    {
        foreach (FollowerGate gate in gates)
        {
            gate.ShortenPolls(nowMs);
        }
    }
}
