using KRaftSharp.Protocol;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Kit;

/// <summary>Each fault of the test cluster, as a client sees it.</summary>
[Trait("Category", "Waiting")]
public sealed class FaultTests
{
    public static TheoryData<ClientKind> Kinds => AppClient.Kinds;

    // The group protocol makes no difference to a producer.
    public static TheoryData<ClientKind> Producers => [ClientKind.ConfluentClassic, ClientKind.Ours];

    [Theory]
    [MemberData(nameof(Producers))]
    public async Task RefuseWrites_OfOnePartitionAndClient_SparesAllOthers(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders", partitions: 2);
        await using AppClient aimed = AppClient.Create(kind, kafka.BootstrapServers, "node-1", "linger.ms=50");
        await using AppClient other = AppClient.Create(kind, kafka.BootstrapServers, "other");
        using TestFault fault = kafka.Faults.RefuseWrites(orders, partition: 1, clientId: "node-1");

        Task[] both = [aimed.ProduceAsync(orders, "served", 0), aimed.ProduceAsync(orders, "refused", 1)];
        await other.ProduceAsync(orders, "of another", 1);
        await orders.ProduceAsync(new() { Key = "of the test", Partition = 1 });

        Assert.Equal(ErrorCode.None, await AppClient.ErrorOfAsync(() => both[0]));
        Assert.Equal(ErrorCode.PolicyViolation, await AppClient.ErrorOfAsync(() => both[1]));
        Assert.Equal(["served", "of another", "of the test"], (await orders.ReadAsync()).Select(one => one.Key));
        Assert.Equal(1, fault.Hits);
    }

    [Theory]
    [InlineData(RefusalCause.NotEnoughReplicas, ErrorCode.None)]
    [InlineData(RefusalCause.DiskError, ErrorCode.None)]
    [InlineData(RefusalCause.NotAuthorized, ErrorCode.TopicAuthorizationFailed)]
    [InlineData(RefusalCause.TooLarge, ErrorCode.MessageTooLarge)]
    public async Task RefuseWrites_Once_IsRetriedOrReportedAsItsCauseIs(RefusalCause cause, ErrorCode seen)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using AppClient app = AppClient.Create(ClientKind.ConfluentClassic, kafka.BootstrapServers);
        using TestFault fault = kafka.Faults.RefuseWrites(times: 1, cause: cause);

