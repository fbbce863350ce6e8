using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Messages;

/// <summary>A response between replicas. It carries the leader and epoch that the responder knows.</summary>
internal abstract record RaftResponse(ErrorCode Error, LeaderAndEpoch Leader)
{
    /// <summary>The leader's endpoint, if the response includes it.</summary>
    public PeerEndpoint? LeaderEndpoint { get; init; }

    public sealed record Vote(ErrorCode Error, LeaderAndEpoch Leader, bool Granted) : RaftResponse(Error, Leader)
    {
        /// <summary>Null unless the voter has <see cref="Amnesia"/>. Then true if it would otherwise grant its vote.
        /// </summary>
        public bool? AgreesWithAmnesia { get; init; }

        public Ballot Ballot => (Granted, AgreesWithAmnesia) switch
        {
            _ when Error != ErrorCode.None => Ballot.Invalid,
            (true, null) => Ballot.Granted,
            (true, true) => Ballot.IfClusterIsNew,
            (false, true) => Ballot.IfUnanimous,
            _ => Ballot.Rejected,
        };
    }

    /// <summary>The response to BeginEpoch and EndEpoch.</summary>
    public sealed record Epoch(ErrorCode Error, LeaderAndEpoch Leader) : RaftResponse(Error, Leader);

    /// <summary>A fetch response with at most one of: a diverging epoch, a snapshot id, records.</summary>
    public sealed record Fetch(ErrorCode Error, LeaderAndEpoch Leader) : RaftResponse(Error, Leader)
    {
        public long HighWatermark { get; init; } = -1;

        public long LogStartOffset { get; init; } = -1;

        /// <summary>The last point where the logs can match. The follower must truncate and fetch again.</summary>
        public LogPoint? Diverging { get; init; }

        /// <summary>The snapshot to download first, because the fetch offset is before the leader's log.</summary>
        public LogPoint? SnapshotId { get; init; }

        /// <summary>On the follower: the leader's static voters, if it names them.</summary>
        public VoterSet? LeaderVoters { get; init; }

        /// <summary>On the leader: the offset from which the driver reads the records to send, or null.</summary>
        public long? ReadFrom { get; init; }

        /// <summary>On the follower: the fetched batches, valid only during the current step.</summary>
        public ReadOnlyMemory<byte> Records { get; init; }
    }

    public sealed record Snapshot(ErrorCode Error, LeaderAndEpoch Leader) : RaftResponse(Error, Leader)
    {
        public LogPoint SnapshotId { get; init; } = LogPoint.Undefined;

        public long SizeBytes { get; init; }

        public long Position { get; init; }

        /// <summary>On the follower: the bytes at <see cref="Position"/>, valid only during the current step.</summary>
        public ReadOnlyMemory<byte> Bytes { get; init; }
    }

    /// <summary>The response to AddVoter, RemoveVoter, UpdateVoter and UpgradeVersion.</summary>
    public sealed record VoterChange(ErrorCode Error, LeaderAndEpoch Leader, string? Message)
        : RaftResponse(Error, Leader);

    /// <summary>The response to <see cref="RaftRequest.QueryVersions"/>.</summary>
    /// <param name="KRaftVersions">The supported range, or null if the peer does not support the feature.</param>
    public sealed record Versions(ErrorCode Error, (short Min, short Max)? KRaftVersions)
        : RaftResponse(Error, new LeaderAndEpoch(null, -1));
}
