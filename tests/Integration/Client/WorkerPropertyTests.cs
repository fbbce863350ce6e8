namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class WorkerPropertyTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public Task Worker_FailuresCrashesAndRebalances_FinishesEachRecordBlamesNoGoodOneAndKeepsTheOrder(int number) =>
        new WorkerScenario(GeneratedValues.First(1) + number).RunAsync();
}
