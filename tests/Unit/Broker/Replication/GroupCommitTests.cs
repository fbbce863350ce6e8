using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Stalls;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.Replication;

/// <summary>The flush before an acknowledgement, with one broker whose flushes end when the test says so.</summary>
public sealed class GroupCommitTests
{
    private readonly ManualCluster _cluster = new("log.dirs=/a,/b");
    private readonly Queue<TaskCompletionSource> _flushes = new();

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(1, 3, 3)]
    [InlineData(-1, 1, 1)]
    [InlineData(-1, 3, 1)]
    [InlineData(-1, 3, 3)]
    public void Produce_DuringAFlush_IsWrittenAndSharesTheNext(short acks, int replicas, int slowBroker)
    {
        Start(slowBroker, replicas);
        var produces = Enumerable.Range(0, 3).Select(_ => _cluster.Connect().Produce(acks: acks)).ToList();
        _cluster.Advance(1000);
        Assert.Equal(3, _cluster.Log(Math.Min(2, replicas)).LogEndOffset);
        Assert.Equal(0, _cluster.Log(1).HighWatermark);
        Assert.Null(produces[0].Response);

        EndFlush();
        Assert.Equal([true, false, false], produces.Select(produce => produce.Response is not null));

        EndFlush();
        Assert.All(produces, produce => Assert.Equal(ErrorCode.None, produce.Result().ErrorCode));
        Assert.Empty(_flushes);
    }

    [Theory]
    [InlineData(0, 500, 0)]
    [InlineData(1500, 500, 3)]
    [InlineData(6000, 4000, 0)]
    [InlineData(60_000, 500, 19)]
    public void Flush_DoesNotEnd_IsAStallOnlyForItsTimeAtTheDisk(long atDiskMs, int tickMs, long ticks)
    {
        Start(1, replicas: 1);
        _cluster.Connect().Produce();
        ManualTime time = new();
        StallTable table = new(new DiskProbes(_cluster.Disks[1], new(), static _ => { }), time, () => atDiskMs);

        for (int i = 0; i < 20; i++)
        {
            time.Advance(tickMs);
            table.Scan(_cluster.Nodes.Single(node => node.Config.NodeId == 1).Replicas!.Partitions);
        }

        Assert.Equal(ticks, table.Stalls.Sum(stall => stall.Ticks));
    }

    [Fact]
    public void Flush_Hangs_IsOnTheBoardFromTheStallTimeoutUntilItsEnd()
    {
        Start(1, replicas: 1);
        _cluster.Connect().Produce();

        Assert.Empty(CodesAfter(4000));
        Assert.Equal(["disk-hanging"], CodesAfter(2000));
        EndFlush();
        Assert.Empty(CodesAfter(1000));

        string[] CodesAfter(int ms)
        {
            _cluster.Advance(ms);
            return [.. _cluster.Nodes.SelectMany(node => node.Conditions.Read()).Select(one => one.Code)];
        }
    }

    [Fact]
    public void Produce_ManyPartitions_FlushesALimitedNumberAtOnce()
    {
        Start(1, replicas: 1, partitions: 3 * FlushSlots.Count);
        var produces = Enumerable.Range(0, 3 * FlushSlots.Count)
            .Select(i => _cluster.Connect().Produce(partition: i)).ToList();
        Assert.Equal(2 * FlushSlots.Count, _flushes.Count); // for each of the two log directories

        produces.ForEach(_ => EndFlush());
        Assert.All(produces, produce => Assert.Equal(ErrorCode.None, produce.Result().ErrorCode));
    }

    [Fact]
    public void AcksOne_FlushOutlastsTheTimeout_Succeeds()
    {
        Start(1);
        var produce = _cluster.Connect().Produce(acks: 1);
        _cluster.Advance(Orders.TimeoutMs + 100);
        EndFlush();

        Assert.Equal(ErrorCode.None, produce.Result().ErrorCode);
    }

    [Fact]
    public void AcksOne_LeaderChangesDuringTheFlush_IsNotLeaderOrFollower()
    {
        Start(1);
        var produce = _cluster.Connect().Produce(acks: 1);
        _cluster.Fence(1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, produce.Result().ErrorCode);
    }

    [Fact]
    public void Produce_FlushFails_IsNotAcknowledged()
    {
        Start(1, partitions: 2);
        int partition = _cluster.Log(1).Directory.StartsWith("/b", StringComparison.Ordinal) ? 0 : 1;
        string path = _cluster.Log(1, partition).Directory;
        var produce = _cluster.Connect().Produce(acks: 1, partition: partition);
        _cluster.Run(() => _flushes.Dequeue().SetException(new StorageException(StorageErrorKind.Io, path)));

        Assert.NotEqual(ErrorCode.None, produce.Result().ErrorCode);
    }

    private void Start(int slowBroker, int replicas = 3, int partitions = 1) =>
        _cluster.WithOrders("min.insync.replicas=1", partitions, replicas).Disks[slowBroker].OnFlush = path =>
        {
            if (!path.Contains(Orders.Name, StringComparison.Ordinal))
            {
                return Task.CompletedTask;
            }

            _flushes.Enqueue(new TaskCompletionSource());
            return _flushes.Last().Task;
        };

    private void EndFlush() => _cluster.Run(_flushes.Dequeue().SetResult);
}
