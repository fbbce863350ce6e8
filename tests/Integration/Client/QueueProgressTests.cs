using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class QueueProgressTests
{
    private const int Seeds = 4;

    [Fact]
    public async Task Queue_BadJobsSlowJobsAndAnOutage_HandlesEachGoodJobAndGivesUpEachBadOne()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["group.share.heartbeat.interval.ms"] = "100",
                ["group.share.min.heartbeat.interval.ms"] = "100",
                ["group.share.assignment.interval.ms"] = "0",
            },
        });

        await Task.WhenAll(Enumerable.Range(GeneratedValues.First(1), Seeds)
            .Select(seed => new QueueProgressScenario(cluster.BootstrapServers, seed).RunAsync()));
    }
}
