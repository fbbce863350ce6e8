using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Sessions;

/// <summary>Follower sessions that are large enough to leave idle partitions out of most fetches.</summary>
public sealed class LargeSessionTests
{
    private const int Partitions = 60;

    private readonly ManualCluster _cluster =
        new ManualCluster("replica.lag.time.max.ms=2000").WithOrders(partitions: Partitions);

    [Fact]
    public void IdlePartitions_GetRecordsBetweenTwoScans_ReplicateAtOnce()
    {
        for (int i = 0; i < Partitions; i++)
        {
            Assert.Equal(ErrorCode.None, _cluster.Connect().Produce(partition: i).Result().ErrorCode);
            Assert.True(i == 0 || _cluster.Log(2, i - 1).HighWatermark + _cluster.Log(3, i - 1).HighWatermark == 2);
        }
    }

    [Fact]
    public void IdlePartition_GetsARecordAfterTheLagTime_KeepsItsIsr()
    {
        _cluster.Advance(5000);
        _cluster.PauseReplication(2);
        Pending<ProduceResponse> produce = _cluster.Connect().Produce(partition: 7);
        _cluster.Advance(1100);

        Assert.Null(produce.Response);
    }
}
