namespace KRaftSharp.Testing.Sweeps;

/// <summary>The cases that a sweep will run, and one sentence for each reason why it leaves others out.</summary>
internal sealed record SweepPlan(SweepCase[] Cases, string[] Skipped)
{
    public const string NoCrash = "No crash was tried: that needs a service that is started with StartService.";

    private const string NoStepInHandler = "No crash was tried during the handling of a record: the service writes "
        + "nothing to Kafka. Call StepAsync before its other work.";

    /// <param name="first">The run without a fault.</param>
    /// <exception cref="FaultSweepException">There are too many cases.</exception>
    public static SweepPlan Of(SweepRun first, SweepCase? only, FaultSweepOptions options)
    {
        StepKind[] work = [.. first.Steps.Select(static step => step.Kind).Except([StepKind.Read])];
        IReadOnlyList<SweepStep> steps = work is [] ? [] : first.Steps;
        var byObstacle = (only is null ? steps.SelectMany(SweepCase.At) : [only])
            .Where(one => one.Mishap != Mishap.LateAck || !first.HasServices)
            .ToLookup(one => ObstacleTo(one, first, options));
        SweepCase[] cases = [.. byObstacle[null].OrderBy(static one => one.IsOptional)];
        string size = $"The scenario has {cases.Length} cases. Give it fewer records, or raise MaxCases.";
        if (cases.Count(static one => !one.IsOptional) > options.MaxCases)
        {
            throw new FaultSweepException(size, null, null);
        }

        string?[] skipped =
        [
            .. byObstacle.Select(static same => same.Key),
            work is [StepKind.Commit] ? NoStepInHandler : null,
            cases.Length > options.MaxCases ? $"The sweep ended before {cases[options.MaxCases].Name}. {size}" : null,
        ];
        return new([.. cases.Take(options.MaxCases)], [.. skipped.OfType<string>()]);
    }

    private static string? ObstacleTo(SweepCase one, SweepRun first, FaultSweepOptions options) => one switch
    {
        _ when options.Except.FirstOrDefault(one.IsCalled) is { } name => $"{name} was not tried: it is in Except.",
        { IsCrash: true } when !first.HasServices => NoCrash,
        { MayEndService: true } when !first.HasServices =>
            "No failing step, rebalance or fenced producer was tried: they need StartService.",
        { Mishap: Mishap.KillNode } when options.Cluster.Nodes < 3 => "No node was killed: that needs three nodes.",
        _ => null,
    };
}
