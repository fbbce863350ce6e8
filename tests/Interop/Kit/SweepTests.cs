using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Kit;

[Trait("Category", "Waiting")]
public sealed class SweepTests
{
    // A busy machine must not look like a bug of the service.
    private static readonly FaultSweepOptions Options = new() { Parallelism = 3, Cluster = new() { Nodes = 3 } };

    public static TheoryData<ClientKind> Kinds => AppClient.Kinds;

    /// <summary>The scenario of a sweep, with one order.</summary>
    internal static Func<KafkaTestCluster, Task> Scenario(ClientKind kind, PlantedBug bug) => async kafka =>
    {
        (OrderService service, TestTopic orders, TestGroup group) = await OrderService.StartAsync(kafka, kind, bug);
        await orders.ProduceAsync("a", null);
        await group.CaughtUpAsync();
        if (bug == PlantedBug.CommitFirst)
        {
            // Without a fault, the receipt follows the commit. A service that was started again has nothing to do.
            AppClient first = service.Client!;
            await Wait.UntilAsync(
                async () => (await kafka.Topic("receipts").ReadAsync()).Count > 0 || service.Client != first);
        }

        Assert.NotEmpty(await kafka.Topic("receipts").ReadAsync());
        Assert.Equal(1, service.Charges);
    };

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Sweep_OfTheRightService_PassesEachFaultAtEachStep(ClientKind kind)
    {
        FaultSweepResult result = await FaultSweep.RunAsync(Scenario(kind, PlantedBug.None), Options);

        Assert.Equal(
            [
                "refuse-write-1", "lose-ack-of-write-1", "crash-before-write-1", "kill-node-at-write-1",
                "redeliver-at-commit-1", "lose-ack-of-commit-1", "crash-after-commit-1", "crash-before-commit-1",
                "kill-node-at-commit-1", "rebalance-at-read-1", "refuse-only-write-1", "retry-write-1",
                "rebalance-at-write-1",
            ],
            result.Passed);
        Assert.Empty(result.Skipped);
    }

    [Theory]
    [InlineData(ClientKind.ConfluentClassic, PlantedBug.NotIdempotent, "redeliver-at-commit-1", "delivered again")]
    [InlineData(ClientKind.ConfluentConsumer, PlantedBug.NotIdempotent, "redeliver-at-commit-1", "delivered again")]
    [InlineData(ClientKind.Ours, PlantedBug.NotIdempotent, "redeliver-at-commit-1", "delivered again")]
    [InlineData(ClientKind.ConfluentClassic, PlantedBug.IgnoredDeliveryError, null, "receipts-0 is refused")]
    [InlineData(ClientKind.ConfluentConsumer, PlantedBug.CommitFirst, "crash-before-write-1", "crashes just before")]
    public async Task Sweep_OfAPlantedBug_NamesTheFaultAndItsCase(
        ClientKind kind, PlantedBug bug, string? only, string story)
    {
        TestClusterOptions one = new();
        FaultSweepException failure = await Assert.ThrowsAsync<FaultSweepException>(
            () => FaultSweep.RunAsync(Scenario(kind, bug), new() { Only = only, Cluster = one }));

        Assert.Contains(story, failure.Message.Split('\n')[0], StringComparison.Ordinal);
        Assert.EndsWith($"Only = \"{only ?? "refuse-write-1"}\" }}", failure.Message, StringComparison.Ordinal);
        Assert.IsType<Xunit.Sdk.XunitException>(failure.InnerException, exactMatch: false);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sweep_OfAStepBesideAutoCommit_FailsOnlyIfTheOffsetIsStoredEarly(bool isEarly)
    {
        Exception? failure = await Record.ExceptionAsync(() => FaultSweep.RunAsync(
            async kafka =>
            {
                TestTopic orders = await kafka.AddTopicAsync("orders");
                int charges = 0;
                kafka.StartService(stopping => ChargeAsync(kafka, isEarly, () => charges++, stopping));
                await orders.ProduceAsync("a", "1");
                await kafka.Group("billing").CaughtUpAsync();
                Assert.Equal(1, charges);
            },
            new() { Only = "crash-before-step-1", Cluster = new() }));

        Assert.Equal(
            isEarly ? "crash-before-step-1" : null, failure is FaultSweepException one ? one.Case : failure?.Message);
    }

    [Fact]
    public async Task Sweep_OfTransactions_WritesEachResultOnce()
    {
        FaultSweepResult result = await FaultSweep.RunAsync(
            async kafka =>
            {
                (TestTopic orders, TestTopic copies) =
                    (await kafka.AddTopicAsync("in"), await kafka.AddTopicAsync("out"));
                kafka.StartService(stopping => Copy(kafka.BootstrapServers, stopping));
                await orders.ProduceAsync("a", "1");
                await kafka.Group("copier").CaughtUpAsync();
                Assert.Equal("a", Assert.Single(await copies.ReadAsync()).Key);
            },
            Options with { Parallelism = 5 });

        Assert.Equal(5, result.Passed.Count(name => name.EndsWith("transaction-1", StringComparison.Ordinal)));
        Assert.Empty(result.Skipped);
    }

    private static async Task ChargeAsync(
        KafkaTestCluster kafka, bool isEarly, Action charge, CancellationToken stopping)
    {
        using var consumer = new Confluent.Kafka.ConsumerBuilder<string, string>(new Confluent.Kafka.ConsumerConfig
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = Confluent.Kafka.AutoOffsetReset.Earliest,
            AutoCommitIntervalMs = 100,
            EnableAutoOffsetStore = isEarly,
        }).SetLogHandler((_, _) => { }).Build();
        consumer.Subscribe("orders");
        while (consumer.Consume(stopping) is var order)
        {
            await kafka.StepAsync("charge");
            charge();
            if (!isEarly)
            {
                consumer.StoreOffset(order);
            }
        }
    }

    private static void Copy(string servers, CancellationToken stopping)
    {
        // Without these two settings, librdkafka can block in SendOffsetsToTransaction after a kill of the group's
        // coordinator. See docs/reference/tested-with.md.
        Confluent.Kafka.ProducerConfig config = new() { BootstrapServers = servers, TransactionalId = "copier" };
        config.Set("connections.max.idle.ms", "10000");
        config.Set("metadata.recovery.strategy", "none");
        using var producer =
            new Confluent.Kafka.ProducerBuilder<string, string>(config).SetLogHandler((_, _) => { }).Build();
        using var consumer = new Confluent.Kafka.ConsumerBuilder<string, string>(new Confluent.Kafka.ConsumerConfig
        {
            BootstrapServers = servers,
            GroupId = "copier",
            AutoOffsetReset = Confluent.Kafka.AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        }).SetLogHandler((_, _) => { }).Build();
        producer.InitTransactions(Wait.Timeout);
        consumer.Subscribe("in");
        while (consumer.Consume(stopping) is var order)
        {
            producer.BeginTransaction();
            producer.Produce("out", order.Message);
            producer.SendOffsetsToTransaction(
                [new(order.TopicPartition, order.Offset + 1)], consumer.ConsumerGroupMetadata, Wait.Timeout);
            producer.CommitTransaction();
        }
    }
}
