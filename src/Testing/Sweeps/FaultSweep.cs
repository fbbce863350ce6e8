using System.Collections.Concurrent;
using KRaftSharp.Testing.Sweeps;

namespace KRaftSharp.Testing;

/// <summary>Runs a scenario once for each fault that can happen at each of its writes, commits and transactions.
/// </summary>
/// <remarks>The scenario arranges and checks with <see cref="TestTopic"/> and <see cref="TestGroup"/>; every other
/// client counts as the application. It creates its state anew in each run.</remarks>
public static class FaultSweep
{
    private const int Attempts = 2;

    private const string NoStepInHandler = "No crash was tried during the handling of a record: the service writes "
        + "nothing to Kafka. Call StepAsync before its other work.";

    private static readonly TimeSpan MinCommitWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxCommitWait = TimeSpan.FromSeconds(6);

    /// <summary>Runs the scenario without a fault to note its steps, and then on a new cluster for each case.</summary>
    /// <exception cref="FaultSweepException">A run has failed. The sweep ends at the first.</exception>
    public static async Task<FaultSweepResult> RunAsync(
        Func<KafkaTestCluster, Task> scenario, FaultSweepOptions? options = null)
    {
        options ??= new();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Parallelism, 1);
        SweepCase? only = options.Only is not { } name ? null : SweepCase.Named(name)
            ?? throw new ArgumentException($"'{name}' is no case of a sweep, such as refuse-write-1", nameof(options));
        SweepRun first = await SweepRun.OfAsync(scenario, options.Cluster, null, default, CancellationToken.None);
        if (first.Failure is { } failure)
        {
            throw new FaultSweepException($"The scenario fails without a fault.{Quote(failure)}", null, failure);
        }

        var casesByObstacle = (only is null ? first.Steps.SelectMany(SweepCase.At) : [only])
            .Where(one => one.Mishap != Mishap.LateAck || !first.HasServices)
            .ToLookup(one => ObstacleTo(one, first, options));
        SweepCase[] cases = [.. casesByObstacle[null]];
        if (cases.Length > options.MaxCases)
        {
            throw Refusal($"The scenario has {cases.Length} cases. Give it fewer records, or raise MaxCases.");
        }

        HashSet<SweepCase> reached = await RunAllAsync(scenario, options, cases, first.CommitGap);
        FaultSweepResult result = new(
            [.. cases.Where(reached.Contains).Select(one => one.Name)],
            [
                .. casesByObstacle.Select(same => same.Key).OfType<string>(),
                .. HasOnlyCommits(first) ? [NoStepInHandler] : Array.Empty<string>(),
                .. cases.Except(reached).Select(
                    one => $"{one.Name} was not tried: the scenario ended before that step."),
            ]);
        return reached.Count > 0 ? result : throw Refusal(string.Join(' ', [
            "No fault was tried, so the sweep has tested nothing.",
            .. result.Skipped.DefaultIfEmpty("The application has not written or committed before the scenario ended."),
        ]));
    }

    private static bool HasOnlyCommits(SweepRun run) =>
        run.Steps.Count > 0 && run.Steps.All(static step => step.Kind == StepKind.Commit);

    private static string? ObstacleTo(SweepCase one, SweepRun first, FaultSweepOptions options) => one.Mishap switch
    {
        Mishap.CrashBefore or Mishap.CrashAfter when !first.HasServices =>
            "No crash was tried: that needs a service that is started with StartService.",
        Mishap.KillNode when options.Cluster.Nodes < 3 => "No node was killed: that needs three nodes.",
        _ => null,
    };

    /// <summary>Returns the cases whose fault has happened.</summary>
    private static async Task<HashSet<SweepCase>> RunAllAsync(
        Func<KafkaTestCluster, Task> scenario, FaultSweepOptions options, SweepCase[] cases, TimeSpan commitGap)
    {
        TimeSpan commitWait =
            TimeSpan.FromTicks(Math.Clamp(2 * commitGap.Ticks, MinCommitWait.Ticks, MaxCommitWait.Ticks));
        ConcurrentQueue<SweepCase> reached = new();
        ParallelOptions atOnce = new() { MaxDegreeOfParallelism = options.Parallelism };
        await Parallel.ForEachAsync(cases, atOnce, async (one, abort) =>
        {
            for (int attempt = 0; attempt < Attempts; attempt++)
            {
                SweepRun run = await SweepRun.OfAsync(scenario, options.Cluster, one, commitWait, abort);
                abort.ThrowIfCancellationRequested();
                if (run.Failure is { } failure)
                {
                    throw Explain(one, run.Story, failure);
                }

                if (run.Story is not null)
                {
                    reached.Enqueue(one);
                    return;
                }
            }
        });
        return [.. reached];
    }

    private static FaultSweepException Explain(SweepCase one, string? story, Exception failure) => story is null
        ? new(
            "The scenario has passed once, and now fails before any fault. It depends on timing, or on state that an "
            + $"earlier run has left.{Quote(failure)}", null, failure)
        : new(
            $"The scenario fails when {story}.{Quote(failure)}{Environment.NewLine}{Environment.NewLine}"
            + $"To run this case alone: new FaultSweepOptions {{ Only = \"{one.Name}\" }}", one.Name, failure);

    private static FaultSweepException Refusal(string message) => new(message, null, null);

    private static string Quote(Exception failure) => Environment.NewLine + Environment.NewLine + failure.Message;
}
