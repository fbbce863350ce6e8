using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Chooses the replica that one consumer should read from (KIP-392).</summary>
internal sealed class RackAwareSelector(string clientRack, string listenerName, ClusterImage cluster)
{
    public string ClientRack => clientRack;

    /// <summary>True if the progress of the followers can change the choice, while the view stays the same.</summary>
    public bool MaySelect(ReplicaView view) => view.IsLeader && !IsInClientRack(view.LeaderId);

    /// <summary>Returns the in-sync follower in the client's rack that has the offset and the longest log. Returns null
    /// if there is none, if the leader is in that rack, or if this replica is a follower itself.</summary>
    public int? Select(ReplicaView view, long fetchOffset)
    {
        if (!MaySelect(view))
        {
            return null;
        }

        ReplicaProgress? best = null;
        foreach (ReplicaProgress follower in view.Followers)
        {
            if (follower.LogStartOffset <= fetchOffset && fetchOffset <= follower.LogEndOffset
                && view.Isr.Contains(follower.Id) && IsInClientRack(follower.Id)
                && (best is null || follower.LogEndOffset >= best.LogEndOffset))
            {
                best = follower;
            }
        }

        return best?.Id;
    }

    private bool IsInClientRack(int brokerId) => cluster.Broker(brokerId) is { IsFenced: false } broker
        && broker.Rack == clientRack && broker.Listeners.ContainsKey(listenerName);
}
