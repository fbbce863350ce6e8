namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>The groups of threads on which a request can start, from the one for the cheapest requests to that for the
/// most expensive. <see cref="LanePolicy"/> chooses.</summary>
internal enum Lane
{
    /// <summary>The current thread, which may be one that watches sockets.</summary>
    Inline,

    /// <summary>Any thread of the pool.</summary>
    Pool,

    /// <summary>A few threads that connections share fairly, for work of milliseconds.</summary>
    Shared,

    /// <summary>Threads outside the pool for lookups by time, which mostly wait for a disk.</summary>
    Lookup,

    /// <summary>A few threads for work that can take seconds or much memory.</summary>
    Heavy,

    /// <summary>One thread for requests with thousands of elements, more than the cluster has partitions. It rests
    /// between turns; see <see cref="PauseBudget"/>.</summary>
    Paced,
}
