using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Quorum.Raft.Roles;

/// <summary>A voter addition, voter removal or kraft.version upgrade that waits for its response.</summary>
internal sealed class PendingVoterChange(object token, RaftRequest request, long deadlineMs)
{
    public object Token => token;

    public RaftRequest Request => request;

    public long DeadlineMs { get; set; } = deadlineMs;

    /// <summary>The new voter set, while it waits for a majority of its voters to fetch after the given time.</summary>
    public (VoterSet Voters, long SinceMs)? Proposal { get; set; }

    /// <summary>True once the new voter set was passed to the driver.</summary>
    public bool IsAppended { get; set; }

    /// <summary>The offset of the new voter set in the log.</summary>
    public long? Offset { get; set; }
}
