namespace KRaftSharp.Mirror.State;

/// <summary>The questions that <c>LeaderReports</c> asks the partition leaders of a mirror's or a restore's
/// topics.</summary>
internal enum CopyQuery : sbyte
{
    /// <summary>Asks for offsets and errors, without waiting for a partition's strand.</summary>
    Status = 0,

    /// <summary>Also asks for the open transactions, and whether the log is replicated.</summary>
    Inspect = 1,

    /// <summary>Like <c>Inspect</c>, and also aborts the open transactions if the topic is stopped or its failover has
    /// begun.</summary>
    Abort = 2,
}
