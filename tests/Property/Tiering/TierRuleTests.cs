using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Tiering.Rules;

namespace KRaftSharp.Tests.Property.Tiering;

/// <summary>The decisions of copying and expiry, on histories with overlaps, failed copies and lost branches.</summary>
/// <remarks>Each record has 100 bytes, and its offset as its time.</remarks>
public sealed class TierRuleTests
{
    private const int RecordBytes = 100;
    private const int MaxRecords = 20;

    private static readonly RemotePartition Partition = new("orders", new Uuid(1, 2), 0);

    [Property(MaxTest = 300)]
    public void RetentionBySize_KeepsTheLimit_AndLessThanOneSegmentMore(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        long limit = random.Below(300 * RecordBytes);
        TieredLogView log = Generate(random) with { Options = new() { RetentionMs = -1, RetentionBytes = limit } };

        long start = ExpiryRule.StartAfterRetention(log, nowMs: 0);

        // Each overlap can round a byte away.
        long keptBytes = (log.EndOffset - start) * RecordBytes;
        Assert.True(start == log.StartOffset || keptBytes >= limit);
        Assert.True(start == log.TieredEnd || keptBytes < limit + ((MaxRecords + 1) * RecordBytes));
        Assert.InRange(start, log.StartOffset, log.TieredEnd);
    }

    [Property(MaxTest = 300)]
    public void RetentionByTime_DeletesNoYoungRecord_AndKeepsAtMostOneSegmentOfOldOnes(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        const long NowMs = 1000;
        long firstYoung = random.Below(300);
        TieredLogView log = Generate(random) with { Options = new() { RetentionMs = NowMs - firstYoung } };

        long start = ExpiryRule.StartAfterRetention(log, NowMs);

        Assert.InRange(
            start, Math.Min(log.TieredEnd, firstYoung - MaxRecords), Math.Max(log.StartOffset, firstYoung));
    }

    [Property(MaxTest = 50)]
    public void Retention_IsHugeOrThePolicyIsEmpty_KeepsAll(DoNotSize<ulong> seed)
    {
        TieredLogView log = Generate(new Prng(seed.Item));
        LogOptions[] keeping =
        [
            new() { RetentionMs = long.MaxValue, RetentionBytes = long.MaxValue },
            new() { RetentionMs = 0, RetentionBytes = 0, IsDeleted = false },
        ];

        Assert.All(keeping, options => Assert.Equal(
            log.StartOffset, ExpiryRule.StartAfterRetention(log with { Options = options }, 1_700_000_000_000)));
    }

    [Property(MaxTest = 300)]
    public void Deletion_LeavesEveryLiveOffsetReadable_AndNothingBelowTheLogStart(DoNotSize<ulong> seed)
    {
        TieredLogView log = Generate(new Prng(seed.Item));

        RemoteSegment[] kept =
            [.. log.Segments.All.ExceptBy(ExpiryRule.Unneeded(log).Select(one => one.Id), one => one.Id)];

        TieredLogView after = log with { Segments = RemoteSegmentList.Of(kept) };
        Assert.Equal(log.TieredEnd, after.History.ReadableEnd(log.StartOffset));
        Assert.Equal(log.StartOffset, ExpiryRule.FirstStoredOffset(after));
        Assert.DoesNotContain(kept, segment => segment.EndOffset < log.StartOffset);
        Assert.DoesNotContain(kept, segment => segment.State == RemoteSegmentState.DeleteStarted);
        Assert.All(
            log.Segments.All.Where(static segment => segment.State == RemoteSegmentState.CopyStarted),
            segment => Assert.Equal(segment.EndOffset >= log.TieredEnd, kept.Any(one => one.Id == segment.Id)));
    }

    [Property(MaxTest = 100)]
    public void Deletion_LeaderHasLostItsDiskOrItsEpochFile_KeepsTheHistory(DoNotSize<ulong> seed)
    {
        TieredLogView log = Generate(new Prng(seed.Item));
        TieredLogView[] damaged =
        [
            new(log.Segments, [new(100, 0)], 0, 0, 0), log with { Epochs = [new(100, log.StartOffset + 1)] },
        ];

        Assert.All(damaged, view => Assert.DoesNotContain(ExpiryRule.Unneeded(view), segment =>
            segment.State == RemoteSegmentState.CopyFinished && segment.EndOffset >= view.StartOffset));
    }

    [Property(MaxTest = 100)]
    public void FirstStoredOffset_FormerLeaderHasExpiredSegments_IsTheStartOfTheNext(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        TieredLogView log = Generate(random);
        long expired = random.Between((int)log.StartOffset, (int)log.LocalStartOffset);
        RemoteSegment[] rest = [.. log.Segments.All.Where(one => one.EndOffset >= expired)];
        log = log with { Segments = RemoteSegmentList.Of(rest) };

        Assert.InRange(ExpiryRule.FirstStoredOffset(log), Math.Max(log.StartOffset, expired - MaxRecords), expired);
    }

