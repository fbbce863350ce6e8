using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Broker.Replication.Stalls;

/// <summary>Three brokers, of which some flush slowly. Broker 1 leads.</summary>
public sealed class SlowDiskTests : IDisposable
{
    private const int SlowMs = 400;
    private const int NoticedMs = 22_000;

    private readonly RecordingLoggers _log = new();
    private readonly List<string> _flushed = [];
    private ManualCluster _cluster;

    public SlowDiskTests() => _cluster = new ManualCluster(_log, []);

    private PartitionRegistration Orders0 => _cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!;

    private int TimedFlushes => _flushed.Count(path => path.EndsWith(".flush-time", StringComparison.Ordinal));

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(3, SlowMs)]
    [InlineData(3, 1500)]
    [InlineData(1, SlowMs)]
    public void Replica_FlushesSlowly_LeavesOnceAndKeepsCopyingUntilItsDiskIsFast(int slow, int flushMs)
    {
        Start().SlowDown(slow, flushMs);
        Write(forMs: NoticedMs + 10_000);
        int epoch = Orders0.PartitionEpoch;

        Assert.InRange(Write(forMs: 30_000), 0, 50);
        Assert.Equal(epoch, Orders0.PartitionEpoch);
        Assert.DoesNotContain(slow, Orders0.Isr);
        Assert.InRange(_cluster.Log(Orders0.Leader).LogEndOffset - _cluster.Log(slow).LogEndOffset, 0, 10);
        Assert.Contains($"takes {flushMs} ms", Assert.Single(Findings(slow)).Cause);

        _cluster.Disks[slow].OnFlush = null;
        Write(forMs: 25_000);
        Assert.DoesNotContain(slow, Orders0.Isr);
        Write(forMs: 15_000);
        Assert.Equal([1, 2, 3], Orders0.Isr.Order());
        Assert.Empty(Findings(slow));
    }

    [Fact]
    public void Follower_HasLeftAndAnotherBrokerStops_ReturnsAndStays()
    {
        Start("min.insync.replicas=1").SlowDown(3, SlowMs);
        Write(forMs: NoticedMs);
        Assert.Equal([1, 2], Orders0.Isr.Order());

        _cluster.Fence(2);
        Write(forMs: 3000);
        int epoch = Orders0.PartitionEpoch;
        Write(forMs: 10_000);

        Assert.Equal([1, 3], Orders0.Isr.Order());
        Assert.Equal(epoch, Orders0.PartitionEpoch);
    }

    [Theory]
    [InlineData("min.insync.replicas=3", 3, "")]
    [InlineData("min.insync.replicas=1", 2, "")]
    [InlineData("min.insync.replicas=2", 3, "kraftsharp.disk.stall.timeout.ms=0")]
    public void Leader_IsSlowButMustStay_IsOnlyReported(string topic, int replicas, string node)
    {
        _cluster = new ManualCluster(_log, node == "" ? [] : [node]);
        Start(topic, replicas).SlowDown(1, SlowMs);

        Write(forMs: NoticedMs);

        Assert.Equal((1, replicas), (Orders0.Leader, Orders0.Isr.Length));
        Assert.Single(Findings(1));
    }

    [Fact]
    public void Follower_IsSlowAndTheTopicDoesNotFlush_StaysInItsIsr()
    {
        Start().SlowDown(3, SlowMs);
        Write(forMs: 5000);
        _cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Topic,
                    ResourceName = Orders.Name,
                    Configs = [new() { Name = "flush.messages", Value = $"{long.MaxValue}" }],
                },
            ],
        });

        Write(forMs: NoticedMs);

        AssertUntouched();
    }

    [Theory]
    [InlineData(SlowMs)]
    [InlineData((SlowMs / 5) + 10)]
    public void Disks_AreAllSlowOrLessThanFiveTimesApart_ChangeNothing(int othersMs)
    {
        Start().SlowDown(3, SlowMs).SlowDown(1, othersMs).SlowDown(2, othersMs);

        Write(forMs: 2 * NoticedMs);

        AssertUntouched();
    }

    [Fact]
    public void Disks_AreAllSlowWithFastMoments_ChangeNothing()
    {
        Start();
        foreach (int broker in new[] { 1, 2, 3 })
        {
            int count = broker;
            _cluster.Disks[broker].OnFlush = path =>
                path.EndsWith(".flush-time", StringComparison.Ordinal) && ++count % 5 == 0
                    ? Task.CompletedTask
                    : _cluster.Time.DelayAsync(SlowMs);
        }

        Write(forMs: 3 * NoticedMs);

        AssertUntouched();
    }

    [Fact]
    public void Disk_IsSlowForTenSeconds_ChangesNothingAndIsThenNoLongerTimed()
    {
        Start().SlowDown(3, SlowMs);
        Write(forMs: 10_000);
        SlowDown(3, 0);
        Write(forMs: NoticedMs);
        int timed = TimedFlushes;

        Write(forMs: NoticedMs);

        AssertUntouched();
        Assert.InRange(timed, 1, 60);
        Assert.Equal(timed, TimedFlushes);
    }

    [Fact]
    public void Disks_AreAllSlowAndIdle_AreNoLongerTimed()
    {
        Start().SlowDown(1, SlowMs).SlowDown(2, SlowMs).SlowDown(3, SlowMs);
        Write(forMs: NoticedMs);
        _cluster.Advance(70_000);
        int timed = TimedFlushes;

        _cluster.Advance(10_000);

        AssertUntouched();
        Assert.NotEqual(0, timed);
        Assert.Equal(timed, TimedFlushes);
    }

    [Fact]
    public void Disk_IsSlowerThanTheOthersAndIdle_StaysOutOfTheIsr()
    {
        Start().SlowDown(3, SlowMs);
        Write(forMs: NoticedMs);

        _cluster.Advance(80_000);

        Assert.Equal([1, 2], Orders0.Isr.Order());
        Assert.Single(Findings(3));
    }

    [Fact]
    public void Disks_AreFast_AreNeverTimed()
    {
        Start().SlowDown(3, 90);

        Write(forMs: NoticedMs);

        Assert.NotEmpty(_flushed);
        Assert.Equal(0, TimedFlushes);
    }

    [Fact]
    public void Follower_HasLeftAndItsMetadataIsLate_AsksOnlyOnce()
    {
        Start();
        _cluster.Disks[3].OnFlush = path =>
            _cluster.Time.DelayAsync(path.Contains("__cluster_metadata", StringComparison.Ordinal) ? 1800 : SlowMs);

        Write(forMs: NoticedMs + 10_000);

        Assert.Single(_log.Messages, line => line.Contains("left the ISR because its disk is slow"));
    }

    [Fact]
    public void TimedFlush_Fails_ChangesNothingAndIsNotRepeated()
    {
        Start().SlowDown(3, SlowMs);
        Write(forMs: 5000);
        _cluster.Disks[3].OnFlush = path => path.EndsWith(".flush-time", StringComparison.Ordinal)
            ? Record(path, Task.FromException(new StorageException(StorageErrorKind.Io, path)))
            : Task.CompletedTask;
        Write(forMs: NoticedMs);
        int timed = TimedFlushes;

        Write(forMs: 5000);

        AssertUntouched();
        Assert.Equal(timed, TimedFlushes);
    }

    private SlowDiskTests Start(string config = "min.insync.replicas=2", int replicas = 3)
    {
        _cluster.WithOrders(config, replicas: replicas);
        return this;
    }

    private SlowDiskTests SlowDown(int broker, int flushMs)
    {
        _cluster.Disks[broker].OnFlush = path =>
            Record(path, flushMs == 0 ? Task.CompletedTask : _cluster.Time.DelayAsync(flushMs));
        return this;
    }

    private Task Record(string path, Task flush)
    {
        _flushed.Add(path);
        return flush;
    }

    /// <summary>Writes a record each second, and returns the longest time that one has taken.</summary>
    private long Write(int forMs)
    {
        long longestMs = 0;
        for (long endMs = _cluster.Time.MonotonicMs() + forMs; _cluster.Time.MonotonicMs() < endMs;)
        {
            long startMs = _cluster.Time.MonotonicMs();
            var produce = _cluster.Connect(Orders0.Leader).Produce();
            produce.Await();
            long tookMs = _cluster.Time.MonotonicMs() - startMs;
            Assert.Contains(produce.Result().ErrorCode, new[] { ErrorCode.None, ErrorCode.NotLeaderOrFollower });
            longestMs = Math.Max(longestMs, tookMs);
            _cluster.Advance((int)Math.Max(0, 1000 - tookMs));
        }

        return longestMs;
    }

    private List<Condition> Findings(int broker) =>
        [.. _cluster.Nodes[broker].Conditions.Read().Where(one => one.Code == "disk-slow")];

    private void AssertUntouched()
    {
        Assert.Equal(0, Orders0.PartitionEpoch);
        Assert.Empty(Enumerable.Range(1, 3).SelectMany(Findings));
    }
}
