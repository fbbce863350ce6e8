using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Growth;

/// <summary>A log directory with many of one thing, and the cost of each ordinary step in it.</summary>
internal sealed class GrownLogs : IDisposable
{
    private const int Repeats = 20;

    private readonly string _root = Portable.NewFolder("kraftsharp-growth-");
    private readonly CountingStorage _storage = new();
    private readonly ManualTime _time = new();
    private readonly Growing _kind;
    private LogManager _logs;
    private int _written;

    public GrownLogs(Growing kind, int times)
    {
        _kind = kind;
        _logs = Open();
        Amount = times * kind switch { Growing.Segments => 100, Growing.Partitions => 30, _ => 2000 };
        for (int i = 0; i < Amount; i++)
        {
            PartitionLog log = LogOf("grown", kind == Growing.Partitions ? i : 0);
            _time.Advance(kind == Growing.Segments ? Options.SegmentMs + 1 : 0);
            Write(log);
        }

        _logs.CleanShutdownAsync().AsTask().Wait();
    }

    public int Amount { get; }

    /// <summary>The heap of the logs after they were written to and read.</summary>
    public long HeapBytes { get; private set; }

    // Each small batch gets an index entry, as each large one does by default.
    private LogOptions Options => new() { IndexIntervalBytes = 50, IsCompacted = _kind == Growing.Keys };

    private PartitionLog Log => LogOf("grown", 0);

    public OrderedDictionary<string, StepCost> Measure()
    {
        OrderedDictionary<string, StepCost> costs = [];
        costs["start"] = CostOf(() => _logs = Open());
        long end = Log.LogEndOffset;
        CostOf(() => Write(Log), count: 2); // a table that was loaded at its exact size grows once
        costs["append"] = CostOf(() => Write(Log), Repeats);
        costs["fetch"] = CostOf(() => Array.ForEach([0, end / 2, end], Fetch), Repeats);
        _logs.Dispose();
        costs["start after a kill"] = CostOf(() => _logs = Open());
        costs["look-up by time"] = CostOf(() => Assert.NotNull(Log.FindOffsetByTimestamp(_time.NowMs - Amount)));
        HeapBytes = HeldBytes.Of(_logs);
        Log.State.UnconfirmedEnd = 0;
        costs["truncation"] = CostOf(() => Assert.True(Log.TruncateTo(Log.LogEndOffset - 1)));
        costs["resume point"] = CostOf(() => Log.SaveResumePointAsync().Wait());
        Write(Log);
        costs["roll"] = CostOf(Log.Roll);
        costs["new replica"] = CostOf(() => _logs.Logs.ToList().ForEach(Copy));
        return costs;
    }

    public void Dispose()
    {
        _logs.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    private StepCost CostOf(Action step, int count = 1)
    {
        (long reads, long read, long written) = (_storage.Reads, _storage.ReadBytes, _storage.WrittenBytes);
        (long allocated, TimeSpan cpu) = (GC.GetAllocatedBytesForCurrentThread(), Environment.CpuUsage.TotalTime);
        for (int i = 0; i < count; i++)
        {
            step();
        }

        return new StepCost(
            _storage.Reads - reads, _storage.ReadBytes - read, _storage.WrittenBytes - written,
            GC.GetAllocatedBytesForCurrentThread() - allocated, (Environment.CpuUsage.TotalTime - cpu) / count);
    }

    private LogManager Open() => LogManager.Open(
        new LogManagerOptions { Storage = _storage, Directories = [_root], Time = _time, Random = new Prng(1) });

    private PartitionLog LogOf(string topic, int partition) =>
        _logs.GetOrCreate(new TopicPartition(topic, partition), new Uuid(1, topic.Length), Options);

    private void Write(PartitionLog log)
    {
        int number = _written++;
        _time.Advance(2);
        RecordBatchOptions options = _kind switch
        {
            Growing.Producers => new() { ProducerId = number, ProducerEpoch = 0, BaseSequence = 0 },
            Growing.Transactions =>
                new() { ProducerId = 1, ProducerEpoch = 0, BaseSequence = number, IsTransactional = true },
            _ => new(),
        };
        using RecordBatchBuilder batch = new(options);
        batch.Append(_time.NowMs, BitConverter.GetBytes(number), new byte[100]);
        Assert.Null(log.AppendAsLeader(batch.Build().ToArray(), _kind == Growing.Epochs ? number : 0).ErrorMessage);
        if (options.IsTransactional)
        {
            using RecordBatchBuilder marker = new(options with { BaseSequence = -1, IsControl = true });
            ControlRecords.AppendEndTxnMarker(marker, _time.NowMs, int.IsEvenInteger(number), 0);
            Assert.Null(log.AppendAsLeader(marker.Build().ToArray(), 0, AppendOrigin.Coordinator).ErrorMessage);
        }

        log.SetHighWatermark(log.LogEndOffset);
    }

    private void Fetch(long offset)
    {
        using LogReadResult read = Log.Read(offset, maxBytes: 1000, Log.LastStableOffset, minOneBatch: true);
        Assert.False(read.Records.IsEmpty);
        Assert.Equal(_kind == Growing.Transactions, Log.AbortedTransactions(offset, read).Count > 0);
    }

    private void Copy(PartitionLog leader)
    {
        PartitionLog follower = LogOf("copy", leader.TopicPartition.Partition);
        while (follower.LogEndOffset < leader.LogEndOffset)
        {
            using LogReadResult read = leader.Read(follower.LogEndOffset, 100_000, long.MaxValue, minOneBatch: true);
            Assert.Null(follower.AppendAsFollower(read.Records).ErrorMessage);
            follower.SetHighWatermark(follower.LogEndOffset);
        }
    }
}
