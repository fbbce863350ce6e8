namespace KRaftSharp.Log.Space;

/// <summary>The kinds of writes, in the order in which they stop as a disk fills.</summary>
public enum SpaceUse
{
    /// <summary>Producers, mirrors, restores, moves and replicas that catch up. They stop at the reserve.</summary>
    NewData,

    /// <summary>In-sync followers and the cleaner, which may use half of the reserve. So followers can copy what a
    /// leader with an equal disk has accepted, and compaction can still make room.</summary>
    Upkeep,

    /// <summary>The brokers' own topics and transaction markers. They leave only what the quorum and a start need.
    /// </summary>
    Coordination,
}
