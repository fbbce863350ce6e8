namespace KRaftSharp.Chaos.Faults;

/// <summary>The faults of a chaos run.</summary>
internal enum FaultKind
{
    /// <summary>kill -9 of one node.</summary>
    Kill,

    /// <summary>kill -9 of all nodes at once. Acknowledged records survive in the page cache.</summary>
    KillAll,

    /// <summary>SIGSTOP, longer than a broker's session.</summary>
    Pause,

    /// <summary>A graceful restart of one node.</summary>
    Restart,

    Isolation,

    PartialPartition,

    OneWayPartition,

    NarrowLink,

    Loss,

    Delay,

    /// <summary>A node's disk is filled to the last byte, and freed later.</summary>
    DiskFull,

    /// <summary>All writes of a node hang, because its file system is frozen.</summary>
    DiskStall,

    /// <summary>The writes of all nodes hang at once.</summary>
    DiskStallAll,

    /// <summary>A node is restarted with a monotonic clock that is days ahead (a time namespace).</summary>
    ClockJump,

    /// <summary>Segments and indexes of one node are changed, shortened or removed, while it runs or not.</summary>
    FileDamage,
}
