namespace KRaftSharp.Mirror.State;

/// <summary>The questions to the leaders of closed topics.</summary>
internal enum CopyQuery : sbyte
{
    /// <summary>Asks for offsets and errors, without waiting for a partition's strand.</summary>
    Status = 0,

    /// <summary>Also asks for the open transactions, and whether the log is replicated.</summary>
    Inspect = 1,

    /// <summary>Inspects, and aborts the open transactions of the topics in that phase.</summary>
    Abort = 2,
}
