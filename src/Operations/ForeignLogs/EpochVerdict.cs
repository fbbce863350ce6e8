namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The meaning of a leader's response about the end of a copy's last epoch (KIP-320).</summary>
internal enum EpochVerdict
{
    /// <summary>The leader has the epoch up to the end of the copy.</summary>
    Kept,

    /// <summary>The leader does not tell.</summary>
    Unknown,

    /// <summary>The leader lacks the epoch. So does a replica that was built after compaction had removed all its
    /// batches. Only a batch of an older epoch at the end of the copy proves a loss.</summary>
    Absent,

    /// <summary>The epoch ends before the copy does.</summary>
    Lost,
}
