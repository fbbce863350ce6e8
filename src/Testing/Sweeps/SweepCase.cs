using System.Globalization;

namespace KRaftSharp.Testing.Sweeps;

/// <summary>The faults that a <see cref="FaultSweep"/> tries. The table in <see cref="SweepCase"/> describes each.
/// </summary>
internal enum Mishap
{
    Refuse,
    LoseAck,
    LateAck,
    Redeliver,
    KillNode,
    CrashBefore,
    CrashAfter,
    RefuseOnce,
    Retry,
    Fail,
    Rebalance,
    Fence,
}

/// <summary>One run of a <see cref="FaultSweep"/>: a fault (mishap), and the step at which it happens. For example,
/// <c>lose-ack-of-write-2</c> loses the acknowledgement of the write that carries the application's second record.
/// </summary>
internal sealed record SweepCase(Mishap Mishap, StepKind Kind, long Record)
{
    private static readonly (Mishap Mishap, string Name, string Story, StepKind[] Kinds)[] Table =
    [
        (Mishap.Refuse, "refuse",
            "{0} is refused, and so are the next writes for some seconds, with an error that the client reports",
            [StepKind.Write]),
        (Mishap.Redeliver, "redeliver-at",
            "the member loses its partitions just before {0}, so the records since its last commit are delivered again",
            [StepKind.Commit]),
        (Mishap.LoseAck, "lose-ack-of", "{0} is stored, but its acknowledgement is lost",
            [StepKind.Write, StepKind.Commit, StepKind.Transaction]),
        (Mishap.LateAck, "delay-ack-of", "{0} is stored, but its acknowledgement comes a second later",
            [StepKind.Commit]),
        (Mishap.CrashAfter, "crash-after", "the service crashes just after {0} is stored, and is started again",
            [StepKind.Commit, StepKind.Transaction]),
        (Mishap.CrashBefore, "crash-before", "the service crashes just before {0}, and is started again",
            [StepKind.Write, StepKind.Commit, StepKind.Transaction, StepKind.Step]),
        (Mishap.KillNode, "kill-node-at", "the node dies when it has stored {0}, before its acknowledgement",
            [StepKind.Write, StepKind.Commit, StepKind.Transaction]),
        (Mishap.RefuseOnce, "refuse-only",
            "{0} is refused with an error that the client reports, and the next writes are accepted", [StepKind.Write]),
        (Mishap.Retry, "retry",
            "{0} is refused with an error that the client retries, so a later write can overtake it", [StepKind.Write]),
        (Mishap.Fail, "fail", "{0} throws a TimeoutException once", [StepKind.Step]),
        (Mishap.Rebalance, "rebalance-at",
            "the members lose their partitions at {0} and get them back, so uncommitted records are delivered again",
            [StepKind.Read, StepKind.Write, StepKind.Step]),
        (Mishap.Fence, "fence-before",
            "the producer is fenced just before {0}, as by a second instance, so the service needs a new producer",
            [StepKind.Transaction]),
    ];

    public bool IsCrash => Mishap is Mishap.CrashBefore or Mishap.CrashAfter;

    /// <summary>True if even a correct service may end because of this fault, so that the sweep must be able to start
    /// it again.</summary>
    public bool MayEndService => Mishap is Mishap.Fail or Mishap.Rebalance or Mishap.Fence;

    /// <summary>True if the case is left out when a sweep has too many. New faults are optional, so that adding one to
    /// the table never pushes an existing test over its limit of cases.</summary>
    public bool IsOptional => Mishap > Mishap.CrashAfter;

    /// <summary>A name such as <c>lose-ack-of-write-2</c>.</summary>
    public string Name => string.Create(
        CultureInfo.InvariantCulture, $"{Row.Name}-{Kind.ToString().ToLowerInvariant()}-{Record}");

    private (Mishap Mishap, string Name, string Story, StepKind[] Kinds) Row =>
        Array.Find(Table, row => row.Mishap == Mishap);

    public static IEnumerable<SweepCase> At(SweepStep step) =>
        from one in At(step.Kind, step.First)
        where step.IsOfMember || one.Mishap is not (Mishap.Redeliver or Mishap.Rebalance)
        select one;

    /// <summary>Returns null for a name that no sweep gives.</summary>
    public static SweepCase? Named(string name) =>
        long.TryParse(name.Split('-')[^1], NumberStyles.None, CultureInfo.InvariantCulture, out long record)
            ? Enum.GetValues<StepKind>().SelectMany(kind => At(kind, record)).FirstOrDefault(one => one.Name == name)
            : null;

    /// <summary>True for its name, with or without the number.</summary>
    public bool IsCalled(string name) => Name == name || Name[..Name.LastIndexOf('-')] == name;

    public bool IsAt(SweepStep step) => step.Kind == Kind && step.Last >= Record;

    public string StoryOf(SweepStep step) => string.Format(CultureInfo.InvariantCulture, Row.Story, step.Name);

    private static IEnumerable<SweepCase> At(StepKind kind, long record) =>
        from row in Table where row.Kinds.Contains(kind) select new SweepCase(row.Mishap, kind, record);
}
