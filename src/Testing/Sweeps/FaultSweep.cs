using System.Collections.Concurrent;
using KRaftSharp.Testing.Sweeps;

namespace KRaftSharp.Testing;

/// <summary>Repeats a scenario, each time with one fault at one of its writes, commits, transactions or steps.
/// </summary>
/// <remarks>The scenario arranges and checks with <see cref="TestTopic"/> and <see cref="TestGroup"/>; every other
/// client counts as the application. It creates its state anew in each run.</remarks>
public static class FaultSweep
{
    private const int Attempts = 2;

    private static readonly TimeSpan MinCommitWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxCommitWait = TimeSpan.FromSeconds(6);

    /// <summary>Runs the scenario without a fault to note its steps, and then on a new cluster for each case.
    /// The faults that it could not try are in the result, and on standard error.</summary>
    /// <exception cref="FaultSweepException">A run has failed. The sweep ends at the first.</exception>
    public static async Task<FaultSweepResult> RunAsync(
        Func<KafkaTestCluster, Task> scenario, FaultSweepOptions? options = null)
    {
        options ??= new();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Parallelism, 1);
        SweepCase? only = options.Only is { } name ? SweepCase.Named(name) : null;
        if ((options.Except.FirstOrDefault(IsUnknown) ?? (only is null ? options.Only : null)) is { } unknown)
        {
            throw new ArgumentException($"'{unknown}' is no case of a sweep, such as refuse-write-1", nameof(options));
        }

        SweepRun first = await SweepRun.OfAsync(scenario, options.Cluster, null, default, CancellationToken.None);
        if (first.Failure is { } failure)
        {
            throw new FaultSweepException($"The scenario fails without a fault.{Quote(failure)}", null, failure);
        }

        if (options.RequireCrash && !first.HasServices)
        {
            throw Refusal(SweepPlan.NoCrash);
        }

        SweepPlan plan = SweepPlan.Of(first, only, options);
        HashSet<SweepCase> reached = await RunAllAsync(scenario, options, plan.Cases, first.CommitGap);
        FaultSweepResult result = new(
            [.. plan.Cases.Where(reached.Contains).Select(one => one.Name)],
            [
                .. plan.Skipped,
                .. plan.Cases.Except(reached).Select(
                    one => $"{one.Name} was not tried: the scenario ended before that step."),
            ]);
        string reasons = string.Join(' ', result.Skipped.DefaultIfEmpty(
            "The application has not written or committed before the scenario ended."));
        if (reached.Count == 0)
        {
            throw Refusal($"No fault was tried, so the sweep has tested nothing. {reasons}");
        }

        if (options.RequireCrash && only is null && !reached.Any(static one => one.IsCrash))
        {
            throw Refusal($"No crash was tried. {reasons}");
        }

        // Most tests discard the result, and a check that was left out must not look like one that passed.
        if (result.Skipped.Count > 0)
        {
            await Console.Error.WriteLineAsync($"warning: the fault sweep is incomplete. {result}");
        }

        return result;
    }

    private static bool IsUnknown(string name) => (SweepCase.Named(name) ?? SweepCase.Named($"{name}-1")) is null;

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
