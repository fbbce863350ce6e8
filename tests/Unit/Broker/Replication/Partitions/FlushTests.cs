using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Partitions;

/// <summary>The flushes of a replica.</summary>
public sealed class FlushTests
{
    private readonly LoneBroker _broker = new();

    public FlushTests() => _broker.LogOptions = _broker.LogOptions with { FlushMessages = 1 };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Logs_WaitTogether_ShareOneFlushAndFlushAloneIfItFails(bool succeeds)
    {
        List<int> shared = [];
        _broker.Disk.OnSharedFlush = files =>
        {
            shared.Add(files);
            return succeeds;
        };
        Array.ForEach([0, 1, 2, 3], partition => _broker.LeadAlone(records: 1, partition));
        List<TaskCompletionSource> own = _broker.HoldFlushes();
        _broker.PausePool();
        PartitionAppend[] writes = Array.ConvertAll([0, 1, 2, 3], partition => _broker.Produce(partition: partition));

        // The first has found the disk idle, and flushes alone.
        _broker.ResumePool();

        Assert.Equal([3], shared);
        Assert.Equal(succeeds ? 1 : 4, own.Count);
        Assert.Equal([false, succeeds, succeeds, succeeds], writes.Select(static write => write.Operation.IsDone));
        own.ForEach(static flush => flush.SetResult());
        Assert.All(writes, static write => Assert.Equal(ErrorCode.None, LoneBroker.Result(write)));
    }

    [Fact]
    public void Request_WritesToSeveralLogs_SharesOneFlushAndWakesAReaderOnce()
    {
        List<int> shared = [];
        Array.ForEach([0, 1, 2], partition => _broker.LeadAlone(records: 1, partition));
        _broker.Disk.OnSharedFlush = files =>
        {
            shared.Add(files);
            return true;
        };
        FetchOperation fetch = _broker.Fetch(Orders.From(1, 1, 1));
        ProduceOperation request = new(Orders.AcksAll);
        Array.ForEach([0, 1, 2], index => request.Add(_broker[index], new LeaderAppend(Orders.Batch()), index));

        request.Start();
        request.Run();

        Assert.Equal([3], shared);
        Assert.Equal(3, fetch.Results().Count(static result => result.Records?.Length > 0));
    }

    [Fact]
    public void Slots_OneTopicHasManyLogsWaiting_AnotherTopicIsNextButOne()
    {
        FlushSlots slots = new(_broker.Time, offload: null, static error => throw error);
        List<string> started = [];
        for (int i = 0; i < FlushSlots.Count + 100; i++)
        {
            slots.Add("/a", new Waiter("wide", started), share: null, copied: 0);
        }

        slots.Start();
        slots.Add("/a", new Waiter("quiet", started), share: null, copied: 0);
        slots.Release("/a", new Waiter("wide", started), _broker.Time.NowMs);
        slots.Release("/a", new Waiter("wide", started), _broker.Time.NowMs);

        Assert.Equal(["wide", "quiet"], started.Skip(FlushSlots.Count));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void FlushMs_WithoutAnyOtherSetting_FlushesOnLeaderAndFollower(int leader)
    {
        _broker.LogOptions = _broker.LogOptions with { FlushMessages = long.MaxValue, FlushMs = 300 };
        _broker.Assign(leader);
        for (int offset = 0; offset < 2; offset++)
        {
            if (leader == 1)
            {
                _broker.Produce();
            }
            else
            {
                _broker.Respond(Fetches.Records([offset], highWatermark: 100));
            }

            _broker.Time.Advance(299);
            Assert.Equal(offset, _broker.Log.RecoveryPoint);
            _broker.Time.Advance(1);
            Assert.Equal(offset + 1, _broker.Log.RecoveryPoint);
        }
    }

    [Fact]
    public void FlushMs_IsLowered_AppliesToTheRecordsThatWait()
    {
        _broker.LogOptions = _broker.LogOptions with { FlushMessages = long.MaxValue, FlushMs = 4000 };
        _broker.LeadAlone(records: 1);

        _broker.LogOptions = _broker.LogOptions with { FlushMs = 100 };
        _broker.Configure(ConfigResourceType.Topic, Orders.Name, "flush.ms", "100");
        _broker.Time.Advance(100);

        Assert.Equal(1, _broker.Log.RecoveryPoint);
    }

    [Fact]
    public void Flush_IsAskedForWhileOneRuns_CallsBackAtItsEnd()
    {
        List<TaskCompletionSource> flushes = _broker.LeadAlone().HoldFlushes();
        List<bool> results = [];
        _broker.Produce();

        _broker.Partition.Flush(results.Add);
        Assert.Empty(results);
        flushes.Single().SetResult();

        Assert.Equal([true], results);
    }

    [Theory]
    [InlineData(new[] { 1, 2 }, true)]
    [InlineData(new[] { 2 }, false)]
    public void Replica_IsMarkedAsFlushed_OnlyIfItIsInSync(int[] isr, bool isMarked) =>
        Assert.Equal(isMarked, _broker.Assign(leader: 2, isr).Log.FlushMarker.IsSet);

    private sealed class Waiter(string topic, List<string> started) : IFlushWaiter
    {
        public string Topic => topic;

        public void OnSlot() => started.Add(topic);

        public void OnDiskCall() => throw new NotSupportedException();

        public void OnShared(FlushShare share, WakeScope wakes) => throw new NotSupportedException();
    }
}
