namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class WorkerPropertyTests
{
    private const int Seeds = 2;

    [Fact]
    public Task Worker_FailuresCrashesAndRebalances_FinishesEachRecordBlamesNoGoodOneAndKeepsTheOrder() => Task.WhenAll(
        Enumerable.Range(GeneratedValues.First(1), Seeds).Select(seed => new WorkerScenario(seed).RunAsync()));
}
