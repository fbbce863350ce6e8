using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>The APIs that show a transaction, here one that is open from offset 1.</summary>
public sealed class OpenTransactionTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();
    private readonly int _coordinator;
    private readonly long _producerId;

    public OpenTransactionTests()
    {
        _coordinator = _cluster.Coordinator("tx", keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        InitProducerIdResponse producer = new();
        _cluster.AdvanceUntil(() =>
            (producer = _cluster.Call<InitProducerIdResponse>(init, _coordinator, 5)).ProducerId >= 0);
        _producerId = producer.ProducerId;
        RecordBatchOptions options = new()
        {
            ProducerId = _producerId,
            ProducerEpoch = producer.ProducerEpoch,
            BaseSequence = 0,
            IsTransactional = true,
        };
        _cluster.Connect().Produce();
        _cluster.Connect().Produce(Orders.Batch(1, options), transactionalId: "tx").Await();
    }

    [Fact]
    public void DescribeProducers_OpenTransaction_HasItsFirstOffset()
    {
        DescribeProducersRequest request = new() { Topics = [new() { Name = Orders.Name, PartitionIndexes = [0] }] };

        var producer = _cluster.Call<DescribeProducersResponse>(request).Topics[0].Partitions[0].ActiveProducers[0];

        Assert.Equal((_producerId, 1), (producer.ProducerId, producer.CurrentTxnStartOffset));
    }

    [Fact]
    public void DescribeTransactions_OpenTransaction_HasItsTopics()
    {
        DescribeTransactionsRequest request = new() { TransactionalIds = ["tx"] };

        var state = _cluster.Call<DescribeTransactionsResponse>(request, _coordinator).TransactionStates[0];

        Assert.Equal((_producerId, Orders.Name), (state.ProducerId, state.Topics.Single().Topic));
    }

    [Theory]
    [InlineData("Ongoing", 1)]
    [InlineData("Empty", 0)]
    public void ListTransactions_StateFilter_SelectsByState(string state, int count)
    {
        ListTransactionsRequest request = new() { StateFilters = [state] };

        Assert.Equal(count, _cluster.Call<ListTransactionsResponse>(request, _coordinator).TransactionStates.Count);
    }

    [Fact]
    public void ListTransactions_PatternThatNeedsManyStatesForALongId_IsRejected()
    {
        string id = new Random(1).GetString("ab", 4000);
        int node = _cluster.Coordinator(id, keyType: 1);
        InitProducerIdRequest init = new() { TransactionalId = id, TransactionTimeoutMs = 60_000 };
        _cluster.AdvanceUntil(() => _cluster.Call<InitProducerIdResponse>(init, node, 5).ProducerId >= 0);

        Assert.Equal(id, List("[ab]+").TransactionStates.Single().TransactionalId);
        Assert.Equal(ErrorCode.InvalidRegularExpression, List("(.*a.{20}){40}x").ErrorCode);

        ListTransactionsResponse List(string pattern) => _cluster.Call<ListTransactionsResponse>(
            new ListTransactionsRequest { TransactionalIdPattern = pattern }, node);
    }

    [Fact]
    public void Fetch_ReadCommitted_StopsAtTheLastStableOffset()
    {
        FetchRequest request = Orders.From(0);
        request.IsolationLevel = 1;

        var result = _cluster.Connect().Fetch(request).Result();

        Assert.Equal([0], result.Offsets());
        Assert.Equal((1, 2), (result.LastStableOffset, result.HighWatermark));
    }

    [Theory]
    [InlineData(10, ErrorCode.None)]
    [InlineData(100, ErrorCode.InvalidRegularExpression)]
    public void ListTransactions_PatternWithManyDifferentCharacters_IsRejected(int count, ErrorCode expected)
    {
        ListTransactionsRequest request =
            new() { TransactionalIdPattern = string.Concat(Enumerable.Range(0x4E00, count).Select(c => (char)c)) };

        Assert.Equal(expected, _cluster.Call<ListTransactionsResponse>(request, _coordinator).ErrorCode);
    }
}
