using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Protocol;
using KRaftSharp.Tests.Unit.Log.Partitions;
using static KRaftSharp.Tests.Unit.Log.MemoryLogs;

namespace KRaftSharp.Tests.Unit.Log.Cleaning;

public sealed class LogCleanerTests : IDisposable
{
    private const long DayMs = 86_400_000;

    private static readonly LogOptions Compacted = new() { IsCompacted = true };
    private static readonly CleanerOptions Eager = new() { BackoffMs = 10 };

    private readonly List<CleaningStats> _cleaned = [];
    private readonly MemoryLogs _node = new();

    private PartitionLog Log => _node.Log;

    private WatchedDisk Disk => _node.Disk;

    /// <summary>The base offsets of the batches that have a record.</summary>
    private List<long> KeptOffsets => _node.Offsets.FindAll(offset =>
    {
        using LogReadResult read = Log.Read(offset, 1, Log.LogEndOffset, minOneBatch: true);
        return Batches.View(read.Records.ToArray()).RecordCount > 0;
    });

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Cleaner_DirtyLog_IsCleanedOnlyIfItsTopicIsCompacted(bool isCompacted, int cleanings)
    {
        await _node.FillAsync(new() { IsCompacted = isCompacted });

        await RunAsync(Eager, _node.Target);

        Assert.Equal(cleanings, _cleaned.Count);
    }

    [Fact]
    public async Task Cleaner_LogHasKnownDamage_LeavesItAlone()
    {
        await _node.FillAsync(Compacted);
        _node.BreakRecords(40, 0);
        Assert.Equal(ErrorCode.CorruptMessage, _node.ErrorAt(40));

        await RunAsync(Eager, _node.Target);

        Assert.Empty(_cleaned);
    }

    [Fact]
    public async Task Cleaner_DamageThatStoppedItIsRepaired_ResumesWithoutItsPause()
    {
        await _node.FillAsync(Compacted);
        byte[] intact = Disk.ReadAllBytes(FileOf(0));
        _node.BreakRecords(0, 0);
        LogCleaner cleaner = Start(Eager, _node.Target);
        _node.Clock.Advance(Eager.BackoffMs);
        Assert.Equal("compaction-failing", Assert.Single(_node.Conditions.Read()).Code);

        Disk.Overwrite(FileOf(0), 0, intact);
        Log.Forget(DamageKind.Unreadable);
        _node.Clock.Advance(Eager.BackoffMs);

        Assert.Single(_cleaned);
        await cleaner.StopAsync();
    }

    [Fact]
    public async Task Cleaner_HasTwoThreads_CleansALogOnOnlyOneOfThem()
    {
        await _node.FillAsync(Compacted);
        int posts = 0;

        Start(Eager with { Threads = 2 }, new CleanerTarget(Log, _ => posts++));

        Assert.Equal(1, posts);
    }

    [Fact]
    public async Task Cleaner_IsStopped_IgnoresNewOptions()
    {
        await _node.FillAsync(Compacted);
        LogCleaner cleaner = await RunAsync(Eager with { IsEnabled = false }, _node.Target);

        cleaner.Reconfigure(Eager);
        _node.Clock.Advance(Eager.BackoffMs);

        Assert.Empty(_cleaned);
    }

    [Theory]
    [InlineData("max.compaction.lag.ms=2000", 2000, true)]
    [InlineData("segment.ms=2000", 2000, true)]
    [InlineData("", 7 * DayMs, true)]
    [InlineData("segment.ms=2000~min.cleanable.dirty.ratio=0.5", 2000, false)]
    [InlineData("segment.ms=2000~max.compaction.lag.ms=9223372036854775807", 2000, false)]
    public async Task Cleaner_QuietLogHasOneTombstone_ErasesTheValueInTime(string config, long limitMs, bool erases)
    {
        await WriteDeletedKeyAsync(config);

        await RunAfterAsync(limitMs - 100);
        Assert.Equal([0, 1, 2], KeptOffsets);
        await RunAfterAsync(200);

        Assert.Equal(erases ? [1, 2] : [0, 1, 2], KeptOffsets);
    }

