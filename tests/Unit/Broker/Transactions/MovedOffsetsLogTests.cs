using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>The group coordinator's log is opened again while an offset commit waits for the transaction's coordinator.
/// </summary>
public sealed class MovedOffsetsLogTests
{
    [Fact]
    public void TxnOffsetCommit_LogIsOpenedAgainDuringTheVerification_CanBeRetried()
    {
        ManualCluster cluster = new ManualCluster().WithOrders();
        (int groups, int transactions) = (cluster.Coordinator("g"), cluster.Coordinator("tx", keyType: 1));
        InitProducerIdRequest init = new() { TransactionalId = "tx", TransactionTimeoutMs = 60_000 };
        InitProducerIdResponse producer = new();
        cluster.AdvanceUntil(() =>
            (producer = cluster.Call<InitProducerIdResponse>(init, transactions, 5)).ProducerId >= 0);
        TxnOffsetCommitRequest commit = new()
        {
            TransactionalId = "tx",
            GroupId = "g",
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Topics = [new() { Name = Orders.Name, Partitions = [new()] }],
        };
        int follower = Enumerable.Range(1, 3).First(id => id != groups && id != transactions);
        cluster.PauseReplication(follower);
        var waiting = cluster.Connect(groups).Send<TxnOffsetCommitResponse>(commit, 5);

        ReplicaManager replicas = cluster.Nodes[groups].Replicas!;
        TopicPartition offsets = new(TopicNames.ConsumerOffsets, 0);
        cluster.Run(() => Assert.True(replicas.DetachAsync(replicas.Get(offsets)!).IsCompletedSuccessfully));
        cluster.Run(() => replicas.Attach(offsets));
        cluster.Advance(100);
        cluster.ResumeReplication(follower);

        Assert.Equal(ErrorCode.NotCoordinator, ErrorOf(waiting.Await()));
        Assert.Equal(ErrorCode.None, ErrorOf(cluster.Call<TxnOffsetCommitResponse>(commit, groups, 5)));
    }

    private static ErrorCode ErrorOf(TxnOffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;
}