        Assert.Equal(seen, await AppClient.ErrorOfAsync(() => app.ProduceAsync(orders, "a")));
    }

    [Theory]
    [InlineData(ClientKind.ConfluentClassic, false, 2)]
    [InlineData(ClientKind.ConfluentClassic, true, 1)]
    [InlineData(ClientKind.Ours, false, 2)]
    [InlineData(ClientKind.Ours, true, 1)]
    public async Task LoseAcknowledgement_WritesTwiceUnlessTheProducerIsIdempotent(
        ClientKind kind, bool isIdempotent, int copies)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using AppClient app = AppClient.Create(
            kind, kafka.BootstrapServers, "app", $"enable.idempotence={(isIdempotent ? "true" : "false")}");
        using TestFault fault = kafka.Faults.LoseAcknowledgement(orders);

        await app.ProduceAsync(orders, "a");

        Assert.Equal(copies, (await orders.ReadAsync()).Count);
    }

    [Theory]
    [MemberData(nameof(Producers))]
    public async Task HoldWrites_Healed_StoresThemInTheirOrder(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using AppClient app = AppClient.Create(kind, kafka.BootstrapServers);
        string[] keys = ["0", "1", "2", "3"];
        List<Task> sends = [];

        using (TestFault hold = kafka.Faults.HoldWrites(orders))
        {
            foreach (string key in keys)
            {
                sends.Add(app.ProduceAsync(orders, key));
                await hold.HitAsync();
                Assert.Empty(await orders.ReadAsync());
            }

            Assert.Equal(1, hold.Hits);
        }

        await Task.WhenAll(sends);
        Assert.Equal(keys, (await orders.ReadAsync()).Select(one => one.Key));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task RefuseReads_OfAConsumerThatWaits_DeliversNothingUntilItIsHealed(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using AppClient app = AppClient.Create(kind, kafka.BootstrapServers);
        app.Subscribe(orders);
        await orders.ProduceAsync("first", null);
        Assert.Equal("first", await app.ConsumeAsync());

        using (kafka.Faults.RefuseReads(orders))
        {
            await orders.ProduceAsync("second", null);
            Assert.Equal(ErrorCode.TopicAuthorizationFailed, await AppClient.ErrorOfAsync(app.ConsumeAsync));
        }

        string? key = null;
        await Wait.UntilAsync(
            async () => await AppClient.ErrorOfAsync(async () => key = await app.ConsumeAsync()) == ErrorCode.None);
        Assert.Equal("second", key);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Commit_RefusedHeldAndItsAcknowledgementLost_IsStoredOnlyWhenItShould(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (TestTopic orders, TestGroup group) = (await kafka.AddTopicAsync("orders"), kafka.Group(AppClient.Group));
        await using AppClient app = AppClient.Create(kind, kafka.BootstrapServers);
        await orders.ProduceAsync("a", null);
        await orders.ProduceAsync("b", null);
        app.Subscribe(orders);
        await app.ConsumeAsync();

        using (kafka.Faults.RefuseCommits(group))
        {
            Assert.Equal(ErrorCode.GroupAuthorizationFailed, await AppClient.ErrorOfAsync(app.CommitAsync));
        }

        Task commit;
        using (TestFault hold = kafka.Faults.HoldCommits(group))
        {
            commit = app.CommitAsync();
            await hold.HitAsync();
            Assert.Equal(2, await group.LagAsync());
        }

        await commit;
        Assert.Equal(1, await group.LagAsync());
        await app.ConsumeAsync();
        using TestFault loss = kafka.Faults.LoseCommitAcknowledgement(group);
        commit = AppClient.ErrorOfAsync(app.CommitAsync);
        await loss.HitAsync();
        Assert.Equal(0, await group.LagAsync());
        await commit;
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task CutOff_Service_GetsNothingUntilItIsHealed(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (OrderService service, TestTopic orders, TestGroup group) = await OrderService.StartAsync(kafka, kind);
        await group.AssignedAsync();

        using (TestFault cut = kafka.Faults.CutOff("app"))
        {
            await orders.ProduceAsync("a", null);
            await cut.HitAsync(count: 3);
            Assert.Empty(service.Handled);
        }

        await group.CaughtUpAsync();
        Assert.Equal(1, service.Charges);
    }

    [Fact]
    public async Task Fail_OfFetchAndMetadata_ReachesConfluentKafka()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using AppClient app = AppClient.Create(ClientKind.ConfluentClassic, kafka.BootstrapServers);
        using (kafka.Faults.Fail(ApiKey.Metadata, ErrorCode.TopicAuthorizationFailed))
        {
            Assert.Equal(
                ErrorCode.TopicAuthorizationFailed, await AppClient.ErrorOfAsync(() => app.ProduceAsync(orders, "a")));
        }

        using IDisposable fetches = kafka.Faults.Fail(ApiKey.Fetch, ErrorCode.TopicAuthorizationFailed);
        app.Subscribe(orders);

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, await AppClient.ErrorOfAsync(app.ConsumeAsync));
    }

    [Fact]
    public async Task Partitioner_Crc32_ChoosesThePartitionsOfConfluentKafka()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Partitioner = TestPartitioner.Crc32,
            StartTime = DateTimeOffset.UnixEpoch.AddYears(50),
        });
        TestTopic orders = await kafka.AddTopicAsync("orders", partitions: 7);
        await using AppClient app = AppClient.Create(ClientKind.ConfluentClassic, kafka.BootstrapServers);

        await Task.WhenAll(Enumerable.Range(0, 20).SelectMany(
            i => new[] { app.ProduceAsync(orders, $"key {i}"), orders.ProduceAsync($"key {i}", null) }));

        Assert.Equal(20, (await orders.WaitForAsync(40)).DistinctBy(one => (one.Key, one.Partition)).Count());
    }
}