    [Fact]
    public async Task Cleaner_RollsALogThatIsStillWritten_LeavesItToItsRatio()
    {
        await WriteDeletedKeyAsync("segment.ms=2000");
        _node.Clock.Advance(1500);
        _node.Append(Batches.Keyed("carol"));

        await RunAfterAsync(600);

        Assert.Equal(0, Log.Segments[^1].SizeBytes);
        Assert.Equal([0, 1, 2, 3], KeptOffsets);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60_000)]
    public async Task Cleaner_NodeHasRestarted_CallsALogQuietOnlyAfterItsLastWrite(long timestampAheadMs)
    {
        await WriteDeletedKeyAsync("segment.ms=2000");
        LogOptions options = Log.Options;
        Log.Roll();
        _node.Clock.Advance(5000);
        _node.Append(Batches.Keyed("carol", timestampMs: _node.Clock.NowMs + timestampAheadMs));

        await _node.RestartAsync(isClean: true);
        _node.Assign(options).SetHighWatermark(4);
        await RunAfterAsync(0);
        Assert.Equal([0, 1, 2, 3], KeptOffsets);

        await RunAfterAsync(2100);
        Assert.Equal([1, 2, 3], KeptOffsets);
    }

    [Fact]
    public async Task Cleaner_NodeHasRestarted_CountsTheAgeFromTheFirstRecord()
    {
        await WriteDeletedKeyAsync("");
        LogOptions options = Log.Options;

        await _node.RestartAsync(isClean: true, () => _node.Clock.Advance(8 * DayMs));
        _node.Assign(options).SetHighWatermark(3);
        await RunAfterAsync(0);

        Assert.Equal([1, 2], KeptOffsets);
    }

    [Fact]
    public async Task Cleaner_BusyLogWithOldTimestamps_WaitsForItsRatioForAWeek()
    {
        _node.Clock.Advance(30 * DayMs);
        await WriteDeletedKeyAsync("segment.ms=2000");
        Log.Roll();

        foreach ((long waitMs, int first) in new[] { (6 * DayMs, 0), (2 * DayMs, 1) })
        {
            _node.Clock.Advance(waitMs);
            Log.Roll();
            _node.Append(Batches.Keyed("other"));
            await RunAfterAsync(0);
            Assert.Equal(first, KeptOffsets[0]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cleaner_QuietLogsTombstoneExpires_RemovesItAndThenRests(bool restarts)
    {
        await WriteDeletedKeyAsync("max.compaction.lag.ms=2000");
        await RunAfterAsync(3000);
        if (restarts)
        {
            LogOptions options = Log.Options;
            await _node.RestartAsync(isClean: true);
            _node.Assign(options).SetHighWatermark(3);
            await RunAfterAsync(0);
        }

        await RunAfterAsync(DayMs - 1000);
        Assert.Equal([1, 2], KeptOffsets);
        await RunAfterAsync(2000);
        Assert.Equal([1], KeptOffsets);

        await RunAfterAsync(2 * DayMs);
        await RunAfterAsync(2 * DayMs);
        Assert.Equal(2, _cleaned.Count);
    }

    /// <summary>Writes a large clean part, and a tombstone for its first key into the active segment.</summary>
    private async Task WriteDeletedKeyAsync(string config)
    {
        _node.Assign(LogLimitTests.OptionsOf($"cleanup.policy=compact~{config}"));
        _node.Append(Batches.Keyed("alice"), Batches.Keyed("bob", 1000));
        Assert.True(await _node.CleanAsync());
        _node.Manager.WriteCleanerCheckpoint(Log); // Otherwise a restart would make the whole log dirty.
        _node.Append(Batches.Keyed("alice", valueBytes: null));
    }

    private async Task RunAfterAsync(long waitMs)
    {
        _node.Clock.Advance(waitMs);
        await Log.FlushAsync();
        LogCleaner cleaner = Start(Eager, _node.Target);
        _node.Clock.Advance(2 * Eager.BackoffMs);
        await cleaner.StopAsync();
    }

    private async Task<LogCleaner> RunAsync(CleanerOptions options, CleanerTarget target)
    {
        LogCleaner cleaner = Start(options, target);
        await cleaner.StopAsync();
        return cleaner;
    }

    private LogCleaner Start(CleanerOptions options, CleanerTarget target)
    {
        LogCleaner cleaner = new(new LogCleanerServices
        {
            Time = _node.Clock,
            Targets = () => [target],
            WriteCheckpoint = _node.Manager.WriteCleanerCheckpoint,
            Options = options,
            Cleaned = _cleaned.Add,
            Conditions = _node.Conditions,
            Failed = static error => Assert.Fail(error.Message),
        });
        cleaner.Start();
        _node.Clock.Advance(0);
        return cleaner;
    }
}
