using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The owner and the progress of a <see cref="BalanceRun"/>, as they are stored in the cluster.</summary>
/// <remarks>Only one process may work on a run. A process that takes it over stores a head with the next term. The
/// former owner sees the higher term at its next step, and stops.</remarks>
/// <param name="Rate">The throttle in bytes per second.</param>
/// <param name="Owner">One of the constants below, or a name that begins with <see cref="Tool"/>.</param>
internal sealed record RunHead(long Term, string Owner, long Rate)
{
    /// <summary>The owner of a run that the active controller has started in the automatic mode.</summary>
    public const string Automatic = "automatic";

    /// <summary>The owner of a run that the active controller carries out for a caller of the admin endpoint.</summary>
    public const string Request = "request";

    /// <summary>The owner of a run that no process works on, because the last one could not finish the work.</summary>
    public const string Released = "released";

    /// <summary>The prefix of the owner of a run that the CLI carries out. Each process adds random digits, as in
    /// <c>tool-3fa85f64</c>, so that two of them are different owners.</summary>
    public const string Tool = "tool";

    public RunPlan Plan { get; init; } = new(0, 0, 0, 0, BalanceCause.None, "");

    /// <summary>The moves that are running or pending.</summary>
    public long MovesLeft { get; init; }

    /// <summary>The bytes of these moves, including the part that is already copied.</summary>
    public long BytesLeft { get; init; }

    public bool IsOfTool => Owner.StartsWith(Tool, StringComparison.Ordinal);

    /// <summary>Returns the head with which a new owner takes over the run, or starts one.</summary>
    public static RunHead After(RunHead? previous, string owner, long rate) => previous is null
        ? new(1, owner, rate)
        : previous with { Term = previous.Term + 1, Owner = owner, Rate = rate };

    /// <summary>True if this head takes the run over from another one, because it has a higher term. If two processes
    /// have started together with the same term, the owner with the greater name wins.</summary>
    public bool Replaces(RunHead? other) => other is null || Term > other.Term
        || (Term == other.Term && string.CompareOrdinal(Owner, other.Owner) > 0);
}

/// <summary>The newest plan of a run.</summary>
/// <param name="Number">Counts from 1; 0 before the first plan.</param>
/// <param name="TimeMs">The time of the plan, since the Unix epoch.</param>
internal sealed record RunPlan(long Number, long TimeMs, long Moves, long Bytes, BalanceCause Cause, string Summary);
