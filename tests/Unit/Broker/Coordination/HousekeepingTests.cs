using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

/// <summary>The timers and lists of coordinators, in logs whose batches hold only a few records.</summary>
public sealed class HousekeepingTests
{
    private const int Many = 30;
    private const int TimeoutMs = 2000;
    private const int ExpirationMs = 5000;

    private static readonly string Group = new('g', 100);

    private readonly RecordingLoggers _log = new();
    private readonly ManualCluster _cluster;
    private readonly int _ofIds;
    private readonly int _ofGroups;

    public HousekeepingTests()
    {
        _cluster = new ManualCluster(_log,
        [
            "message.max.bytes=1000", $"transactional.id.expiration.ms={ExpirationMs}", "offsets.retention.minutes=1",
            "transaction.remove.expired.transaction.cleanup.interval.ms=500", "transaction.state.log.min.isr=3",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
            "offsets.retention.check.interval.ms=10000",
        ]).WithOrders(partitions: Many, replicas: 1);
        (_ofIds, _ofGroups) = (_cluster.Coordinator("any", keyType: 1), _cluster.Coordinator(Group));
    }

    [Fact]
    public void Transactions_MoreThanABatchAreDue_AllAbortAndExpire()
    {
        for (int i = 0; i < Many; i++)
        {
            Begin($"{i}".PadLeft(100));
        }

        _cluster.Advance(TimeoutMs + 1000);
        Assert.Equal(Enumerable.Repeat("CompleteAbort", Many), States());

        Begin("younger");
        _cluster.Advance(ExpirationMs);
        Assert.Single(States());
    }

    [Theory]
    [InlineData("group")]
    [InlineData("topic")]
    [InlineData("age")]
    [Trait("Category", "Slow")]
    public void Offsets_MoreThanABatchAreDeleted_AllGo(string cause)
    {
        Commit(Many);
        Assert.Equal(Many, CountOffsets());

        switch (cause)
        {
            case "group":
                _cluster.Call<DeleteGroupsResponse>(new DeleteGroupsRequest { GroupsNames = [Group] }, _ofGroups);
                break;
            case "topic":
                _cluster.Call<DeleteTopicsResponse>(
                    new DeleteTopicsRequest { Topics = [new() { Name = Orders.Name }], TimeoutMs = TimeoutMs });
                break;
        }

        _cluster.Advance(cause == "age" ? 71_000 : 1000);
        Assert.Equal(0, CountOffsets());
    }

    [Fact]
    public void Group_LosesItsOffsetsWhileItWaitsForTheirExpiry_GoesInTheNextRound()
    {
        Commit(1);
        _cluster.Advance(11_000);
        Assert.Single(Now<ListGroupsResponse>(new ListGroupsRequest(), _ofGroups).Groups);

        _cluster.Call<DeleteTopicsResponse>(
            new DeleteTopicsRequest { Topics = [new() { Name = Orders.Name }], TimeoutMs = TimeoutMs });
        _cluster.Advance(11_000);

        Assert.Empty(Now<ListGroupsResponse>(new ListGroupsRequest(), _ofGroups).Groups);
    }

    [Fact]
    public void Timer_WriteFails_WarnsOnce()
    {
        Begin("open");
        _cluster.Fence(FollowerOf(_ofIds));

        _cluster.Advance((3 * TimeoutMs) + (int)ConditionKind.FailoverMs);

        Assert.Contains("NOT_ENOUGH_REPLICAS", Assert.Single(_log.Messages, line => line.Contains("write of 1 ")));
    }

    [Fact]
    public void EndTxn_UnreplicatedAtTheTimeout_IsListedAsOpenAndThenCommits()
    {
        EndTxnRequest commit = Begin("open");
        _cluster.PauseReplication(FollowerOf(_ofIds));
        Pending<EndTxnResponse> end = _cluster.Connect(_ofIds).Send<EndTxnResponse>(commit, 3);
        _cluster.Connect(_ofIds).Send<InitProducerIdResponse>(Init("unreplicated"), 5);

        _cluster.Advance(2 * TimeoutMs);
        Assert.Equal(["Ongoing"], States());
        Assert.Equal("Ongoing", Now<DescribeTransactionsResponse>(
            new DescribeTransactionsRequest { TransactionalIds = ["open"] }, _ofIds)
            .TransactionStates[0].TransactionState);

        _cluster.ResumeReplication(FollowerOf(_ofIds));
        Assert.Equal(ErrorCode.None, end.Await().ErrorCode);
        _cluster.Advance(100);
        Assert.Equal(["CompleteCommit", "Empty"], States());
    }

    [Fact]
    public void ListGroups_DeletionIsUnreplicated_HasTheGroup()
    {
        Commit(1);
        _cluster.PauseReplication(FollowerOf(_ofGroups));
        Pending<DeleteGroupsResponse> deletion =
            _cluster.Connect(_ofGroups).Send<DeleteGroupsResponse>(new DeleteGroupsRequest { GroupsNames = [Group] });

        Assert.Single(Now<ListGroupsResponse>(new ListGroupsRequest(), _ofGroups).Groups);

        _cluster.ResumeReplication(FollowerOf(_ofGroups));
        deletion.Await();
        Assert.Empty(Now<ListGroupsResponse>(new ListGroupsRequest(), _ofGroups).Groups);
    }

    private static int FollowerOf(int leader) => leader == 3 ? 2 : 3;

    private static InitProducerIdRequest Init(string id) =>
        new() { TransactionalId = id, TransactionTimeoutMs = TimeoutMs };

    private T Now<T>(IApiMessage request, int node)
        where T : class, IApiMessage => Assert.IsType<T>(_cluster.Connect(node).Send<T>(request).Response);

    private List<string> States() => Now<ListTransactionsResponse>(new ListTransactionsRequest(), _ofIds)
        .TransactionStates.ConvertAll(one => one.TransactionState);

    /// <summary>Opens a transaction, and returns the request that commits it.</summary>
    private EndTxnRequest Begin(string id)
    {
        var producer = _cluster.Call<InitProducerIdResponse>(Init(id), _ofIds, 5);
        AddPartitionsToTxnRequest add = new()
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowTopics = [new() { Name = Orders.Name, Partitions = [0] }],
        };
        _cluster.Call<AddPartitionsToTxnResponse>(add, _ofIds, 3);
        return new() { TransactionalId = id, ProducerId = producer.ProducerId, Committed = true };
    }

    private void Commit(int partitions)
    {
        for (int i = 0; i < partitions; i++)
        {
            OffsetCommitRequest commit = new() { GroupId = Group };
            commit.Topics.Add(new() { Name = Orders.Name, Partitions = [new() { PartitionIndex = i }] });
            _cluster.Call<OffsetCommitResponse>(commit, _ofGroups, 8);
        }
    }

    private int CountOffsets() =>
        _cluster.Call<OffsetFetchResponse>(new OffsetFetchRequest { GroupId = Group, Topics = null }, _ofGroups, 7)
            .Topics.Sum(topic => topic.Partitions.Count);
}
