namespace KRaftSharp.Testing.Sweeps;

/// <summary>One run of a <see cref="FaultSweep"/>'s scenario, on a cluster of its own, and its result.</summary>
/// <param name="Story">The mishap in plain words; null if the run has not reached its step.</param>
/// <param name="Failure">Null if the scenario has passed.</param>
internal sealed record SweepRun(
    IReadOnlyList<SweepStep> Steps, TimeSpan CommitGap, bool HasServices, string? Story, Exception? Failure)
{
    private const int WaitsOfScenario = 3;

    /// <param name="chosen">Null for no fault.</param>
    /// <param name="abort">Cancelled when another run has failed.</param>
    public static async Task<SweepRun> OfAsync(
        Func<KafkaTestCluster, Task> scenario, TestClusterOptions options, SweepCase? chosen, TimeSpan commitWait,
        CancellationToken abort)
    {
        KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(options);
        SweepStage stage = new(cluster, chosen, commitWait);
        (cluster.Requests.Sweep, cluster.OnStep) = (stage.InterceptAsync, stage.StepAsync);
        Exception? failure = await FailureOfAsync(
            () => RunAsync(scenario, cluster, options.WaitTimeout * WaitsOfScenario, abort));
        IReadOnlyList<SweepStep> steps = stage.End();
        string? story = stage.Story;
        Exception? ofMishap = await FailureOfAsync(() => stage.Aftermath);
        Exception? ofCluster = await FailureOfAsync(async () => await cluster.DisposeAsync());
        return new SweepRun(
            steps, stage.CommitGap, cluster.Services.HasServices, story, failure ?? ofMishap ?? ofCluster);
    }

    private static async Task RunAsync(
        Func<KafkaTestCluster, Task> scenario, KafkaTestCluster cluster, TimeSpan timeout, CancellationToken abort)
    {
        // On another thread, because a scenario may block before its first await.
        Task run = Task.Run(() => scenario(cluster), CancellationToken.None);
        await run.WaitAsync(timeout, abort).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        abort.ThrowIfCancellationRequested();
        await (run.IsCompleted
            ? run
            : throw await cluster.Deadline.ExplainAsync($"the scenario has not ended after {timeout.TotalSeconds} s"));
    }

    private static async Task<Exception?> FailureOfAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (Exception failure) // each test framework has exceptions of its own
        {
            return failure;
        }
    }
}
