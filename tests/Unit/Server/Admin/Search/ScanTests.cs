using System.Text;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Operations.Search.Matching;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Search;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Tests.Unit.Log;

namespace KRaftSharp.Tests.Unit.Server.Admin.Search;

public sealed class ScanTests
{
    private static readonly CpuShare Unlimited = new(100, () => 0, TimeProvider.System);
    private static readonly RecordFilter Needle = new("t") { Patterns = [new("needle", false, false)] };

    private readonly ScanPool _pool = new(Unlimited, 2);

    /// <summary>The logs have all codecs, gaps, segments, and committed, aborted and open transactions.</summary>
    [Theory]
    [InlineData(1, 200)]
    [InlineData(2, 4096)]
    [InlineData(3, int.MaxValue)]
    [Trait("Category", "Slow")]
    public async Task Pages_RandomLogsLimitsAndLostRounds_EqualTheModel(int seed, int indexInterval)
    {
        Random random = new(seed);
        using LogFixture first = new(), second = new();
        first.Options = second.Options = new LogOptions { IndexIntervalBytes = indexInterval };
        PartitionLog[] logs = [first.Open(), second.Open()];
        List<Written> written = [.. logs.SelectMany((log, partition) => Fill(log, partition, random))];
        for (int run = 0; run < 24; run++)
        {
            ScanOptions options = new(run % 3 == 0 ? new("t") : Needle, run % 2 == 0, IsCommitted: run % 4 < 2);
            (long from, long to) = (random.Next(300), random.Next(300, 2000));
            var expected = written.Where(one => one.Offset >= from && one.Offset < to && (one.IsHit || run % 3 == 0)
                && (!options.IsCommitted || (!one.IsAborted && one.Offset < logs[one.Partition].LastStableOffset)))
                .OrderBy(one => one.Time).Select(one => (one.Partition, one.Offset));
            List<(int, long)> found = [];
            (int Partition, long From, long To)[] ranges = [(0, from, to), (1, from, to)];
            for (bool hasMore = true; hasMore;)
            {
                HitMerge merge = new(ranges, options.IsBackward, random.Next(1, 150));
                while (merge is { HasMore: true, HitsLeft: > 0 })
                {
                    foreach (ScanRange range in merge.Plan(1 << random.Next(9, 20)).Where(_ => random.Next(4) > 0))
                    {
                        PartitionLog log = logs[range.Partition];
                        PartitionReader records =
                            new(log, options.IsCommitted ? log.LastStableOffset : log.HighWatermark);
                        merge.Add(await LocalScan.RunAsync(
                            records, options, range, _pool, () => random.Next(3) > 0, default));
                    }

                    found.AddRange(merge.Take().Select(one => (one.Partition, one.Hit.Offset)));
                }

                hasMore = merge.HasMore;
                ranges = [.. ranges.Select(one => options.IsBackward
                    ? one with { To = merge.Covered(one.Partition)!.Value.From }
                    : one with { From = merge.Covered(one.Partition)!.Value.To })];
            }

            Assert.NotEmpty(found);
            Assert.Equal(options.IsBackward ? expected.Reverse() : expected, found);
        }
    }

    [Theory]
    [InlineData(CompressionCodec.None, false)]
    [InlineData(CompressionCodec.None, true)]
    [InlineData(CompressionCodec.Zstd, true)]
    public async Task Scan_HugeBatchesWithoutIndex_FindsEachHit(CompressionCodec codec, bool isBackward)
    {
        using LogFixture fixture = new() { Options = new LogOptions { IndexIntervalBytes = int.MaxValue } };
        PartitionLog log = fixture.Open();
        for (int offset = 0; offset < 10; offset += 5)
        {
            log.AppendAsFollower(fixture.Batch(5, 1 << 20, null, new() { BaseOffset = offset, Compression = codec }));
        }

        log.SetHighWatermark(10);
        ScanOptions options = new(new("t") { Key = new("k4") }, isBackward, true);
        var result = await LocalScan.RunAsync(
            new(log, 10), options, new(0, 0, 10, 9, 9 << 20, true), _pool, () => true, default);
        Assert.Equal(isBackward ? [9, 4] : [4, 9], result.Hits.Select(hit => (int)hit.Offset));
        Assert.Equal(log.SizeBytes, result.ScannedBytes);
    }

