using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>Removal of records from the end of a log (KIP-101, KIP-595) and from its start.</summary>
public sealed class TruncationTests
{
    private ManualCluster _cluster = new ManualCluster().WithOrders();

    [Fact]
    public void FormerLeader_HasUnreplicatedRecords_ReplacesThemWithTheNewLeaders()
    {
        ChangeLeaderAfterTwoUnreplicatedRecords();
        Assert.Equal(1, _cluster.Log(1).LogEndOffset);

        _cluster.Connect(2).Produce();
        Assert.Equal((2, 1), (_cluster.Log(1).LogEndOffset, _cluster.Log(1).LatestEpoch));
    }

    [Fact]
    public void Truncation_WaitsForTheDisk_LeavesTheSocketThread()
    {
        List<(long Before, long After)> offloaded = [];
        _cluster = new ManualCluster(NullLoggerFactory.Instance, [], offload: work =>
        {
            long before = _cluster.Log(1).LogEndOffset;
            work();
            offloaded.Add((before, _cluster.Log(1).LogEndOffset));
        }).WithOrders();

        ChangeLeaderAfterTwoUnreplicatedRecords();
        Assert.Equal([(3, 1)], offloaded.Where(ends => ends.Before != ends.After).Distinct());
    }

    [Fact]
    public void Follower_HasDiverged_GetsTheEndOfItsEpochAndThenTheHighWatermarkAgain()
    {
        ChangeLeaderAfterTwoUnreplicatedRecords();
        FetchRequest request = Orders.From(3);
        (request.ReplicaId, request.SessionEpoch, request.MaxWaitMs) = (1, 0, 0);
        request.Topics[0].Partitions[0].LastFetchedEpoch = 0;
        var diverged = _cluster.Connect(2).Fetch(request);
        Assert.Equal((0, 1), (diverged.Result().DivergingEpoch.Epoch, diverged.Result().DivergingEpoch.EndOffset));

        // A follower ignores the high watermark of a response that makes it truncate.
        (request.SessionId, request.SessionEpoch) = (diverged.Response!.SessionId, 1);
        request.Topics[0].Partitions[0].FetchOffset = 1;
        Assert.Equal(1, _cluster.Connect(2).Fetch(request).Result().HighWatermark);
    }

    [Theory]
    [InlineData(1, ErrorCode.None, 1)]
    [InlineData(-1, ErrorCode.None, 2)]
    [InlineData(3, ErrorCode.OffsetOutOfRange, 0)]
    public void DeleteRecords_UpToTheHighWatermark_MovesTheLogStartOfAllReplicas(
        long offset, ErrorCode expected, long logStart)
    {
        _cluster.Connect().Produce();
        _cluster.Connect().Produce();

        var response = _cluster.Call<DeleteRecordsResponse>(new DeleteRecordsRequest
        {
            TimeoutMs = Orders.TimeoutMs,
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Offset = offset }] }],
        });

        Assert.Equal(expected, response.Topics[0].Partitions[0].ErrorCode);
        Assert.All([1, 2, 3], broker => Assert.Equal(logStart, _cluster.Log(broker).LogStartOffset));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(7)]
    public void FormerLeader_NewLeadersLogStartsInsideABatch_CatchesUp(long logStart)
    {
        using RecordBatchBuilder batch = new();
        for (int i = 0; i < 10; i++)
        {
            batch.Append(0, null, new byte[1]);
        }

        _cluster.PauseReplication(1, isMetadata: true);
        ChangeLeaderAfterTwoUnreplicatedRecords(waitsFor: 2);
        _cluster.Connect(2).Produce(batch.Build().ToArray());
        _cluster.Call<DeleteRecordsResponse>(
            new DeleteRecordsRequest
            {
                Topics = [new() { Name = Orders.Name, Partitions = [new() { Offset = logStart }] }],
            },
            node: 2);

        _cluster.ResumeReplication(1, isMetadata: true);
        _cluster.AdvanceUntil(() => _cluster.Log(1).HighWatermark == 11);

        Assert.Equal(logStart, _cluster.Log(1).LogStartOffset);
    }

    private void ChangeLeaderAfterTwoUnreplicatedRecords(int waitsFor = 1)
    {
        _cluster.Connect().Produce();
        _cluster.PauseReplication(2);
        _cluster.PauseReplication(3);
        _cluster.Connect().Produce(acks: 1);
        _cluster.Connect().Produce(acks: 1);
        Assert.Equal(3, _cluster.Log(1).LogEndOffset);
        _cluster.Run(() => _cluster.Nodes[1].SetOperatorFence(true));
        _cluster.AdvanceUntil(() => _cluster.Nodes[waitsFor].Image.Cluster.Broker(1)!.IsFenced);
        _cluster.ResumeReplication(2);
        _cluster.ResumeReplication(3);
        _cluster.Advance(1000);
    }
}
