using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Watching.Clients;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Responses;

namespace KRaftSharp.Tests.Unit.Broker.Watching;

/// <summary>The errors that clients get reach the events, the table of clients and the health.</summary>
public sealed class ClientWatchTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders("max.message.bytes=500");

    private IEnumerable<string> Failing =>
        from one in _cluster.Nodes[1].Conditions.Read() where one.Code == "requests-failing" select one.Cause;

    [Theory]
    [InlineData(Orders.AcksAll)]
    [InlineData(1)]
    public void Record_IsTooLargeAgainAndAgain_IsToldOnceThenCountedAndLeavesTheHealth(short acks)
    {
        ManualConnection shop = _cluster.As("shop");
        shop.Produce().Await();
        for (int second = 0; second < 50; second++)
        {
            shop.Produce(Orders.Batch(1000), acks).Await();
            _cluster.Advance(1000);
        }

        Assert.Empty(Failing);
        _cluster.Advance(15_000);

        List<NodeEvent> told = _cluster.Events(EventKinds.Refusal);
        Assert.Equal([1, 49], told.Select(one => one.Count));
        Assert.Matches(
            "^topic orders: refused Produce for orders-0: MESSAGE_TOO_LARGE: .*1070 bytes.*'shop'", told[0].Line());
        ClientReport client = Assert.Single(Clients(), one => one.Client == "shop");
        Assert.Equal((50, Orders.Name, 1), (client.Errors, Assert.Single(client.Writes).Name, client.Connections));
    }

    [Fact]
    public void Client_OverItsQuota_HasThatQuotaInItsReport()
    {
        AlterClientQuotasRequest quota = new();
        quota.Entries.Add(new()
        {
            Entity = [new() { EntityType = "client-id", EntityName = "shop" }],
            Ops = [new() { Key = "producer_byte_rate", Value = 1 }],
        });
        _cluster.Call<AlterClientQuotasResponse>(quota);
        _cluster.Advance(1000);

        _cluster.As("shop").Produce().Await();
        _cluster.As("other").Produce().Await();

        Assert.Equal(
            [("shop", "producer_byte_rate")],
            Clients().Where(one => one.LastThrottle is not null).Select(one => (one.Client, one.LastThrottle!.Quota)));
    }

    [Fact]
    public void Record_WithoutAcks_IsRefusedVisibly()
    {
        _cluster.As("shop").Produce(Orders.Batch(1000), acks: 0);
        _cluster.Advance(100);

        Assert.Contains("MESSAGE_TOO_LARGE", Assert.Single(_cluster.LinesOf("shop")));
    }

    [Fact]
    public void Record_IsCorrupt_IsToldAtOnce()
    {
        byte[] batch = Orders.Batch();
        batch[^1] ^= 1;

        _cluster.As("shop").Produce(batch).Await();

        Assert.Contains("CORRUPT_MESSAGE", Assert.Single(_cluster.LinesOf("shop")));
    }

    [Fact]
    public void Error_IsWorthARetry_IsNewsOnlyWhenItLasts()
    {
        ManualConnection wrongNode = _cluster.As("moved", node: 2), noPartition = _cluster.As("lost");
        for (int second = 0; second < 12; second++)
        {
            Assert.Equal(second > 10 ? 1 : 0, _cluster.LinesOf("lost").Count);
            Assert.Equal(ErrorCode.NotLeaderOrFollower, wrongNode.Produce().Result().ErrorCode);
            noPartition.Produce(partition: 7);
            _cluster.Advance(1000);
        }

        Assert.Empty(_cluster.LinesOf("moved"));
        Assert.Equal(12, _cluster.Nodes[2].Watching.Errors[(ApiKey.Produce, ErrorCode.NotLeaderOrFollower)]);
    }

    [Fact]
    public void Partition_GivesOnlyErrorsForNoKnownReason_IsOnTheBoardUntilASuccess()
    {
        var processor = _cluster.Nodes[1].Listeners[0].Processor;
        var usual = processor.Intercept;
        processor.Intercept = (context, request, handler) => request is ProduceRequest
            ? new(ErrorResponses.Create(request, ErrorCode.KafkaStorageError))
            : usual(context, request, handler);
        ManualConnection shop = _cluster.As("shop");
        for (int second = 0; second <= 30; second++)
        {
            Assert.Empty(Failing);
            shop.Produce();
            shop.Fetch(Orders.From(0));
            _cluster.Advance(1000);
        }

        Assert.Equal(["Produce at orders-0 gives only KAFKA_STORAGE_ERROR."], Failing);
        processor.Intercept = usual;
        shop.Produce().Await();
        Assert.Empty(Failing);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Clients_TenThousandWithRandomIds_NeitherGrowTheTablesNorFloodTheLog()
    {
        ManualConnection connection = _cluster.Connect();
        byte[] large = Orders.Batch(1000);
        for (int i = 0; i < 10_000; i++)
        {
            connection.ClientId = $"client-{i}";
            connection.Produce(large);
        }

        _cluster.Advance(65_000);

        List<NodeEvent> told = _cluster.Events(EventKinds.Refusal);
        Assert.InRange(told.Count, 100, 110);
        Assert.Equal(10_000, told.Sum(one => one.Count));
        Assert.InRange(Clients().Count, ClientTable.MaxIdle, ClientTable.MaxIdle + 5);
    }

    [Fact]
    public void History_IsFloodedByOneKind_KeepsTheOthers()
    {
        EventLog log = EventLog.Detached(_cluster.Time);
        log.Add(new(EventKinds.Change, "topic t", "deleted"));
        _cluster.Advance(10);
        for (int i = 0; i < 10_000; i++)
        {
            log.Add(new(EventKinds.Group, "group g", new string('x', i)));
        }

        (List<NodeEvent> events, long sinceMs) = log.Read();
        Assert.Equal("deleted", events[0].What);
        Assert.InRange(events.Sum(one => one.What.Length), 100_000, 1 << 20);
        Assert.Equal((events[1].TimeMs, events[0].TimeMs), (sinceMs, log.Read(EventKinds.Change).SinceMs));
    }

    [Fact]
    public void Transaction_TimesOutAndIsTakenOver_NamesBothProducers()
    {
        int node = _cluster.Coordinator("pay", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "pay", TransactionTimeoutMs = 2000 };
        ManualConnection old = _cluster.As("old", node);
        InitProducerIdResponse begun = old.Send<InitProducerIdResponse>(init, 5).Await();
        old.Send<AddPartitionsToTxnResponse>(
            new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = "pay",
                V3AndBelowProducerId = begun.ProducerId,
                V3AndBelowProducerEpoch = begun.ProducerEpoch,
                V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
            },
            3).Await();
        _cluster.Advance(15_000);
        _cluster.As("new", node).Send<InitProducerIdResponse>(init, 5).Await();

        Assert.EndsWith("longer than transaction.timeout.ms=2000", Assert.Single(_cluster.LinesOf("old")));
        Assert.Contains("fences the earlier one, 'old',", Assert.Single(_cluster.LinesOf("new")));
    }

    private List<ClientReport> Clients() => _cluster.Nodes[1].Watching.Clients.Report(_cluster.Nodes[1].Image.Topics);
}
