using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Transactions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The health check, the routes and the CLI agree on which transactions hang.</summary>
[Trait("Category", "Slow")]
public sealed class HangingTransactionTests
{
    private static readonly TestClusterOptions Options = new()
    {
        Properties = new Dictionary<string, string>
        {
            ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0",
            [StrayWrite.Verification] = "false",
        },
    };

    [Fact]
    public async Task Transactions_OneHangsAndOneIsOpenAndMirrored_OnlyTheFirstIsFoundAndAborted()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(Options);
        await using KafkaTestCluster copy = await KafkaTestCluster.StartAsync(Options);
        await cluster.CreateTopicAsync("healthy");
        await cluster.CreateTopicAsync("stuck");
        await using KafkaProducer producer = cluster.CreateProducer(new() { TransactionalId = "shop" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord { Topic = "healthy", Value = "v"u8.ToArray() });
        await RunAsync(copy, $"mirror create m --source {cluster.BootstrapServers} --topics healthy");
        await Wait.UntilAsync(async () =>
            (await RunAsync(copy, "transactions producers healthy")).Rows.Any(row => row[6] == "0"));
        Assert.True(await StrayWrite.TrySendAsync(cluster.BootstrapServers, "stuck", producerId: 4711));

        await Wait.UntilAsync(async () => (await HealthAsync(cluster)).Contains("transactions abort stuck:0"));

        Assert.DoesNotContain("healthy", await HealthAsync(cluster));
        Assert.Contains("stuck", (await RunAsync(cluster, "transactions find-hanging --older-than 0s")).Output);
        Assert.DoesNotContain("healthy", (await RunAsync(copy, "transactions find-hanging --older-than 0s")).Output);
        Assert.Contains("does not hang", await AbortAsync(copy, "healthy", 409));
        Assert.Contains("does not hang", await AbortAsync(cluster, "healthy", 409));
        await AbortAsync(cluster, "stuck", 204);
        Assert.DoesNotContain("hanging-transaction", await HealthAsync(cluster));
        Assert.Contains("no open transaction at offset 0", await AbortAsync(cluster, "stuck", 409));
        await producer.CommitTransactionAsync();
    }

    [Fact]
    public async Task Transaction_HangsAndItsFirstRecordsAreDeleted_IsFoundAndAborted()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(Options);
        await cluster.CreateTopicAsync("stuck");
        Assert.True(await StrayWrite.TrySendAsync(cluster.BootstrapServers, "stuck", producerId: 4711));
        await cluster.ProduceAsync("stuck", null, "deleted");
        await cluster.ProduceAsync("stuck", null, "blocked");
        Assert.Equal(0, (await RunAsync(cluster, "topics delete-records stuck:0 --before-offset 2 --yes")).Code);

        await Wait.UntilAsync(async () => (await HealthAsync(cluster)).Contains("transactions abort stuck:0"));

        await AbortAsync(cluster, "stuck", 204);
        await Wait.UntilAsync(async () => !(await HealthAsync(cluster)).Contains("hanging-transaction"));
    }

    [Fact]
    public async Task Watch_MissesTheCoordinatorInOneRound_ReportsOnlyAfterTheSecond()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(Options);
        await cluster.CreateTopicAsync("stuck");
        Assert.True(await StrayWrite.TrySendAsync(cluster.BootstrapServers, "stuck", producerId: 4711));
        ManualTime time = new();
        using HangingWatch watch = new(cluster.Nodes[0].Node!, time);
        ConcurrentQueue<bool> wasReported = [];
        watch.Start(() => new WithoutCoordinator(() => wasReported.Enqueue(watch.Read() is not null)));

        await Wait.UntilAsync(() =>
        {
            time.Advance(3000);
            return wasReported.Count >= 3;
        });

        Assert.Equal([false, false, true], wasReported.Take(3));
    }

    private static Task<ToolRun> RunAsync(KafkaTestCluster cluster, string line) =>
        ToolCluster.RunLineAsync(line, cluster.BootstrapServers);

    private static async Task<string> HealthAsync(KafkaTestCluster cluster) =>
        (await RunAsync(cluster, "cluster health --output json")).Output;

    private static async Task<string> AbortAsync(KafkaTestCluster cluster, string topic, int status)
    {
        using HttpClient http = new() { BaseAddress = new(cluster.Nodes[0].Server!.AdminAddresses[0]) };
        Uri route = new($"/v1/topics/{topic}/partitions/0/hanging-transaction:abort?start_offset=0", UriKind.Relative);
        using HttpResponseMessage response = await http.PostAsync(route, null);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True((int)response.StatusCode == status, text);
        return text;
    }

    private sealed class WithoutCoordinator(Action onListing) : ITransactionCluster
    {
        public Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(TopicPartition partition) =>
            Task.FromResult<IReadOnlyList<ProducerDescription>>([new(4711, 0, 0, 0, 0, 0)]);

        public Task<IReadOnlyList<TransactionListing>> ListAsync(long[] producerIds)
        {
            onListing();
            return Task.FromResult<IReadOnlyList<TransactionListing>>([]);
        }

        public Task<IReadOnlyList<TopicPartition>?> FindPartitionsAsync(string transactionalId) =>
            Task.FromResult<IReadOnlyList<TopicPartition>?>(null);

        public Task<TopicCopies> FindCopiesAsync(IEnumerable<string> topics) =>
            Task.FromResult(new TopicCopies(new MetadataResponse()));
    }
}
