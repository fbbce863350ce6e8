using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Transport;
using static KRaftSharp.Tests.Unit.Broker.Replication.Fetches;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Fetching;

/// <summary>The flushes between a follower's fetches, each of which acknowledges the records before its offsets.
/// </summary>
public sealed class FollowerFlushTests
{
    private readonly LoneBroker _broker = new();

    public FollowerFlushTests() => _broker.LogOptions = _broker.LogOptions with { FlushMessages = 1 };

    [Fact]
    public void Fetch_OneFlushIsLate_AcknowledgesTheOthersAndThatOneLater()
    {
        _broker.Assign(leader: 2).Assign(leader: 2, partition: 1).Respond();
        List<TaskCompletionSource> flushes = _broker.HoldFlushes();
        _broker.Respond(Records([0]), Records([0], partition: 1));
        flushes[0].SetResult();
        Assert.Empty(_broker.Peers.Open<FetchRequest>());

        _broker.Time.Advance(20);
        Assert.Equal([(0, 1)], Acknowledged());
        Assert.Equal(20, _broker.SentFetch().Request.MaxWaitMs);
        Assert.Equal([1], _broker.SentFetch().Request.ForgottenTopicsData.Single().Partitions);

        flushes[1].SetResult();
        _broker.Respond();
        Assert.Equal([(1, 1)], Acknowledged());
        Assert.Equal(500, _broker.SentFetch().Request.MaxWaitMs);
    }