    [Theory]
    [InlineData(0, -1, 0, true)]
    [InlineData(-1, 0, 0, true)]
    [InlineData(-1, -1, long.MaxValue, false)]
    [InlineData(-1, -1, -1, false)]
    [InlineData(100, -1, 99, false)]
    [InlineData(100, -1, 100, true)]
    [InlineData(100, -1, -1, true)]
    [InlineData(100, 500, 0, true)]
    [InlineData(100, 501, 0, false)]
    public void Copy_WaitsForEitherLag_AndAlwaysForTheStableOffset(long lagMs, long lagBytes, long ageMs, bool isDue)
    {
        TopicTieringOptions tiering = new() { CopyLagMs = lagMs, CopyLagBytes = lagBytes };
        ClosedSegment segment = new(0, 10, 1000, MaxTimestampMs: 0, BytesAfter: 500);

        Assert.Equal(isDue, CopyRule.IsDue(tiering, segment, lastStableOffset: 10, nowMs: ageMs));
        Assert.False(CopyRule.IsDue(tiering, segment, lastStableOffset: 9, nowMs: ageMs));
        Assert.False(CopyRule.IsDue(tiering with { IsCopyDisabled = true }, segment, 10, ageMs));
    }

    [Theory]
    [InlineData(2, 25, true)]
    [InlineData(2, 23, false)]
    [InlineData(3, 1000, false)]
    public void UnknownObjects_AreAFragmentOnlyIfIncompleteAndOld(int count, int hours, bool isFragment) =>
        Assert.Equal(isFragment, OrphanRule.IsFragment(count, TimeSpan.FromHours(hours)));

    [Property(MaxTest = 100)]
    public void TokenBucket_AnySegmentSize_KeepsTheRateAndUsesIt(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (int rate, int size) = (random.Between(1000, 100_000), random.Between(1, 10_000_000));
        TokenBucket quota = new(QuotaWindows.OfSeconds(10, 1));
        (long nowMs, long copied) = (0, 0);
        while (copied < 50L * size)
        {
            long waitMs = quota.ThrottleMs(rate, nowMs);
            quota.Take(waitMs == 0 ? size : 0, rate, nowMs);
            (nowMs, copied) = (nowMs + waitMs, copied + (waitMs == 0 ? size : 0));
        }

        double seconds = Math.Max(0, ((copied - size) / (double)rate) - QuotaWindows.Default.BurstSeconds);
        Assert.InRange(nowMs / 1000.0, seconds - 0.001, seconds + 0.1);
    }

    private static TieredLogView Generate(Prng random)
    {
        List<EpochEntry> epochs = [new(0, 0)];
        List<RemoteSegment> segments = [];
        long end = 0;
        for (int i = random.Below(25); i > 0; i--)
        {
            // Another leader has rolled elsewhere, so its segment can overlap the last.
            long first = Math.Max(segments.LastOrDefault()?.StartOffset ?? 0, end - (random.Below(3) * 4));
            long next = Math.Max(end + 1, first + random.Between(1, MaxRecords));
            if (random.Below(4) == 0)
            {
                epochs.Add(new EpochEntry(epochs[^1].Epoch + 2, next - 1 > end ? next - 1 : next));
                epochs.RemoveAll(entry => entry.StartOffset == epochs[^1].StartOffset && entry != epochs[^1]);
            }

            RemoteSegment copy = Segment(random, first, next, epochs);
            segments.AddRange(random.Below(6) switch
            {
                0 => [copy with { Id = random.NextUuid(), State = RemoteSegmentState.CopyStarted }],
                1 => [copy with { Id = random.NextUuid(), State = RemoteSegmentState.DeleteStarted }],
                2 when epochs.Count > 1 =>
                    [copy with { Id = random.NextUuid(), Epochs = [new(epochs[^1].Epoch - 1, first)] }],
                _ => Array.Empty<RemoteSegment>(),
            });
            segments.Add(copy);
            end = next;
        }

        segments.Add(Segment(random, end, end + 5, epochs) with { State = RemoteSegmentState.CopyStarted });
        long start = random.Below(2) * random.Below((int)end + 1);
        long logEnd = end + random.Between(5, 50);
        return new TieredLogView(
            RemoteSegmentList.Of(segments), LeaderEpochCache.From([.. epochs], start), start,
            random.Between((int)start, (int)end), logEnd)
        {
            UntieredBytes = (logEnd - end) * RecordBytes,
        };
    }

    private static RemoteSegment Segment(Prng random, long first, long next, List<EpochEntry> epochs) => new()
    {
        Partition = Partition,
        Id = random.NextUuid(),
        StartOffset = first,
        EndOffset = next - 1,
        MaxTimestampMs = next - 1,
        SizeBytes = (int)(next - first) * RecordBytes,
        Epochs = LeaderEpochCache.From([.. epochs.Where(entry => entry.StartOffset < next)], first),
        State = RemoteSegmentState.CopyFinished,
    };
}
