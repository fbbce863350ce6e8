using System.Text.Json;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A worker without special options skips nothing, and one instance does not stop the others.</summary>
[Trait("Category", "Slow")]
public sealed class WorkerDefaultsTests : WorkerHost
{
    [Fact]
    public async Task NewWorker_TopicHasRecords_HandlesTheCommittedOnes()
    {
        await using (KafkaProducer producer = Cluster.CreateProducer(new() { TransactionalId = "x" }))
        {
            await producer.InitTransactionsAsync();
            producer.BeginTransaction();
            await producer.SendAsync(new() { Topic = "t", Value = "aborted"u8.ToArray() });
            await producer.AbortTransactionAsync();
        }

        await ProduceAsync("waiting");

        await StartAsync();

        await UntilCommittedAsync(3);
        Assert.Equal(["waiting"], Handled);
    }

    [Fact]
    public async Task Topics_OfUnfinishedWork_DoNotInheritTheBrokersRetention()
    {
        await using KafkaAdmin admin = Cluster.CreateAdmin();
        await admin.Configs.AlterAsync(ConfigResource.AllBrokers, [ConfigChange.Set("log.retention.bytes", "1000")]);

        await StartAsync();

        await UntilCommittedAsync(0);
        Assert.Equal("-1 -1", await RetentionAsync("t.g.dlq"));
        Assert.Equal("-1 604800000", await RetentionAsync("t.g.retry-1"));

        async Task<string> RetentionAsync(string topic) => string.Join(
            ' ',
            from entry in await admin.Configs.DescribeAsync(ConfigResource.Topic(topic))
            where entry.Name is "retention.bytes" or "retention.ms"
            orderby entry.Name
            select entry.Value);
    }

    [Fact]
    public async Task RetryTopics_BeyondTheLastDelay_AreReadAlsoIfTheyAppearLater()
    {
        await Cluster.ProduceAsync("t.g.retry-3", null, "before");

        await StartAsync("Consumer:MetadataMaxAge=00:00:01");
        await Wait.UntilAsync(() => Handled.Contains("before"));
        await Cluster.ProduceAsync("t.g.retry-2", null, "later");

        await Wait.UntilAsync(() => Handled.Contains("later"));
    }

    [Fact]
    public async Task Rebalance_WaitsForAnotherMember_WorkerContinuesAndReportsTheWait()
    {
        await StartAsync("Consumer:HeartbeatInterval=00:00:00.1");
        await UntilCommittedAsync(0);
        await Cluster.CreateTopicAsync("other");
        await using KafkaConsumer joining = Cluster.CreateConsumer(new() { GroupId = "g" });
        joining.Subscribe("other");
        await Wait.UntilAsync(async () =>
            (await joining.PollAsync(TimeSpan.FromMilliseconds(50))).Partitions.Count == 0
            && joining.Assigned.Count > 0);

        // The other member is eager and polls no more, so the next rebalance waits for it.
        await using KafkaConsumer third = Cluster.CreateConsumer(new() { GroupId = "g" });
        third.Subscribe("other");
        await third.PollAsync(TimeSpan.Zero);
        await UntilHealthAsync(HealthStatus.Degraded, "another member has not joined it");
        await ProduceAsync("meanwhile");

        await Wait.UntilAsync(() => Handled.Contains("meanwhile"));
    }

    [Fact]
    public async Task Type_RegistryRefusesItsSchema_ServiceIsNotReady()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });

        await UntilHealthOfAsync<Order>(HealthStatus.Healthy, "");
        await UntilHealthOfAsync<ChangedOrder>(HealthStatus.Unhealthy, "topic 'orders' cannot write its type");

        async Task UntilHealthOfAsync<T>(HealthStatus status, string words)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["ConnectionStrings:kafka"] = cluster.BootstrapServers;
            builder.Configuration["ConnectionStrings:registry"] = cluster.SchemaRegistryUrls;
            builder.Services.AddKafka("kafka").AddSchemaRegistry("registry")
                .AddJsonSchemaSerde<T>(JsonSerializerOptions.Web).AddTopicProducer<string, T>("orders")
                .AddHealthChecks().AddKafka(timeout: Wait.Timeout);
            using IHost host = builder.Build();
            await host.StartAsync();
            await UntilHealthAsync(host, status, words);
            await host.StopAsync();
        }
    }

    private sealed record Order(int Id);

    private sealed record ChangedOrder(bool Id);
}
