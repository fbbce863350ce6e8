namespace KRaftSharp.Testing;

/// <summary>The options of a <see cref="FaultSweep"/>.</summary>
public sealed record FaultSweepOptions
{
    /// <summary>The cluster of each run. Default: three nodes, so that one can die, and waits of 20 s.</summary>
    public TestClusterOptions Cluster { get; init; } = new() { Nodes = 3, WaitTimeout = TimeSpan.FromSeconds(20) };

    /// <summary>The number of runs at once. They mostly wait, so raise it if they share no database or other state.
    /// Default: 1.</summary>
    public int Parallelism { get; init; } = 1;

    /// <summary>The name of the one case to run, as a failure gives it. Default: null, for all.</summary>
    public string? Only { get; init; }

    /// <summary>The number of cases above which the sweep is refused. Default: 500.</summary>
    public int MaxCases { get; init; } = 500;
}