    [Fact]
    public void Scan_DamagedRecords_AreReportedAndNotReturned()
    {
        using LogFixture fixture = new();
        using ScanThreadState thread = new(Unlimited);
        Random random = new(4);
        for (int i = 0; i < 500; i++)
        {
            byte[] batch = fixture.Batch(5, options: new() { Compression = (CompressionCodec)(i % 5) });
            batch[random.Next(RecordBatchLayout.HeaderSize, batch.Length)] ^= (byte)random.Next(1, 256);
            PartitionScan scan = new(new(new("t"), i % 2 == 0, true), new(0, 0, 1 << 30, 9, 9999, true), 0, 1 << 30);
            scan.Scan(batch, (_, _) => false, thread);
            Assert.Empty(scan.Result.Hits);
            Assert.Contains("the log is corrupt", scan.Result.Skipped, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Pool_EndlessJob_SharesItsThreadAndStopsWhenCancelled()
    {
        ScanPool pool = new(Unlimited, 1);
        using CancellationTokenSource caller = new();
        Task endless = pool.RunAsync("caller", _ => true, caller.Token);
        await pool.RunAsync("caller", _ => false, default);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => endless);
    }

    [Fact]
    public async Task Pool_ManyJobsOfOneCaller_DoNotDelayAnother()
    {
        ScanPool pool = new(Unlimited, 1);
        using ManualResetEventSlim queued = new();
        List<string> order = [];
        Task[] jobs = [.. Enumerable.Repeat("many", 10).Append("other").Select(owner => pool.RunAsync(
            owner,
            _ =>
            {
                queued.Wait();
                order.Add(owner);
                return false;
            },
            default))];
        queued.Set();
        await Task.WhenAll(jobs);
        Assert.InRange(order.IndexOf("other"), 1, 2);
    }

    [Fact]
    public void CpuShare_PausesOnlyWhileClientsHaveTraffic()
    {
        ManualTime time = new(0);
        long traffic = 5;
        CpuShare share = new(20, () => traffic, time);
        int[] pauses = [Pause(0, 0), Pause(50, 0), Pause(50, 1), Pause(400, 0), Pause(400, 0), Pause(900, 0)];
        Assert.Equal([20, 0, 40, 40, 0, 0], pauses);

        int Pause(int afterMs, int bytes)
        {
            time.Advance(afterMs);
            traffic += bytes;
            return share.PauseAfter(TimeSpan.FromMilliseconds(10)).Milliseconds;
        }
    }

    private static List<Written> Fill(PartitionLog log, int partition, Random random)
    {
        List<Written> written = [];
        List<Written>[] open = [[], [], []];
        for (int batch = 0, time = 0; batch < 200; batch++)
        {
            int producer = random.Next(3);
            bool isMarker = producer > 0 && open[producer].Count > 0 && random.Next(3) == 0;
            using RecordBatchBuilder builder = new(new RecordBatchOptions
            {
                BaseOffset = log.LogEndOffset + random.Next(2),
                Compression = (CompressionCodec)(isMarker ? 0 : Math.Max(0, random.Next(-4, 5))),
                ProducerId = producer,
                ProducerEpoch = 0,
                BaseSequence = isMarker ? -1 : written.Count,
                IsTransactional = producer > 0,
                IsControl = isMarker,
            });
            if (isMarker)
            {
                var type = random.Next(2) == 0 ? ControlRecordType.Abort : ControlRecordType.Commit;
                builder.Append(1_000_000, ControlRecords.MakeKey(type), new byte[6]);
                open[producer].ForEach(one => one.IsAborted = type == ControlRecordType.Abort);
                open[producer].Clear();
            }

            for (int i = isMarker ? 0 : random.Next(1, 12); i > 0; i--)
            {
                Written record = new(partition, builder.NextOffset, time += random.Next(3), random.Next(9) == 0);
                string value = (record.IsHit ? "needle" : "needl").PadLeft(random.Next(600));
                builder.Append(time, null, Encoding.UTF8.GetBytes(value));
                written.Add(record);
                open[producer].Add(record);
            }

            Assert.Equal(ErrorCode.None, log.AppendAsFollower(builder.Build()).Error);
            if (batch % 70 == 69)
            {
                log.Roll();
            }
        }

        log.SetHighWatermark(log.LogEndOffset);
        return written;
    }

    private sealed record Written(int Partition, long Offset, long Time, bool IsHit)
    {
        public bool IsAborted { get; set; }
    }
}