    // Nothing that a test can replace runs between two looks at a log, so this needs a real second thread.
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Fetch_AnotherThreadEndsTheNeedForAFlushAtAnyMoment_IsAlwaysSent()
    {
        LogState log = _broker.Assign(leader: 2).Log.State;
        LogOptions[] options = [log.Options, log.Options with { FlushMessages = int.MaxValue }];
        using CancellationTokenSource end = new();
        Task other = Task.Factory.StartNew(
            () =>
            {
                for (int i = 0; !end.IsCancellationRequested; i ^= 1)
                {
                    log.Options = options[i];
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        try
        {
            for (int offset = 0; offset < 3000; offset++)
            {
                _broker.Respond(Records([offset]));
                Assert.Equal([(0, offset + 1)], Acknowledged());
            }
        }
        finally
        {
            await end.CancelAsync();
            await other;
        }
    }

    [Fact]
    public void Fetch_FormerFetcherAppendsAtAnyMoment_NamesOnlyFlushedRecords()
    {
        int appends = 0;
        for (int moment = 0; moment < 30; moment++)
        {
            WatchedTime? time = null;
            LoneBroker broker = new(services => services with { Time = time = new(services.Time) });
            broker.LogOptions = _broker.LogOptions;
            broker.Assign(leader: 2).Respond(Records([0]));
            int reads = 0;
            time!.OnRead = () =>
            {
                if (reads++ == moment)
                {
                    long end = broker.Log.LogEndOffset;
                    appends += broker.Log.AppendAsFollower(Records([end]).Records!.Value, 0).IsSuccess ? 1 : 0;
                }
            };

            broker.Respond(Records([1]));

            Assert.InRange(broker.SentFetch().Listed().Single().FetchOffset, 0, broker.Log.RecoveryPoint);
        }

        Assert.InRange(appends, 1, 29);
    }

    [Fact]
    public void Replica_CatchesUp_FlushesOnlyWhenItReachesTheHighWatermark()
    {
        _broker.Assign(leader: 2, isr: [2]).Respond(Records([0], highWatermark: 2));
        Assert.Equal((1, 0), (Acknowledged().Single().Offset, _broker.Log.RecoveryPoint));

        _broker.Respond(Records([1], highWatermark: 2));
        Assert.Equal(2, _broker.Log.RecoveryPoint);
    }

    [Fact]
    public void Replica_CopiesMuch_FlushesFromTimeToTime()
    {
        _broker.Assign(leader: 2, isr: [2]);
        List<long> points = [];
        for (int offset = 0; offset < 4; offset++)
        {
            _broker.Respond(Records([offset], highWatermark: 100, valueBytes: UnflushedCopies.MaxBytes / 2));
            points.Add(_broker.Log.RecoveryPoint);
        }

        Assert.Equal([0, 2, 2, 4], points);
    }

    [Fact]
    public void Replicas_CopyMuchOnlyTogether_AllFlush()
    {
        const int Half = UnflushedCopies.MaxBytes / 2;
        _broker.Assign(leader: 2, isr: [2]).Assign(leader: 2, isr: [2], partition: 1).Respond();
        _broker.Respond(Records([0], highWatermark: 100, valueBytes: Half));
        List<TaskCompletionSource> flushes = _broker.HoldFlushes();

        _broker.Respond(Records([0], highWatermark: 100, valueBytes: Half, partition: 1));

        Assert.Empty(_broker.Peers.Open<FetchRequest>());
        flushes[0].SetResult();
        flushes[1].SetResult();
        Assert.Equal((1, 1), (_broker[0].Log.RecoveryPoint, _broker[1].Log.RecoveryPoint));
        Assert.Single(_broker.Peers.Open<FetchRequest>());
    }

    [Theory]
    [InlineData(false, 5000, 5000, 1)]
    [InlineData(false, 3000, 3000, 2)]
    [InlineData(false, 9000, 100, 2)]
    [InlineData(true, 5000, 5000, 2)]
    public void Flushes_OfTwoFollowers_RunSideBySideUnlessTheyAreLargeCopies(
        bool isInSync, int firstKb, int secondKb, int atOnce)
    {
        int[] isr = isInSync ? [1, 2] : [2];
        _broker.Assign(leader: 2, isr).Assign(leader: 2, isr, partition: 1).Respond();
        List<TaskCompletionSource> flushes = _broker.HoldFlushes();

        _broker.Respond(
            Records([0], highWatermark: 1, valueBytes: firstKb * 1000),
            Records([0], highWatermark: 1, valueBytes: secondKb * 1000, partition: 1));

        Assert.Equal(atOnce, flushes.Count);
        Assert.Equal(0, _broker.Partition.Fitness.CopiedBytes);
        flushes[0].SetResult();
        Assert.Equal(2, flushes.Count);
    }

    [Theory]
    [InlineData(false, 1, 0)]
    [InlineData(false, int.MaxValue, 2)]
    [InlineData(true, 1, 2)]
    public void Rolls_OfAFollower_FlushAtOnceUnlessACopyWillFlushInItsTurn(bool isInSync, int flushMessages, int point)
    {
        _broker.LogOptions = _broker.LogOptions with { SegmentBytes = 1500, FlushMessages = flushMessages };
        _broker.Assign(leader: 2, isr: isInSync ? [1, 2] : [2]);

        _broker.Respond(Records([0, 1, 2], highWatermark: 4, valueBytes: 1000));

        Assert.Equal((point, point > 0), (_broker.Log.RecoveryPoint, _broker.Log.Flusher.IsIdle));
        _broker.Respond(Records([3], highWatermark: 4, valueBytes: 1000));
        Assert.True(_broker.Log.Flusher.IsIdle);
        Assert.All([1, 2, 3], offset => Assert.True(
            _broker.Disk.Memory.FileExists($"{_broker.Log.Directory}/{offset:D20}.snapshot")));
    }

    [Fact]
    public void Roll_OfACopyAtItsRecoveryPoint_SavesTheEpochsWithItsSnapshot()
    {
        _broker.LogOptions = _broker.LogOptions with { SegmentBytes = 2500 };
        PartitionLog log = _broker.Assign(leader: 2, isr: [2]).Log;
        for (int offset = 0; offset < 3; offset++)
        {
            byte[] batch = Records([offset], valueBytes: 1000).Records!.Value.ToArray();
            RecordBatchMutator.SetPartitionLeaderEpoch(batch, offset);
            Assert.True(log.AppendAsFollower(batch, holdsRolls: true).IsSuccess);
            Assert.True(log.FlushRecordsAsync().AsTask().IsCompletedSuccessfully);
        }

        Assert.False(log.State.Epochs.HasChanges);
    }

    [Fact]
    public void Replica_HasCaughtUp_MovesToTheFetcherOfTheIsrOnlyAfterItsFlush()
    {
        _broker.Assign(leader: 2, isr: [2]).Assign(leader: 2, partition: 1);
        List<SentRequest<FetchRequest>> sent = _broker.Peers.Open<FetchRequest>();
        List<TaskCompletionSource> flushes = _broker.HoldFlushes();

        sent[0].Respond(_broker.ResponseOf(Records([0], highWatermark: 1)));
        sent[1].Respond(_broker.ResponseOf(Records([0], partition: 1)));
        flushes[1].SetResult();

        Assert.Equal([(1, 1)], Acknowledged());
        Assert.Equal(500, _broker.SentFetch().Request.MaxWaitMs);
    }

    [Fact]
    public void Replica_GetsANewLeaderDuringItsLastFlush_CatchesUpWithThatOneFirst()
    {
        int[] replicas = [1, 2, 3];
        List<TaskCompletionSource> flushes = _broker.Assign(leader: 2, isr: [2, 3], replicas: replicas).HoldFlushes();
        _broker.Respond(Records([0], highWatermark: 1));
        _broker.Assign(leader: 3, isr: [2, 3], replicas: replicas);
        flushes[0].SetResult();
        IRpcChannel backlog = _broker.SentFetch().Channel;

        _broker.Respond(Records([], highWatermark: 1));

        Assert.NotSame(backlog, _broker.SentFetch().Channel);
    }

    [Fact]
    public void Copies_StepWithoutUnflushedBytes_IsNotKept()
    {
        UnflushedCopies copies = new();
        FetchedPartition copied = new(null!, 0);

        copies.Add(new FetchedPartition(null!, 0), 0);
        copies.Add(copied, UnflushedCopies.MaxBytes);

        Assert.Equal([copied], copies.TakeIfFull());
    }

    [Fact]
    public void Fetch_FullResponseTookLongToFlush_AsksForMore()
    {
        List<TaskCompletionSource> flushes = _broker.Assign(leader: 2).HoldFlushes();
        _broker.Respond(Records([0], valueBytes: FetchWindow.MinBytes));

        _broker.Time.Advance(50);
        flushes.Single().SetResult();

        Assert.Equal(2 * FetchWindow.MinBytes, _broker.SentFetch().Listed().Single().PartitionMaxBytes);
    }

    private IEnumerable<(int Partition, long Offset)> Acknowledged() =>
        _broker.SentFetch().Listed().Select(static one => (one.Partition, one.FetchOffset));

    private sealed class WatchedTime(TimeProvider inner) : TimeProvider
    {
        public Action? OnRead { get; set; }

        public override long TimestampFrequency => inner.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

        public override long GetTimestamp()
        {
            OnRead?.Invoke();
            return inner.GetTimestamp();
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            inner.CreateTimer(callback, state, dueTime, period);
    }
}
