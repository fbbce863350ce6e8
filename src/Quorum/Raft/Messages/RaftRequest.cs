using KRaftSharp.Log;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Messages;

/// <summary>A version-independent request between replicas. The cluster id and topic are already validated.</summary>
internal abstract record RaftRequest
{
    private RaftRequest()
    {
    }

    /// <param name="Epoch">The candidate's epoch. A pre-vote carries the current epoch, not the next one.</param>
    /// <param name="Target">The intended recipient, if the request includes it.</param>
    /// <param name="LogEnd">Last epoch and end offset of the candidate's log.</param>
    public sealed record Vote(int Epoch, ReplicaKey Candidate, ReplicaKey? Target, LogPoint LogEnd, bool IsPreVote)
        : RaftRequest;

    public sealed record BeginEpoch(int LeaderId, int Epoch, ReplicaKey? Target) : RaftRequest
    {
        /// <summary>The leader's endpoint, if the request includes it.</summary>
        public PeerEndpoint? LeaderEndpoint { get; init; }
    }

    /// <param name="Successors">The preferred candidates, best first.</param>
    public sealed record EndEpoch(int LeaderId, int Epoch, IReadOnlyList<ReplicaKey> Successors) : RaftRequest
    {
        /// <inheritdoc cref="BeginEpoch.LeaderEndpoint"/>
        public PeerEndpoint? LeaderEndpoint { get; init; }
    }

    /// <param name="CurrentEpoch">The sender's epoch.</param>
    /// <param name="FetchOffset">The durable end offset of the sender's log.</param>
    /// <param name="HighWatermark">The sender's high watermark (KIP-1166), or the maximum value if it is
    /// omitted.</param>
    public sealed record Fetch(
        ReplicaKey Replica, int CurrentEpoch, long FetchOffset, int LastFetchedEpoch, long HighWatermark, int MaxWaitMs)
        : RaftRequest
    {
        /// <summary>The checksum of the sender's last batch, with which the leader detects other records at the same
        /// epoch and offset. Null once the leader has accepted the end of the sender's log.</summary>
        public uint? LastChecksum { get; init; }
    }

    public sealed record FetchSnapshot(ReplicaKey Replica, int CurrentEpoch, LogPoint SnapshotId, long Position)
        : RaftRequest;

    /// <summary>Adds a voter (KIP-853).</summary>
    /// <param name="AckWhenCommitted">False to respond after the leader's append, without waiting for the
    /// commit.</param>
    public sealed record AddVoter(ReplicaKey Voter, IReadOnlyList<VoterListener> Listeners, bool AckWhenCommitted)
        : RaftRequest;

    public sealed record RemoveVoter(ReplicaKey Voter) : RaftRequest;

    /// <summary>Reports a voter's listeners, directory id and supported versions.</summary>
    public sealed record UpdateVoter(
        int Epoch, ReplicaKey Voter, IReadOnlyList<VoterListener> Listeners, short MinVersion, short MaxVersion)
        : RaftRequest;

    /// <summary>Upgrades from static to dynamic voters. Sent by the local controller.</summary>
    public sealed record UpgradeVersion(int Epoch, short KRaftVersion, bool ValidateOnly) : RaftRequest;

    /// <summary>Queries the kraft.version range of a peer with ApiVersions.</summary>
    public sealed record QueryVersions : RaftRequest
    {
        public static QueryVersions Instance { get; } = new();
    }
}
