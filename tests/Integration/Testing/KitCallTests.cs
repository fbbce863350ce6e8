using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Testing;

/// <summary>The calls with which a test arranges and checks, and what they say when they fail.</summary>
[Trait("Category", "Slow")]
public sealed class KitCallTests
{
    private static readonly ConsumerOptions FromTheEnd =
        new() { GroupId = "billing", ClientId = "shop", OffsetReset = OffsetReset.Latest, EnableAutoCommit = false };

    [Fact]
    public async Task Record_OfAnyBytes_IsReadAsItWasWritten()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic topic = await kafka.AddTopicAsync("bytes", partitions: 2);
        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 60);

        await topic.ProduceAsync(new()
        {
            Key = new byte[] { 0xC8, (byte)'a' },
            Value = Array.Empty<byte>(),
            Headers = { ["trace"] = "äbc", ["none"] = null },
            Partition = 1,
            Timestamp = time,
        });

        TestRecord read = Assert.Single(await topic.WaitForAsync());
        Assert.Equal((1, @"\xC8a", "", time), (read.Partition, read.Key, read.Value, read.Timestamp));
        Assert.Equal([0xC8, (byte)'a'], read.KeyBytes!);
        Assert.Equal(["trace", "none"], read.Headers.Select(header => header.Key));
        Assert.Equal(("äbc", null), (read.Header("trace"), read.Header("none")));
        Assert.NotEqual(new TestRecord(1, 0, @"\xC8a", ""), read);
        Assert.Equal(new TestRecord(1, 0, "b", ""), read with { Key = "b" });
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => topic.ProduceAsync(new() { Partition = 2 }));
    }

    [Fact]
    public async Task Topic_WithTransactions_ShowsWhatIsCommittedNow_AndItsMarkersAreNoLag()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (TestTopic topic, TestGroup group) = (await kafka.AddTopicAsync("orders"), kafka.Group("billing"));
        await using KafkaProducer producer = kafka.CreateProducer(new() { TransactionalId = "shop" });
        await producer.InitTransactionsAsync();
        await BeginAsync("committed");
        await producer.CommitTransactionAsync();
        Assert.Single(await topic.ReadAsync());
        await BeginAsync("open");

        Assert.Equal(["committed"], (await topic.ReadAsync()).Select(one => one.Value));
        Assert.Single(await kafka.ReadAllAsync(topic, new() { IsolationLevel = IsolationLevel.ReadCommitted }));
        Assert.Equal(2, (await topic.ReadAsync(includeUncommitted: true)).Count);
        await producer.AbortTransactionAsync();
        Assert.Equal(1, await group.LagAsync(topic));
        await using KafkaConsumer consumer = kafka.CreateConsumer(new() { GroupId = group });
        await consumer.CommitAsync(new Dictionary<KRaftSharp.Client.TopicPartition, KRaftSharp.Client.OffsetAndMetadata>
        {
            [new(topic, 0)] = new(1),
        });
        await group.CaughtUpAsync();
        Assert.Equal(0, await group.LagAsync());

        async Task BeginAsync(string value)
        {
            producer.BeginTransaction();
            await producer.SendAsync(new() { Topic = topic, Value = System.Text.Encoding.UTF8.GetBytes(value) });
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Faults_OnEverything_HitNeitherTheNodesNorTheTestsOwnCalls(bool isSecure)
    {
        KafkaTestCluster kafka =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3, Secure = isSecure });
        kafka.Faults.CutOff();
        await kafka.Nodes[2].KillAsync();
        await kafka.Nodes[2].StartAsync();

        await kafka.CreateTopicAsync("orders");
        await kafka.ProduceAsync("orders", "a", "1");
        kafka.Faults.DropRequest(ApiKey.Fetch, int.MaxValue);
        kafka.Faults.Fail(ApiKey.Produce, ErrorCode.InvalidRecord);
        await kafka.Topic("orders").ProduceAsync("b", "2");

        Assert.Equal(2, (await kafka.Topic("orders").ReadAsync()).Count);
        Assert.Equal(0, kafka.Faults.InjectedCount);
        InvalidOperationException unhit =
            await Assert.ThrowsAsync<InvalidOperationException>(async () => await kafka.DisposeAsync());
        Assert.StartsWith("the fault cut-client never hit", unhit.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fault_WithAWrongName_FailsAndNamesWhatClientsDid()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        await kafka.AddTopicAsync("orders");
        await using KafkaProducer producer = kafka.CreateProducer(new() { ClientId = "shop" });
        TestFault fault = kafka.Faults.RefuseWrites("order");
        using IDisposable never = kafka.Faults.Fail(ApiKey.Produce, ErrorCode.InvalidRecord, times: 0);
        await producer.SendAsync(new() { Topic = "orders" });

        Assert.EndsWith(
            "never hit, so it has tested nothing: client 'shop' has written to orders",
            Assert.Throws<InvalidOperationException>(fault.Dispose).Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => kafka.Faults.RefuseWrites(times: 0));
        Assert.Throws<ArgumentException>(() => kafka.Faults.Fail(ApiKey.Vote, ErrorCode.InvalidRequest));
        Assert.Throws<ArgumentException>(() => kafka.Faults.Fail(ApiKey.Produce, ErrorCode.None));
        Assert.Throws<ArgumentException>(() => kafka.Faults.DropRequest(ApiKey.SaslAuthenticate));
    }

    [Fact]
    public async Task Assigned_SlowStartBesideAGroupWithTheSameClientId_WaitsForThePosition()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await using KafkaConsumer other = kafka.CreateConsumer(FromTheEnd with { GroupId = "audit" });
        await using KafkaConsumer member = kafka.CreateConsumer(FromTheEnd);
        other.Subscribe(orders);
        Task reading = ReadUntilLastAsync(other);
        await kafka.Group("audit").AssignedAsync();

        member.Subscribe(orders, new SlowStart(orders));

        await AssertReadsAfterTheWaitAsync(kafka, orders, member);
        await reading;
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Assigned_MemberRestartsWithoutOffsets_WaitsForTheNewPosition(GroupProtocol protocol)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        kafka.Faults.Delay(ApiKey.OffsetFetch, TimeSpan.FromMilliseconds(300));
        for (int life = 0; life < 2; life++)
        {
            await using KafkaConsumer member = kafka.CreateConsumer(FromTheEnd with { GroupProtocol = protocol });
            member.Subscribe(orders);

            await AssertReadsAfterTheWaitAsync(kafka, orders, member);
        }
    }

    [Fact]
    public async Task Wait_TimedOut_GivesTheLagTheMembersAndTheStory()
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        TestTopic orders = await kafka.AddTopicAsync("orders");
        await orders.ProduceAsync("a", "1");
        kafka.StartService(async stopping =>
        {
            await using KafkaConsumer consumer =
                kafka.CreateConsumer(new() { ClientId = "shop", GroupId = "billing", EnableAutoCommit = false });
            consumer.Subscribe(orders);
            while (true)
            {
                using FetchedRecords ignored = await consumer.PollAsync(TimeSpan.FromSeconds(1), stopping);
            }
        });
        await kafka.Group("billing").AssignedAsync();
        KRaftSharp.Testing.Waiting.Deadline brief = new(TimeSpan.Zero, () => ClusterReport.OfAsync(kafka), default);

        TimeoutException timeout = await Assert.ThrowsAsync<TimeoutException>(
            () => brief.RunAsync(() => "it", _ => new TaskCompletionSource().Task));

        Assert.Matches(
            """
            ^timed out after 0 s waiting for it
            group billing is Stable, with 1 member and a lag of 1
              orders-0: nothing is committed, and the log ends at 1
              member \S+ of client 'shop' has orders-0
              The lag includes 1 record in 1 partition without a committed offset.*
              \S+ shop joined.*
              \S+ rebalanced to 1 member
            """,
            Portable.Lines(timeout.Message));
    }

    [Fact]
    public async Task Sweep_ThatTestsNothingOrFailsAnyway_SaysSo()
    {
        FaultSweepOptions options = new() { Cluster = new() };

        Assert.StartsWith("No fault was tried", await FailureOfAsync(_ => Task.CompletedTask, options));
        Assert.StartsWith(
            "The scenario fails without a fault", await FailureOfAsync(_ => throw new FormatException(), options));
        Assert.StartsWith("The scenario has 4 cases", await FailureOfAsync(WriteAsync, options with { MaxCases = 1 }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => FaultSweep.RunAsync(WriteAsync, options with { Only = "a-1" }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => FaultSweep.RunAsync(WriteAsync, options with { Except = ["fail-write"] }));
        Assert.Contains("StartService", await FailureOfAsync(WriteAsync, options with { RequireCrash = true }));
        FaultSweepResult part =
            await FaultSweep.RunAsync(WriteAsync, options with { MaxCases = 1, Except = ["lose-ack-of-write"] });
        Assert.Equal(["refuse-write-1"], part.Passed);
        Assert.StartsWith("lose-ack-of-write was not tried", part.Skipped[0]);
        Assert.StartsWith("The sweep ended before refuse-only-write-1", part.Skipped[^1]);
        Assert.Equal(
            """
            The scenario has passed with each of 4 faults.
            No crash was tried: that needs a service that is started with StartService.
            No node was killed: that needs three nodes.
            """,
            Portable.Lines($"{await FaultSweep.RunAsync(WriteAsync, options)}"));

        static async Task WriteAsync(KafkaTestCluster kafka)
        {
            await kafka.AddTopicAsync("orders");
            await using KafkaProducer producer = kafka.CreateProducer();
            await Record.ExceptionAsync(async () => await producer.SendAsync(new() { Topic = "orders" }));
        }

        static async Task<string> FailureOfAsync(Func<KafkaTestCluster, Task> scenario, FaultSweepOptions options) =>
            (await Assert.ThrowsAsync<FaultSweepException>(() => FaultSweep.RunAsync(scenario, options))).Message;
    }

    private static async Task AssertReadsAfterTheWaitAsync(
        KafkaTestCluster kafka, TestTopic topic, KafkaConsumer member)
    {
        Task reading = ReadUntilLastAsync(member);
        await kafka.Group("billing").AssignedAsync();
        await topic.ProduceAsync("last", "1");
        await reading;
    }

    private static async Task ReadUntilLastAsync(KafkaConsumer consumer)
    {
        using CancellationTokenSource limit = new(Wait.Timeout);
        for (bool isRead = false; !isRead;)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token);
            isRead = fetched.ToRecords().Any(record => record.Key?.Span.SequenceEqual("last"u8) == true);
        }
    }

    /// <summary>Looks up offsets, and makes the other group fetch, before its member has a position.</summary>
    private sealed class SlowStart(TestTopic topic) : IRebalanceListener
    {
        public async ValueTask OnAssignedAsync(KafkaConsumer consumer, IReadOnlyList<TopicPartition> partitions)
        {
            await consumer.CommittedAsync(partitions);
            await consumer.EndOffsetsAsync(partitions);
            await topic.ProduceAsync("early", "0");
            await Task.Delay(500);
        }
    }
}
