namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A cause for which a replica leaves its work to the others, with all that follows from it.</summary>
/// <param name="Reason">Completes "left the ISR because".</param>
/// <param name="Fetches">Whether it fetches as a follower. Fetching is also its way back into the ISR.</param>
/// <param name="KeepsMinIsr">When it stays in the ISR because min.insync.replicas needs it.</param>
/// <param name="BlocksWrites">True if its disk takes no records. Then its successors must first show that theirs do,
/// it stops acknowledging as soon as it asks to leave, and it takes its leaderships back when the disk works again.
/// </param>
internal sealed record StepBackCause(string Reason, FetchRule Fetches, MinIsrRule KeepsMinIsr, bool BlocksWrites)
{
    /// <summary>It leaves after the stall timeout. For all other causes waiting does not help.</summary>
    public static readonly StepBackCause Hanging =
        new("its writes hang", FetchRule.Never, MinIsrRule.LeftToController, BlocksWrites: true);

    /// <summary>An in-sync replica has sent records that this one cannot read.</summary>
    public static readonly StepBackCause Damaged =
        new("its log is corrupt", FetchRule.IfNeeded, MinIsrRule.AsFollower, BlocksWrites: false);

    /// <summary>It is about to give up its copy.</summary>
    public static readonly StepBackCause Renewing =
        new("it must copy its log again", FetchRule.WhileInSync, MinIsrRule.LeftToController, BlocksWrites: false);

    /// <summary>No follower can copy the end of the log. Under another leader it is truncated.</summary>
    public static readonly StepBackCause UnreadableEnd =
        new("its log is corrupt", FetchRule.Always, MinIsrRule.AsFollower, BlocksWrites: false);

    /// <summary>It still serves reads and counts towards min.insync.replicas.</summary>
    public static readonly StepBackCause Full =
        new("its disk is full", FetchRule.WithPauses, MinIsrRule.Always, BlocksWrites: true);
}

/// <summary>The rule for the fetching of a follower with a <see cref="StepBackCause"/>.</summary>
internal enum FetchRule
{
    Always,

    /// <summary>It pauses after each response that it cannot store. Their offsets keep retention going.</summary>
    WithPauses,

    /// <summary>While it is in the ISR, or writes need it there.</summary>
    IfNeeded,

    WhileInSync,

    Never,
}

/// <summary>The roles in which an unfit replica leaves the ISR only if acks=all is possible without it.</summary>
internal enum MinIsrRule
{
    /// <summary>Only the controller can tell: the replica's view can be old, or it must leave the ELR too.</summary>
    LeftToController,

    AsFollower,

    Always,
}
