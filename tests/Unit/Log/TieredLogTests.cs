using KRaftSharp.Log;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A log whose older records are in tiered storage (KIP-405).</summary>
public sealed class TieredLogTests : IDisposable
{
    private const long Producer = 7;

    private static readonly LogOptions Tiered = new()
    {
        RetentionMs = -1,
        FileDeleteDelayMs = 0,
        Tiering = new() { LocalRetentionBytes = 1 },
    };

    private readonly ManagerFixture _node = new();

    private PartitionLog Log => _node.Log;

    private long NowMs => _node.Files.Clock.NowMs;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(19, 0)]
    [InlineData(20, 20)]
    [InlineData(60, 40)]
    public async Task LocalRetention_DropsOnlyCopiedSegments_AndKeepsTheLogStart(long copiedEnd, long localStart)
    {
        await FillAsync(copiedEnd);

        Assert.Equal((0, localStart), (Log.LogStartOffset, Log.LocalStartOffset));
        Assert.Equal([new(0, 0), new(1, 20), new EpochEntry(2, 40)], Log.Epochs.Entries);
        Assert.Equal(localStart > 0 ? ErrorCode.OffsetMovedToTieredStorage : ErrorCode.None, ErrorAt(0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, ErrorAt(61));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_000_000)]
    public async Task LocalRetention_QuietLogEvenWithATimeInTheFuture_LeavesTheDisk(long aheadMs)
    {
        LogOptions byTime = Tiered with { Tiering = new() { LocalRetentionMs = 1000 } };
        _node.Manager.GetOrCreate(ManagerFixture.Orders, ManagerFixture.OrdersId, byTime);
        Log.AppendAsLeader(_node.Files.Batch(timestampMs: NowMs + aheadMs), 0);
        Log.SetHighWatermark(1);
        Log.ApplyRetention(NowMs);
        Assert.Equal(1, Log.SegmentCount);

        _node.Files.Clock.Advance(1001);
        Log.ApplyRetention(NowMs);
        Assert.Equal((2, 0), (Log.SegmentCount, Log.LocalStartOffset));

        _node.Files.Clock.Advance(1001);
        await TierAsync(1);
        Assert.Equal((0, 1, 0), (Log.LogStartOffset, Log.LocalStartOffset, Log.SizeBytes));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restart_EvenOneThatNeverLearnsTheTopic_KeepsStartEpochsAndProducers(bool isClean)
    {
        await FillAsync(copiedEnd: 40);

        await _node.RestartAsync(isClean);
        await _node.RestartAsync(isClean: true);
        Log.UpdateOptions(Tiered);

        AssertHasHistory();
    }

    [Fact]
    public async Task Tiering_IsSwitchedOff_LogStartsAtItsFirstLocalOffset()
    {
        await FillAsync(copiedEnd: 40);

        Log.UpdateOptions(Tiered with { Tiering = null });

        Assert.Equal((40, ErrorCode.OffsetOutOfRange, false), (Log.LogStartOffset, ErrorAt(39), Log.IsTierKnown));
        Assert.Equal([new EpochEntry(2, 40)], Log.Epochs.Entries);
    }

    [Theory]
    [InlineData(30, 0)]
    [InlineData(40, 40)]
    [InlineData(50, 50)]
    public async Task Truncation_NeverRaisesTheLogStart_AndKeepsTheCut(long offset, long end)
    {
        await FillAsync(copiedEnd: 40);

        Log.TruncateTo(offset);

        Assert.Equal((0, end), (Log.LogStartOffset, Log.LogEndOffset));
        Assert.Equal(end > 0 ? 1 : 0, Log.Producers.Count);
        Assert.Equal(Math.Max(offset, 40), Assert.Single(_node.Strays).LogStartOffset);
    }

    [Fact]
    public async Task Stray_IsRestoredIntoItsTopic_StillReachesItsHistory()
    {
        await FillAsync(copiedEnd: 40);
        _node.Manager.SetAside(ManagerFixture.Orders, "a test");

        await _node.Restorer().RestoreAsync(_node.Strays[0], ManagerFixture.Orders, replaces: false);
        await _node.RestartAsync(isClean: false);

        AssertHasHistory();
    }

    [Fact]
    public async Task SealedSegment_IsDropped_StaysReadable_ButNotAfterATruncation()
    {
        await FillAsync(copiedEnd: 0);
        using SealedSegment segment = Log.TakeSealed(25)!;
        byte[] file = _node.Files.Storage.ReadAllBytes($"{Log.Directory}/{20:D20}.log");
        await TierAsync(40);

        byte[] read = new byte[segment.SizeBytes];
        segment.Read(0, read);
        Assert.Equal(file, read);
        Assert.Equal((20, 39), (segment.BaseOffset, segment.EndOffset));
        Assert.Equal([new EpochEntry(1, 20)], segment.Epochs);
        Assert.Equal("0\n2\n0 0\n1 20\n"u8.ToArray(), segment.EpochFile);
        Assert.Null(Log.TakeSealed(40));

        Log.TruncateTo(50);
        Assert.Throws<OperationCanceledException>(() => segment.Read(0, read));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(20, 40)]
    public async Task SealedSegment_LacksItsProducerSnapshot_GetsTheSameFromTheBatches(params int[] lost)
    {
        await FillAsync(copiedEnd: 0);
        string directory = Log.Directory;
        byte[] snapshot = File.ReadAllBytes($"{directory}/{40:D20}.snapshot");
        await _node.RestartAsync(
            isClean: true, () => Array.ForEach(lost, offset => File.Delete($"{directory}/{offset:D20}.snapshot")));

        using SealedSegment segment = Log.TakeSealed(20)!;

        Assert.Equal(snapshot, segment.ProducerSnapshot);
    }

    [Fact]
    public async Task Prefix_HasADamagedFile_IsRefused()
    {
        await FillAsync(copiedEnd: 0);
        using SealedSegment segment = Log.TakeSealed(20)!;

        Assert.NotNull(LogPrefix.TryParse(0, 40, segment.EpochFile, segment.ProducerSnapshot));
        Assert.Null(LogPrefix.TryParse(0, 40, segment.EpochFile, segment.ProducerSnapshot[..^1]));
        Assert.Null(LogPrefix.TryParse(0, 40, "0\n2\n1 0\n0 20\n"u8.ToArray(), segment.ProducerSnapshot));
        Assert.Null(LogPrefix.TryParse(0, 40, "0\n0\n"u8.ToArray(), segment.ProducerSnapshot));
    }

    private void AssertHasHistory()
    {
        Assert.Equal((0, 40, 60), (Log.LogStartOffset, Log.LocalStartOffset, Log.LogEndOffset));
        Assert.InRange(Log.HighWatermark, 40, 60);
        Assert.Equal((0, 1, 2), (Log.Epochs.EpochOf(0), Log.Epochs.EpochOf(20), Log.Epochs.EpochOf(40)));
        Assert.True(Log.AppendAsLeader(_node.Files.Idempotent(Producer, 0, 0, count: 10), 2).IsDuplicate);
    }

    private ErrorCode ErrorAt(long offset)
    {
        using LogReadResult read = Log.Read(offset, 100, Log.LogEndOffset, minOneBatch: true);
        return read.Error;
    }

    /// <summary>Writes three segments of twenty records, each in an epoch of its own. Only the first batch has a
    /// producer.</summary>
    private async Task FillAsync(long copiedEnd)
    {
        _node.Manager.GetOrCreate(ManagerFixture.Orders, ManagerFixture.OrdersId, Tiered, _node.First);
        for (int epoch = 0; epoch < 3; epoch++)
        {
            Log.Roll();
            Log.AppendAsLeader(epoch == 0 ? _node.Files.Idempotent(Producer, 0, 0, 10) : _node.Files.Batch(10), epoch);
            Log.AppendAsLeader(_node.Files.Batch(10), epoch);
        }

        Log.SetHighWatermark(60);
        await TierAsync(copiedEnd);
    }

    private async Task TierAsync(long copiedEnd)
    {
        await Log.FlushAsync();
        Log.SetTiered(copiedEnd - 1, copiedEnd);
        Log.ApplyRetention(NowMs);
    }
}
