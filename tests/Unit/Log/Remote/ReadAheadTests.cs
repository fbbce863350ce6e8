using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Remote.Stores;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>The requests and the memory of remote reads, on a store that takes 100 ms for each request.</summary>
public sealed class ReadAheadTests
{
    private const int DelayMs = 100;
    private const int CacheBytes = 512 * 1024;
    private const int FetchBytes = 4096;

    private long _peakBytes;

    [Theory]
    [InlineData(2, 1500)]
    [InlineData(300, 10)]
    public void OneReader_LargeOrSmallSegments_LoadsManyBlocksAtATimeAndEachOnce(int segments, int batches)
    {
        TieredLogFixture tier = Slow(segments, batches);
        long startMs = tier.Time.NowMs;

        Assert.Equal(tier.Expected(), tier.Await(tier.ConsumeAsync(0, FetchBytes)));

        int blocks = tier.Known!.All.Sum(segment => 1 + (segment.SizeBytes / tier.Services.BlockBytes));
        Assert.InRange(tier.Faults.CountOf(StoreCall.Read), blocks, segments + blocks + 2);
        Assert.InRange(tier.Time.NowMs - startMs, 0, blocks * DelayMs / 5);
        Assert.InRange(_peakBytes, CacheBytes / 4, CacheBytes);
    }

    [Fact]
    public void OneReader_Backward_LoadsAheadToo()
    {
        TieredLogFixture tier = Slow(segments: 4, batches: 750);
        long startMs = tier.Time.NowMs;

        for (long end = tier.Log.LocalStartOffset; end > 0;)
        {
            using RemoteRecords read = tier.Await(tier.Remote.ReadLastAsync(0, end, FetchBytes, false));
            end = read.StartOffset;
        }

        Assert.InRange(tier.Time.NowMs - startMs, 0, tier.Faults.CountOf(StoreCall.Read) * DelayMs / 4);
    }

    [Fact]
    public void SlowReader_NeverWaits_HoldsLittleMemory()
    {
        TieredLogFixture tier = Slow(segments: 1, batches: 3000);

        for (long offset = 0; offset < 100; offset += 3)
        {
            tier.Await(tier.ConsumeAsync(offset, FetchBytes, end: offset + 3));
            tier.Time.Advance(DelayMs);
        }

        Assert.InRange(tier.Faults.CountOf(StoreCall.Read), 7, 11);
    }

    [Theory]
    [InlineData(8)]
    [InlineData(300)]
    public void ManyReaders_UnderOneLimit_AllFinishAtAboutTheSameTime(int readers)
    {
        TieredLogFixture tier = Slow(segments: 3, batches: 1000);
        (int length, long startMs) = (3000 / readers, tier.Time.NowMs);

        long[] times = tier.Await(Task.WhenAll(Enumerable.Range(0, readers).Select(async reader =>
        {
            (long offset, long end) = (reader * length, (reader + 1) * length);
            Assert.Equal(tier.Expected(offset, end: end), await tier.ConsumeAsync(offset, FetchBytes, end: end));
            return tier.Time.NowMs - startMs;
        })));

        Assert.InRange(_peakBytes, 0, CacheBytes);
        Assert.InRange(times.Max(), 0, 4 * times.Min());
        Assert.InRange(tier.Faults.CountOf(StoreCall.Read), 0, 2500);
    }

    [Fact]
    public void Reader_AfterOneThatLeftItsWindowBehind_GetsItsShare()
    {
        TieredLogFixture tier = Slow(segments: 1, batches: 3000);
        tier.Await(tier.ConsumeAsync(0, FetchBytes, end: 500));
        tier.Time.Advance(DelayMs);
        (long startMs, int before) = (tier.Time.NowMs, tier.Faults.CountOf(StoreCall.Read));

        tier.Await(tier.ConsumeAsync(1500, FetchBytes));

        Assert.InRange(tier.Time.NowMs - startMs, 0, (tier.Faults.CountOf(StoreCall.Read) - before) * DelayMs / 4);
    }

    [Fact]
    public void Batch_LargerThanAllMemory_IsRead()
    {
        TieredLogFixture tier = RemoteLogTests.Plain(segments: 1, batches: 3, valueBytes: 100_000, cacheBytes: 10_000);

        Assert.Equal(tier.Expected(1), tier.Await(tier.ConsumeAsync(1, 10)));
    }

    [Fact]
    public void Read_ThatItsReaderLeaves_EndsInTheCacheWhichThenEmpties()
    {
        TieredLogFixture tier = Slow(segments: 1, batches: 3);
        using CancellationTokenSource leaves = new(TimeSpan.FromMilliseconds(1.5 * DelayMs), tier.Time);
        Task<RemoteRecords> left = new RemoteLog(tier.Log, tier.Services, leaves.Token).ReadAsync(0, 3, 1 << 20, false);

        Assert.ThrowsAny<OperationCanceledException>(() => tier.Await(left));
        tier.Time.Advance(DelayMs);
        Assert.True(tier.ConsumeAsync(0, 1 << 20).IsCompletedSuccessfully);
        tier.Time.Advance(2 * RemoteCache.MaxUnusedMs);
        Assert.Equal(0, tier.Services.Cache.Bytes);
    }

    [Fact]
    public void Readers_OnAStoreThatOftenFails_GetAllRecordsAndLeaveNoMemory()
    {
        TieredLogFixture tier = Slow(segments: 6, batches: 200);
        (tier.Faults.DelayMs, tier.Faults.ErrorShare) = ((0, DelayMs), 0.3);

        tier.Await(Task.WhenAll(Enumerable.Range(0, 20).Select(async reader =>
        {
            List<string> read = [];
            while (await Record.ExceptionAsync(() => tier.ConsumeAsync((50 * reader) + read.Count, 9000, into: read))
                is { } error)
            {
                Assert.IsType<ObjectStoreException>(error);
            }

            Assert.Equal(tier.Expected(50 * reader), read);
            return reader;
        })));

        tier.Time.Advance(2 * RemoteCache.MaxUnusedMs);
        Assert.Equal(0, tier.Services.Cache.Bytes);
    }

    private TieredLogFixture Slow(int segments, int batches)
    {
        TieredLogFixture tier = RemoteLogTests.Plain(segments, batches, valueBytes: 1000, CacheBytes);
        tier.Faults.DelayMs = (DelayMs, DelayMs);
        tier.Faults.After = (_, _) =>
        {
            _peakBytes = Math.Max(_peakBytes, tier.Services.Cache.Bytes);
            return Task.CompletedTask;
        };
        return tier;
    }
}
