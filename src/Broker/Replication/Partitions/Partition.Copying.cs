using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

public sealed partial class Partition
{
    /// <summary>Replicates what a step of a mirror or a restore has changed in the leader's log. On the strand.
    /// </summary>
    internal void OnCopied(bool hasNewStart)
    {
        using WakeScope wakes = WakeList.Open();
        OnGrown(wakes);
        if (hasNewStart)
        {
            _followerGates.ShortenPolls(_services.NowMs);
        }
    }
}
