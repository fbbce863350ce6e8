using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tests.Unit.Broker.Transactions;

/// <summary>The group coordinator's log moves to another disk while an offset commit waits for the transaction's
/// coordinator.</summary>
public sealed class MovedOffsetsLogTests
{
    [Fact]
    public void TxnOffsetCommit_LogMovesDuringTheVerification_CanBeRetried()
    {
        ManualCluster cluster = new ManualCluster("log.flush.interval.messages=1", "log.dirs=/a,/b").WithOrders();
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
        TaskCompletionSource flush = new();
        cluster.Disks[transactions].OnFlush = path =>
            path.Contains(TopicNames.TransactionState, StringComparison.Ordinal) ? flush.Task : Task.CompletedTask;
        var waiting = cluster.Connect(groups).Send<TxnOffsetCommitResponse>(commit, 5);
        Assert.Null(waiting.Response);

        string source = DirectoryOfOffsets(cluster, groups)!;
        AlterReplicaLogDirsRequest move = new() { Dirs = [new() { Path = source == "/a" ? "/b" : "/a" }] };
        move.Dirs[0].Topics.Add(new() { Name = TopicNames.ConsumerOffsets, Partitions = [0] });
        cluster.Call<AlterReplicaLogDirsResponse>(move, groups);
        cluster.AdvanceUntil(() => DirectoryOfOffsets(cluster, groups) == move.Dirs[0].Path);
        cluster.Advance(100);
        cluster.Run(flush.SetResult);

        Assert.Equal(ErrorCode.NotCoordinator, ErrorOf(waiting.Await()));
        Assert.Equal(ErrorCode.None, ErrorOf(cluster.Call<TxnOffsetCommitResponse>(commit, groups, 5)));
    }

    private static string? DirectoryOfOffsets(ManualCluster cluster, int node) =>
        cluster.Nodes[node].Replicas!.Get(new TopicPartition(TopicNames.ConsumerOffsets, 0))?.LogDirectory;

    private static ErrorCode ErrorOf(TxnOffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;
}
