namespace KRaftSharp.Benchmarks.Counts;

/// <summary>One way to count the work of a node.</summary>
/// <remarks>The counters would disturb each other. For example, valgrind and strace make threads wait, which would
/// count as wake-ups. So a load runs once for each counter.</remarks>
internal interface ICounter
{
    /// <summary>The limit of each wait for a node, which a counter can make some tens of times slower.</summary>
    static TimeSpan Patience => TimeSpan.FromMinutes(3);

    /// <summary>The words before the command of the node.</summary>
    string[] Command { get; }

    /// <summary>Returns what the node has spent since the last reading. The first result means nothing.</summary>
    Task<List<Count>> ReadAsync(NodeThreads node);
}
