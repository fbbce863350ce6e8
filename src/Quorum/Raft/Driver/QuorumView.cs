using KRaftSharp.Log;
using KRaftSharp.Quorum.Raft.Roles;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>An immutable copy of the replica's state after its last step, for other threads.</summary>
internal sealed record QuorumView(
    LeaderAndEpoch Leader,
    RaftRole Role,
    long LogStartOffset,
    long LogEndOffset,
    long HighWatermark,
    LogPoint? Snapshot,
    VoterHistory Voters,
    PeerEndpoint? LeaderEndpoint)
{
    public long ServedUntilMs { get; init; } = long.MinValue;

    /// <summary>The leader's live state. Other threads may call only <see cref="LeaderProgress.LastObservedMs"/>.
    /// </summary>
    public LeaderProgress? Progress { get; init; }

    public QuorumWait? Wait { get; init; }

    public QuorumHistory? History { get; init; }

    public string? Conflict { get; init; }

    public bool MayHaveLostCommits { get; init; }
}
