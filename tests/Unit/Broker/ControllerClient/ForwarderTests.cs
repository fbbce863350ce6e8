using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.ControllerClient;

/// <summary>A client sees its own change at the broker that forwarded it.</summary>
public sealed class ForwarderTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();

    public ForwarderTests() => _cluster.PauseReplication(1, isMetadata: true);

    [Fact]
    public void Change_BrokerLags_RespondsWhenTheBrokerHasIt()
    {
        var growth = _cluster.Connect().Send<CreatePartitionsResponse>(GrowTo(5));
        _cluster.Advance(900);
        Assert.Equal((5, 1), (PartitionsAt(0), PartitionsAt(1)));
        Assert.Null(growth.Response);

        _cluster.ResumeReplication(1, isMetadata: true);

        Assert.NotNull(growth.Response);
        Assert.Equal(5, PartitionsAt(1));
    }

    [Fact]
    public void Change_BrokerLagsForLong_RespondsAfterASecond()
    {
        var growth = _cluster.Connect().Send<CreatePartitionsResponse>(GrowTo(5));

        _cluster.Advance(1000);

        Assert.Equal(ErrorCode.None, growth.Response?.Results.Single().ErrorCode);
        Assert.Equal(1, PartitionsAt(1));
    }

    [Fact]
    public void Changes_BrokerLagsForLong_OnlyTheFirstWaitsUntilItHasCaughtUp()
    {
        _cluster.Call<CreatePartitionsResponse>(GrowTo(5));
        Assert.NotNull(_cluster.Connect().Send<CreatePartitionsResponse>(GrowTo(6)).Response);

        _cluster.ResumeReplication(1, isMetadata: true);
        _cluster.AdvanceUntil(() => PartitionsAt(1) == 6);
        _cluster.PauseReplication(1, isMetadata: true);

        Assert.Null(_cluster.Connect().Send<CreatePartitionsResponse>(GrowTo(7)).Response);
    }

    [Fact]
    public void Read_BrokerLags_RespondsAtOnce()
    {
        _cluster.Call<CreatePartitionsResponse>(GrowTo(5), node: 2);

        var list = _cluster.Connect().Send<ListPartitionReassignmentsResponse>(new ListPartitionReassignmentsRequest());

        Assert.NotNull(list.Response);
    }

    private static CreatePartitionsRequest GrowTo(int count) =>
        new() { TimeoutMs = 30_000, Topics = [new() { Name = Orders.Name, Count = count, Assignments = null }] };

    private int PartitionsAt(int node) =>
        _cluster.Nodes[node].Image.Topics.TryGet(Orders.Name, out var topic) ? topic.Partitions.Count : 0;
}
