using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The cluster and the clock of a <see cref="BalanceRun"/>, and the callbacks through which its owner, the CLI
/// or the controller, steers and watches it.</summary>
/// <param name="Permit">Decides before each step what the run may do.</param>
internal sealed record RunServices(
    IBalanceCluster Cluster, TimeProvider Time, Func<ClusterState, RunPermit> Permit, Action<string> Warn)
{
    /// <summary>The client id with which <see cref="Cluster"/> sends its requests.</summary>
    public string ClientId { get; init; } = BalanceConfigs.ClientId;

    /// <summary>Receives each plan that the run makes, also an empty one.</summary>
    public Action<PlanReport>? Planned { get; init; }

    /// <summary>Receives the head after each step, with the bytes that the running moves have copied.</summary>
    public Action<RunHead, long>? Progressed { get; init; }
}

/// <summary>The limits that a run's owner sets for the next step.</summary>
/// <param name="Rate">The throttle in bytes per second.</param>
internal sealed record RunPermit(long Rate)
{
    /// <summary>The reason to start no move, or null.</summary>
    public Rest? Rest { get; init; }

    /// <summary>The fenced brokers whose replicas are to be replaced.</summary>
    public IReadOnlyList<int> Dead { get; init; } = [];
}

/// <summary>A reason why the balancer rests, which means that it starts no move.</summary>
/// <param name="Cause">A word for scripts and metrics.</param>
internal sealed record Rest(string Cause, string Text)
{
    public const string Reassignment = "reassignment";
    public const string Fenced = "fenced";
    public const string TooManyDead = "too-many-dead";

    public static Rest Off { get; } = new("off", "the automatic mode is off");

    public static Rest Stopped { get; } = new("stopped", "the run was stopped, and its moves are cancelled");

    public static Rest Replaced { get; } = new("replaced", "another run has taken over, and continues the moves");

    /// <summary>Returns a reason to rest if a reassignment is in progress that the balancer has not started, and
    /// otherwise null.</summary>
    public static Rest? BesideOperator(ClusterState state, RunRecord record) =>
        state.Reassignments.Values.FirstOrDefault(move => !record.Owns(move.Id, state)) is { } other
            ? new(Reassignment, $"another client's reassignment of {other.Id} is in progress")
            : null;
}
