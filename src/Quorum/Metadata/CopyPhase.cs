namespace KRaftSharp.Quorum.Metadata;

/// <summary>The stored phase of a topic that a mirror or a restore has created. Only the last admits producers.
/// </summary>
public enum CopyPhase : sbyte
{
    Copying = 0,

    /// <summary>The leaders append nothing while a promotion compares their logs with the source.</summary>
    Held = 1,

    /// <summary>The source no longer has the log that this topic is a copy of.</summary>
    Stopped = 2,

    /// <summary>The leaders append only abort markers, which take offsets. There is no way back.</summary>
    Aborting = 3,

    Writable = 4,
}
