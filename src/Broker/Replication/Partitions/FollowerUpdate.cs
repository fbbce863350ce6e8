using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A follower's progress, posted to the partition's strand.</summary>
/// <param name="LeaderEpoch">The epoch in which the fetch was validated. In any other it is ignored.</param>
/// <param name="Wakes">The scope of the fetch, which ends when all of its updates are posted.</param>
internal sealed record FollowerUpdate(int LeaderEpoch, FollowerFetch Fetch, WakeScope Wakes);
