using KRaftSharp.Tests.Unit.Broker;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class GroupMetricsTests
{
    private const string Complete = "kraftsharp_consumergroup_metrics_complete ";
    private const string Lag = """kafka_consumergroup_lag{consumergroup="idle",topic="orders",partition="0"} 1""";

    private readonly ManualCluster _cluster = new ManualCluster().WithOrders(replicas: 1);

    public GroupMetricsTests()
    {
        _cluster.Connect().Produce().Await();
        _cluster.Connect(Coordinator).CommitOffsets("idle");
    }

    private int Coordinator => _cluster.Coordinator("idle");

    [Fact]
    public void Scrape_GroupsWithAndWithoutMembers_HasEach()
    {
        ManualConnection connection = _cluster.Connect(Coordinator);
        connection.JoinGroup("one");
        connection.JoinGroup("two");
        connection.JoinGroup("two", "other");
        using ManualScraper scraper = new(_cluster, Coordinator);

        HashSet<string> expected =
        [
            Lag, Complete + 1, "kafka_coordinator_group_groupmetadatamanager_numgroups 1",
            """kafka_consumergroup_members{consumergroup="idle"} 0""",
            """kafka_consumergroup_members{consumergroup="one"} 1""",
            """kafka_consumergroup_members{consumergroup="two"} 2""",
        ];
        Assert.Superset(expected, scraper.Scrape().ToHashSet());
    }

    [Fact]
    public void Complete_WithoutValuesOrWithOldOnes_IsZero()
    {
        using ManualScraper scraper = new(_cluster, Coordinator);
        Assert.Contains(Complete + 0, scraper.Print());
        Assert.Contains(Complete + 1, scraper.Scrape());

        _cluster.Advance(10_100);

        Assert.Contains(Lag, scraper.Print());
        Assert.Contains(Complete + 0, scraper.Print());
        Assert.Contains(Complete + 1, scraper.Scrape());
    }

    [Fact]
    public void Complete_PartitionWithoutLeader_IsZeroOnlyOnTheCoordinator()
    {
        _cluster.Fence(1);
        using ManualScraper coordinator = new(_cluster, Coordinator);
        using ManualScraper controller = new(_cluster, 0);

        Assert.Contains(Complete + 0, coordinator.Scrape());
        Assert.Contains("""kafka_consumergroup_members{consumergroup="idle"} 0""", coordinator.Scrape());
        Assert.Contains(Complete + 1, controller.Scrape());
    }
}
