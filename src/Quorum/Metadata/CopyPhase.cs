namespace KRaftSharp.Quorum.Metadata;

/// <summary>The stored phase of a topic that is filled from another cluster (a mirror) or from a backup (a restore).
/// The copy keeps the offsets of its original, so no phase but <c>Writable</c> admits producers. See
/// <c>CopiedTopic</c>.</summary>
public enum CopyPhase : sbyte
{
    /// <summary>The mirror or the restore is appending the records of the original.</summary>
    Copying = 0,

    /// <summary>A promotion, which is the planned switch of producers to this copy, is comparing the leaders' logs with
    /// the source. The leaders append nothing meanwhile. If the promotion gives up, copying goes on.</summary>
    Held = 1,

    /// <summary>The source no longer has the log that this topic is a copy of.</summary>
    Stopped = 2,

    /// <summary>A failover or the end of a restore is aborting the transactions that are open in the copy, because they
    /// would block read_committed consumers. The leaders append only abort markers. These use offsets that the source
    /// may give to other records, so copying can never resume.</summary>
    Aborting = 3,

    Writable = 4,
}
