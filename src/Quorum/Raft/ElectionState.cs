namespace KRaftSharp.Quorum.Raft;

/// <summary>The persistent state of a replica: epoch, leader and vote.</summary>
/// <remarks>For safety, the epoch and the vote must be durable before any message that depends on them is sent. The
/// leader is only a hint.</remarks>
internal readonly record struct ElectionState(int Epoch, int? LeaderId, ReplicaKey? Voted)
{
    /// <summary>Stored with the vote, so that a restart does not make a replica trust its disk again.</summary>
    public Amnesia Amnesia { get; init; }

    public LeaderAndEpoch Leader => new(LeaderId, Epoch);

    /// <summary>True if the epoch and the vote are equal. Ignores the leader.</summary>
    public bool SameVote(ElectionState other) => Epoch == other.Epoch && Voted == other.Voted;
}
