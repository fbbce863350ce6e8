namespace KRaftSharp.Testing;

/// <summary>The options of a <see cref="FaultSweep"/>.</summary>
public sealed record FaultSweepOptions
{
    /// <summary>Three nodes, so that one can die, and waits of 20 s.</summary>
    public static TestClusterOptions DefaultCluster { get; } =
        new() { Nodes = 3, WaitTimeout = TimeSpan.FromSeconds(20) };

    /// <summary>The cluster of each run. Default: <see cref="DefaultCluster"/>. Change that by <c>with</c>, because new
    /// options have one node.</summary>
    public TestClusterOptions Cluster { get; init; } = DefaultCluster;

    /// <summary>Fails the sweep if it could try no crash, as without <c>StartService</c>. Default: false, for a warning
    /// on standard error.</summary>
    public bool RequireCrash { get; init; }

    /// <summary>The number of runs at once. They mostly wait, so raise it if they share no database or other state.
    /// Default: 1.</summary>
    public int Parallelism { get; init; } = 1;

    /// <summary>The name of the one case to run, as a failure gives it. Default: null, for all.</summary>
    public string? Only { get; init; }

    /// <summary>The cases to leave out. A name without its number, such as <c>fail-step</c>, stands for all of that
    /// kind. Default: none.</summary>
    public IReadOnlyList<string> Except { get; init; } = [];

    /// <summary>The most cases that run. A larger sweep leaves out single refusals, failing steps, rebalances and
    /// fenced producers, and says so. If that is not enough, it is refused. Default: 500.</summary>
    public int MaxCases { get; init; } = 500;
}
