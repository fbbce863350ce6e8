using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A follower's progress, posted to the partition's strand.</summary>
internal sealed record FollowerUpdate
{
    /// <summary>The epoch in which the fetch was validated. In any other it is ignored.</summary>
    public int LeaderEpoch { get; set; }

    public FollowerFetch Fetch { get; set; }

    /// <summary>The scope of the fetch, which ends when all of its updates are posted.</summary>
    public WakeScope Wakes { get; set; }
}
