using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Partitions;

/// <summary>A write on its way from the queue of its partition to the acknowledgement.</summary>
public sealed class AppendTests
{
    private readonly LoneBroker _broker = new();

    [Fact]
    public void Write_TimesOutBeforeItLeavesTheQueue_IsNotWritten()
    {
        ProduceOperation operation = new(requiredAcks: 1);
        PartitionAppend write = operation.Add(_broker.LeadAlone().Partition, new LeaderAppend(Orders.Batch()), 0);
        operation.Start();

        operation.Expire();
        operation.Run();

        Assert.Equal((ErrorCode.RequestTimedOut, 0), (LoneBroker.Result(write), _broker.Log.LogEndOffset));
    }

    [Fact]
    public void Request_TimesOutInOneOfItsPartitions_KeepsTheSuccessOfTheOther()
    {
        _broker.LeadAlone().Assign(leader: 1, partition: 1);
        ProduceOperation operation = new(Orders.AcksAll);
        PartitionAppend committed = operation.Add(_broker[0], new LeaderAppend(Orders.Batch()), 0);
        PartitionAppend waiting = operation.Add(_broker[1], new LeaderAppend(Orders.Batch()), 1);
        operation.Start();
        _broker.Replicas.Run(operation, Orders.TimeoutMs);

        _broker.Time.Advance(Orders.TimeoutMs);

        Assert.Equal(ErrorCode.None, LoneBroker.Result(committed));
        Assert.Equal(ErrorCode.RequestTimedOut, LoneBroker.Result(waiting));
    }

    [Fact]
    public void Write_ToAFollowerWhoseDiskHangs_IsRejectedWithoutWaitingForIt()
    {
        _broker.Assign(leader: 2).Partition.Fitness.IsHanging = true;

        _broker.WhileBusy(() => Assert.Equal(ErrorCode.NotLeaderOrFollower, LoneBroker.Result(_broker.Produce())));
    }

    [Fact]
    public void AcksOne_LeaderHasOfferedToStepDown_IsNotAcknowledged()
    {
        _broker.Assign(leader: 1, isr: [1]).Partition.Fitness.ResignedEpoch = 0;

        Assert.Equal(ErrorCode.NotLeaderOrFollower, LoneBroker.Result(_broker.Produce(acks: 1)));
    }

    [Fact]
    public void Writes_HundredsWaitAndAreCommittedInParts_AreAcknowledgedUpToTheHighWatermark()
    {
        _broker.Assign(leader: 1);
        PartitionAppend[] writes = [.. Enumerable.Range(0, 500).Select(_ => _broker.Produce())];

        foreach (int offset in new[] { 100, 300, 301, 500 })
        {
            _broker.FetchAs(2, offset);
            Assert.Equal(writes[..offset], writes.Where(static write => LoneBroker.Result(write) == ErrorCode.None));
        }
    }

    [Theory]
    [InlineData(1, 0, ErrorCode.None)]
    [InlineData(1, 5, ErrorCode.NotLeaderOrFollower)]
    [InlineData(2, 0, ErrorCode.NotLeaderOrFollower)]
    public void CoordinatorWrite_IsWrittenOnlyByTheLeaderOfItsEpoch(int leader, int epoch, ErrorCode expected)
    {
        List<LogAppendResult> results = [];

        _broker.Assign(leader).Partition.Append(new LeaderAppend(Orders.Batch()), epoch, results.Add);

        Assert.Equal(expected, results.Single().Error);
        Assert.Equal(expected == ErrorCode.None ? 1 : 0, _broker.Log.LogEndOffset);
    }

    [Fact]
    public void Traffic_CountsWritesAndReadsByTheirKindAndResult()
    {
        int bytes = Orders.Batch().Length;
        _broker.Assign(leader: 1).Produce();
        _broker.Produce(batch: new byte[bytes]);
        _broker.FetchAs(2, 0);
        _broker.FetchAs(2, 1);
        _broker.FetchAs(2, 9);
        _broker.Fetch(Orders.From(0));
        _broker.Fetch(Orders.From(9));

        TopicTraffic traffic = _broker.Partition.Traffic;
        Assert.Equal((2, 1, bytes), (traffic.Produces, traffic.FailedProduces, traffic.BytesIn));
        Assert.Equal((2, 1, bytes), (traffic.Fetches, traffic.FailedFetches, traffic.BytesOut));
        Assert.Equal(bytes, traffic.ReplicationBytesOut);
    }
}
