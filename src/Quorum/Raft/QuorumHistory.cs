namespace KRaftSharp.Quorum.Raft;

/// <summary>The identity of one founding of a quorum: the first batch of its metadata log. Nodes with new disks can
/// found a cluster id again, and the new log then has the same epochs and offsets as the old one.</summary>
/// <remarks>Every release and Apache Kafka copy that batch unchanged, so an existing cluster needs no migration.
/// <c>HistoryGate</c> keeps two histories apart. See docs/internals/histories.md.</remarks>
/// <param name="FoundedMs">The time of the first batch. Without a checksum, that of a later one.</param>
/// <param name="Checksum">Null if retention had deleted the first batch before any node noted it.</param>
public readonly record struct QuorumHistory(long FoundedMs, uint? Checksum)
{
    // The allowance for clock skew when two times are compared, because they come from the clocks of different leaders.
    // Within one history, the later batch is also younger by the age of the records that retention has deleted.
    private const long MaxSkewMs = 1000;

    /// <summary>True if the two cannot be the same history.</summary>
    public bool ConflictsWith(QuorumHistory other) => (Checksum, other.Checksum) switch
    {
        (null, null) => false,
        (null, _) => other.FoundedMs - MaxSkewMs > FoundedMs,
        (_, null) => FoundedMs - MaxSkewMs > other.FoundedMs,
        _ => this != other,
    };

    /// <summary>Returns the more precise of two descriptions of one history.</summary>
    public QuorumHistory RefinedBy(QuorumHistory other) =>
        Checksum is null && (other.Checksum is not null || other.FoundedMs < FoundedMs) ? other : this;

    public override string ToString()
    {
        long ms = Math.Clamp(FoundedMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        return $"founded {(Checksum is null ? "before" : "at")} {DateTimeOffset.FromUnixTimeMilliseconds(ms):u}";
    }
}
