using KRaftSharp.Log;

namespace KRaftSharp.Quorum.Raft.Roles;

/// <summary>The state of a follower or observer for one leader epoch.</summary>
internal sealed class FollowerState(int leaderId, long fetchDeadlineMs)
{
    public int LeaderId => leaderId;

    /// <summary>Null unless the replica has <see cref="Amnesia"/>.</summary>
    public CatchUp? CatchUp { get; set; }

    /// <summary>The deadline for the next successful fetch. After it, a voter starts an election.</summary>
    public long FetchDeadlineMs { get; set; } = fetchDeadlineMs;

    /// <summary>True after a successful fetch. Pre-votes are then rejected (KIP-996).</summary>
    public bool HasFetched { get; set; }

    /// <summary>True once the leader has accepted the end of this log.</summary>
    public bool HasMatched { get; set; }

    /// <summary>True if the leader has died, resigned or restarted. The follower then grants pre-votes again, so that
    /// an election need not wait for the fetch timeout.</summary>
    public bool LeaderGone { get; set; }

    /// <summary>True if the leader's address has refused a connection since the last response.</summary>
    public bool WasRefused { get; set; }

    /// <summary>The time to start an election after the loss of the leader.</summary>
    public long ElectionAtMs { get; set; } = long.MaxValue;

    /// <summary>The time to send the next voter update or auto-join request (KIP-853).</summary>
    public long NextVoterUpdateMs { get; set; }

    /// <summary>True if the leader has this voter's listeners and versions. Used only with static voters.</summary>
    public bool HasUpdatedLeader { get; set; }

    /// <summary>The leader's high watermark in the last response.</summary>
    public long LeaderHighWatermark { get; set; }

    /// <summary>The last pause after damaged bytes from the leader. It doubles until the log changes.</summary>
    public int DamagePauseMs { get; set; }

    /// <summary>The snapshot that is being downloaded.</summary>
    public LogPoint? Snapshot { get; set; }

    public long SnapshotPosition { get; set; }

    /// <summary>True while a chunk is being written.</summary>
    public bool IsSnapshotBusy { get; set; }
}
