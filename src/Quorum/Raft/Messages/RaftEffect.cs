using KRaftSharp.Log;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Messages;

/// <summary>An action that the replica requests. The driver performs effects in order.</summary>
internal abstract record RaftEffect
{
    private RaftEffect()
    {
    }

    /// <summary>Persists the election state. Result: <see cref="RaftInput.VotePersisted"/>.</summary>
    public sealed record PersistVote(ElectionState State) : RaftEffect;

    /// <summary>Sends a request. Result: <see cref="RaftInput.ResponseReceived"/> or
    /// <see cref="RaftInput.Failed"/>.</summary>
    public sealed record Send(int To, PeerEndpoint Endpoint, long RequestId, RaftRequest Request) : RaftEffect;

    public sealed record Respond(object Token, RaftResponse Response) : RaftEffect;

    /// <summary>Appends the control batch that starts the epoch. Result: <see cref="RaftInput.LogChanged"/>.</summary>
    /// <param name="NewVoters">A voter set to include in the batch, or null.</param>
    public sealed record AppendLeaderChange(
        int Epoch, IReadOnlyList<int> Voters, IReadOnlyList<int> Granting, VoterSet? NewVoters) : RaftEffect;

    /// <summary>Appends a voter set after the queued batches. It takes effect with
    /// <see cref="RaftInput.LogChanged"/>.</summary>
    /// <param name="KRaftVersion">A level to write before the voters in the same batch, or null.</param>
    public sealed record AppendVoters(int Epoch, VoterSet Voters, short? KRaftVersion) : RaftEffect;

    /// <summary>Appends fetched batches. Result: <see cref="RaftInput.AppendRejected"/>, or
    /// <see cref="RaftInput.LogChanged"/> and later <see cref="RaftInput.Flushed"/>.</summary>
    public sealed record Append(ReadOnlyMemory<byte> Records) : RaftEffect;

    /// <summary>Truncates the log to this offset. Result: <see cref="RaftInput.LogChanged"/>.</summary>
    public sealed record Truncate(long EndOffset) : RaftEffect;

    /// <summary>
    /// Writes a snapshot chunk, starting at position 0. Result: <see cref="RaftInput.SnapshotProgress"/>. The last
    /// chunk flushes the snapshot and restarts the log at its end. Result: <see cref="RaftInput.SnapshotInstalled"/> or
    /// <see cref="RaftInput.SnapshotRejected"/>.
    /// </summary>
    public sealed record WriteSnapshotChunk(LogPoint SnapshotId, long Position, ReadOnlyMemory<byte> Bytes, bool IsLast)
        : RaftEffect;

    /// <summary>Advances the high watermark.</summary>
    public sealed record Commit(long HighWatermark) : RaftEffect;

    /// <param name="EpochStartOffset">The first offset of the epoch if this node is the leader, otherwise -1.</param>
    public sealed record LeaderChanged(LeaderAndEpoch Leader, long EpochStartOffset) : RaftEffect;

    /// <summary>Reports a role change for the log output and the metrics.</summary>
    public sealed record RoleChanged(RaftRole From, RaftRole To, ElectionState State, string Reason) : RaftEffect;

    /// <summary>Reports that a voter does not respond at the address that it advertises.</summary>
    public sealed record AddressUnreachable(PeerEndpoint Endpoint) : RaftEffect;

    /// <summary>Schedules <see cref="RaftInput.TimePassed"/>, replacing the previous timer.</summary>
    public sealed record WakeAt(long AtMs) : RaftEffect;

    /// <summary>Signals that the driver may close.</summary>
    public sealed record ShutdownComplete : RaftEffect
    {
        public static ShutdownComplete Instance { get; } = new();
    }
}
