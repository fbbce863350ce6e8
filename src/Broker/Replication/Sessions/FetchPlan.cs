using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>A fetch request resolved against its session.</summary>
/// <param name="Error">The error for the whole request, or None.</param>
/// <param name="Session">The session of an incremental fetch; otherwise null.</param>
/// <param name="WantsSession">True for a full fetch that creates a session if the cache has space.</param>
/// <param name="Entries">The partitions to read, in request order. A session's entries have their own read
/// order.</param>
internal sealed record FetchPlan(
    ErrorCode Error, FetchSession? Session, bool WantsSession, List<FetchEntry> Entries)
{
    public bool IsIncremental => Session is not null;

    /// <summary>The place at which a follower's fetch waits in its <see cref="FollowerGate"/>.</summary>
    public int Slot => FollowerGate.SlotOf(Session?.Id ?? 0);

    /// <summary>Lets the next append to any of these partitions wake a follower's fetch.</summary>
    public void Subscribe(List<FetchEntry> active)
    {
        int slot = Slot;
        foreach (FetchEntry entry in active)
        {
            entry.Partition?.Subscribe(slot);
        }
    }

    /// <summary>Returns all entries, or only the active ones of a follower's session.</summary>
    public List<FetchEntry> ActiveEntries(int replicaId, PartitionServices services) => Session is null || replicaId < 0
        ? Entries
        : Session.ActiveEntries(
            services.FollowerGate(replicaId).Changes, services.NowMs, services.Options.ReplicaLagTimeMaxMs);

    public static FetchPlan Rejected(ErrorCode error) => new(error, null, false, []);
}
