namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A reason why a replica leaves the ISR of its own accord, with the rules for that case.
/// <see cref="ReplicaFitness"/> explains the mechanism, and applies the rules.</summary>
/// <param name="Reason">Completes "left the ISR because".</param>
/// <param name="Fetches">Whether it fetches as a follower. Fetching is also its way back into the ISR.</param>
/// <param name="KeepsMinIsr">When it stays in the ISR because min.insync.replicas needs it.</param>
/// <param name="BlocksWrites">True if its disk takes no records. Then its successors must first show that theirs do,
/// it stops acknowledging as soon as it asks to leave, and it takes its leaderships back when the disk works again.
/// If it cannot leave, the health is Red.</param>
internal sealed record StepBackCause(string Reason, FetchRule Fetches, MinIsrRule KeepsMinIsr, bool BlocksWrites)
{
    /// <summary>A write or a flush does not return. This is the only cause for which the replica first waits, for the
    /// stall timeout, because the disk may recover.</summary>
    public static readonly StepBackCause Hanging =
        new("its writes hang", FetchRule.Never, MinIsrRule.LeftToController, BlocksWrites: true);

    /// <summary>The log is corrupt, and an in-sync replica has sent the records that this one cannot read.</summary>
    public static readonly StepBackCause Damaged =
        new("its log is corrupt", FetchRule.IfNeeded, MinIsrRule.AsFollower, BlocksWrites: false);

    /// <summary>The replica is about to give up its log, and to copy it again from the leader.</summary>
    public static readonly StepBackCause Renewing =
        new("it must copy its log again", FetchRule.WhileInSync, MinIsrRule.LeftToController, BlocksWrites: false);

    /// <summary>The leader cannot read the uncommitted end of its own log, so no follower can copy it. Under another
    /// leader, that end is truncated.</summary>
    public static readonly StepBackCause UnreadableEnd =
        new("its log is corrupt", FetchRule.Always, MinIsrRule.AsFollower, BlocksWrites: false);

    /// <summary>The disk has no room for a write. Such a replica still serves reads and counts towards
    /// min.insync.replicas, so it leaves only if the others are enough.</summary>
    public static readonly StepBackCause Full =
        new("its disk is full", FetchRule.WithPauses, MinIsrRule.Always, BlocksWrites: true);

    /// <summary>The disk flushes far more slowly than those of the other replicas. That is a state of the whole log
    /// directory, which <c>SlowDisks</c> keeps. The replica continues to fetch, and its leader keeps it out.</summary>
    public static readonly StepBackCause Slow =
        new("its disk is slow", FetchRule.Always, MinIsrRule.Always, BlocksWrites: false);

    /// <summary>The replica has no log, because its folder cannot be created or its log directory has failed. So it has
    /// no <see cref="Partition"/> and no fitness either, and <c>ReplicaDirectories</c> lists it.</summary>
    public static readonly StepBackCause Offline =
        new("it is offline", FetchRule.Never, MinIsrRule.LeftToController, BlocksWrites: true);
}

/// <summary>The rule for the fetching of a follower with a <see cref="StepBackCause"/>.</summary>
internal enum FetchRule
{
    Always,

    /// <summary>The follower pauses after each response that it cannot store. It does not stop, because the responses
    /// also bring the leader's log start, which lets it delete old records.</summary>
    WithPauses,

    /// <summary>The follower fetches while it is in the ISR, or while the ISR is too small for min.insync.replicas
    /// without it.</summary>
    IfNeeded,

    WhileInSync,

    Never,
}

/// <summary>Says if an unfit replica stays in the ISR when the other members are fewer than min.insync.replicas, so
/// that its leaving would stop writes with acks=all.</summary>
internal enum MinIsrRule
{
    /// <summary>The replica always asks, and the controller decides. The replica's own view of the ISR can be old, or
    /// it must also leave the eligible leader replicas (ELR).</summary>
    LeftToController,

    /// <summary>A follower stays in that case. A leader leaves as soon as one in-sync replica can succeed it.</summary>
    AsFollower,

    /// <summary>The replica stays in that case, as a leader and as a follower.</summary>
    Always,
}
