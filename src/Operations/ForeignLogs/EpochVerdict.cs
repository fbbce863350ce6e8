namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The meaning of a leader's response to the question where the last leader epoch of a copy ends (KIP-320).
/// </summary>
/// <remarks>Say the copy ends at offset 110, in epoch 7. If the source's epoch 7 ends at 110 or later, the two logs
/// agree. If it ends at 105, the source has lost five of the copied records.</remarks>
internal enum EpochVerdict
{
    /// <summary>The leader has the epoch up to the end of the copy.</summary>
    Kept,

    /// <summary>The leader does not tell.</summary>
    Unknown,

    /// <summary>The leader has no batch of that epoch. That proves no loss, because a replica that was built after
    /// compaction had removed those batches does not know the epoch either. Only a batch of an older epoch at the end
    /// of the copy is proof.</summary>
    Absent,

    /// <summary>The epoch ends before the copy does.</summary>
    Lost,
}
