using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A partition that takes no writes holds back only its own rows, and they keep their order.</summary>
public abstract class StuckPartitionTests(DatabaseFixture? server) : Shop(server)
{
    private static readonly string Stuck = KeyOf(partition: 1);
    private static readonly string Well = KeyOf(partition: 0);

    protected override int Nodes => 3;

    [Theory]
    [InlineData("no leader")]
    [InlineData("too few replicas")]
    public async Task Partition_TakesNoWrites_HoldsBackOnlyItsRows(string cause)
    {
        // The first round reads only rows that must wait.
        Options = Options with { MaxBatchSize = 2, RetryInterval = TimeSpan.FromSeconds(10) };
        await using KafkaAdmin admin = Cluster.CreateAdmin();
        TestNode[] nodes = [.. Cluster.Nodes.OrderBy(node => node == Cluster.Controller).Reverse()];
        await admin.Topics.CreateAsync(new NewTopic("split")
        {
            Assignments = cause == "no leader"
                ? [[nodes[0].Id], [nodes[2].Id]]
                : [[nodes[0].Id, nodes[1].Id], [nodes[0].Id, nodes[2].Id]],
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = cause == "no leader" ? "1" : "2" },
        });
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("split"));
        await SaveAsync(host, $"{Stuck}0", "split");
        await AssertSentAsync($"{Stuck}0", topic: "split");
        await nodes[2].StopAsync();

        await SaveAsync(host, $"{Stuck}1 {Stuck}2 {Stuck}3 {Well}1", "split");
        await SaveAsync(host, "x1", "orders");

        await AssertSentAsync("x1", rowsLeft: 3);
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "partition split-1 takes no writes");
        await SaveAsync(host, $"{Stuck}4", "split");
        await Orders.ProduceAsync("x", "foreign");
        await AssertSentAsync("x1 foreign", rowsLeft: 4);
        await nodes[2].StartAsync();
        Assert.Equal(
            [$"{Well}1", .. Enumerable.Range(0, 5).Select(i => $"{Stuck}{i}")],
            (await Cluster.Topic("split").WaitForAsync(6)).OrderBy(it => it.Partition).Select(it => it.Value));
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Partition_FailsBeforeItsTransactionEnds_HoldsBackOnlyItsRows()
    {
        await using KafkaAdmin admin = Cluster.CreateAdmin();
        TestNode[] nodes = [.. Cluster.Nodes.OrderBy(node => node == Cluster.Controller).Reverse()];
        await admin.Topics.CreateAsync(new NewTopic("lonely")
        {
            Assignments = [[nodes[2].Id]],
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "1" },
        });
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("lonely"));
        using (Cluster.Faults.Fail(ApiKey.EndTxn, ErrorCode.CoordinatorLoadInProgress))
        {
            await SaveAsync(host, "a1", "lonely");
            await Wait.UntilAsync(() => Cluster.Faults.InjectedCount > 0);
            await nodes[2].StopAsync();
        }

        await SaveAsync(host, "x1", "orders");

        await AssertSentAsync("x1");
        await nodes[2].StartAsync();
        await AssertSentAsync("a1", topic: "lonely");
    }

    [Fact]
    public async Task Partition_RecoversWithoutAChangeOfItsMetadata_IsTriedAgain()
    {
        await Cluster.CreateTopicAsync("returns");
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("returns"));
        using (Cluster.Faults.RefuseWrites("returns", cause: RefusalCause.DiskError))
        {
            await SaveAsync(host, "a1 a2", "returns");
            await SaveAsync(host, "x1", "orders");
            await AssertSentAsync("x1", rowsLeft: 2);
        }

        await AssertSentAsync("a1 a2", topic: "returns");
        Assert.Single(Warnings, text => text.Contains("holds back the rows for partition returns-0"));
    }

    private static string KeyOf(int partition) =>
        $"{"abcdefgh".First(key => Murmur2.PartitionOf([(byte)key], 2) == partition)}";

    [Trait("Category", "Slow")]
    public sealed class OnSqlite() : StuckPartitionTests(null);

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : StuckPartitionTests(server), IClassFixture<DatabaseFixture.MariaDb>;
}
