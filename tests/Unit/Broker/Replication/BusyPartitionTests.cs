using KRaftSharp.Broker.Replication.Partitions;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

public sealed class BusyPartitionTests
{
    [Fact]
    public void Follower_ItsFetchWaitsBehindTheLagCheck_StaysInTheIsr()
    {
        ManualCluster cluster = new ManualCluster("replica.lag.time.max.ms=2000").WithOrders();
        Partition partition = Assert.Single(cluster.Nodes[1].Replicas!.Partitions);
        cluster.Connect().Produce().Await();
        cluster.PauseReplication(2);
        cluster.Connect().Produce(acks: 0);

        // The callback of this rejected append keeps the partition's strand busy.
        cluster.Run(() => partition.Append(default, leaderEpoch: 99, _ =>
        {
            cluster.Advance(1000);
            cluster.ResumeReplication(2);
            cluster.Advance(2000);
        }));
        cluster.Advance(500);

        Assert.Equal(0, cluster.Nodes[1].Image.Topics.Partition(partition.TopicPartition.Topic, 0)!.PartitionEpoch);
    }
}
