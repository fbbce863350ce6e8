namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class QueuePropertyTests
{
    private const int Seeds = 3;

    [Fact]
    public Task Queue_BadJobsOutagesStopsAndCrashes_EachJobIsHandledOrACompleteDeadLetter() => Task.WhenAll(
        Enumerable.Range(GeneratedValues.First(1), Seeds).Select(seed => new QueueScenario(seed).RunAsync()));

    [Fact(Explicit = true)] // about 900,000 calls
    public Task Queue_LargeBacklogInAnOutageOfAnHour_HandlesEachJob() => new QueueScenario(seed: 1)
    {
        Jobs = 100_000,
        Delays = [TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10)],
        RetryFor = TimeSpan.FromHours(6),
        OutageRounds = 6,
        HasOnlyTheOutage = true,
    }.RunAsync();
}
