using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Unit.Log;

namespace KRaftSharp.Tests.Unit.Protocol.Records;

/// <summary>Memory does not grow with the decompressed size of a batch.</summary>
public sealed class ExpandingBatchTests
{
    private const int MaxAllocatedBytes = 16 << 20;

    [Theory]
    [InlineData("small", true)]
    [InlineData("large", false)]
    public void Compaction_BatchTooLargeToRewrite_KeepsItAndLaterTombstones(string deleted, bool keeps)
    {
        byte[] key = System.Text.Encoding.UTF8.GetBytes(deleted);
        using RecordBatchBuilder values = new(new() { Compression = CompressionCodec.Gzip });
        values.Append(0, "large"u8.ToArray(), new byte[5000]);
        values.Append(0, "small"u8.ToArray(), new byte[1]);
        using RecordBatchBuilder tombstone = new(new() { BaseOffset = 2, DeleteHorizonMs = 1 });
        tombstone.Append(0, key, null);
        KeyOffsetMap map = new();
        map.Reset(1000, 0.9);
        map.Put(key, 2);
        using BatchFilter filter = new(
            new(map, new(), 9, new Dictionary<long, LastRecord>(), 100, 1, 9, new(long.MaxValue, 100)))
        {
            MaxHeldBytes = 1000,
        };

        Assert.Equal(keeps ? (2, 1) : (1, 0), (Kept(values), Kept(tombstone)));

        int Kept(RecordBatchBuilder builder) => RecordBatchView.TryParse(builder.Build().Span, out var batch)
            && RecordBatchView.TryParse(filter.Filter(batch), out var kept) ? kept.RecordCount : 0;
    }

    [Theory]
    [InlineData(CompressionCodec.Zstd, CompressionCodec.None)]
    [InlineData(CompressionCodec.Zstd, CompressionCodec.Gzip)]
    [InlineData(CompressionCodec.Lz4, CompressionCodec.Snappy)]
    [InlineData(CompressionCodec.Gzip, CompressionCodec.Lz4)]
    [InlineData(CompressionCodec.Snappy, CompressionCodec.Zstd)]
    public void Recompression_InChunks_EqualsRecompressionInMemory(CompressionCodec source, CompressionCodec target)
    {
        Assert.Equal(Convert(maxRewrittenBytes: 1 << 30), Convert(maxRewrittenBytes: 200_000));

        byte[] Convert(int maxRewrittenBytes)
        {
            using RecordBatchValidator validator = new();
            RecordValidationResult result = validator.Validate(
                ExpandingBatches.Of(source, 70_001, records: 10),
                new() { TargetCompression = target, MaxRewrittenBytes = maxRewrittenBytes }, 40, 3, 0);
            Assert.True(RecordBatchView.TryParse(result.Batch.Span, out RecordBatchView batch) && batch.IsCrcValid());
            Assert.Equal((40, 3, true), (batch.BaseOffset, batch.PartitionLeaderEpoch, result.IsRewritten));
            using PooledBytes plain = new();
            plain.Write(batch.Bytes[RecordBatchLayout.AttributesAt..RecordBatchLayout.HeaderSize]);
            Assert.Equal(
                DecompressionResult.Complete, PayloadCodecs.TryDecompress(target, batch.Payload, plain, 1 << 20));
            return plain.WrittenSpan.ToArray();
        }
    }

    [Theory]
    [InlineData(CompressionCodec.Lz4, RecordErrorKind.None)]
    [InlineData(CompressionCodec.None, RecordErrorKind.BatchTooLarge)]
    public void Recompression_OfAHugeRecord_TakesLittleMemory(CompressionCodec target, RecordErrorKind expected)
    {
        byte[] batch = ExpandingBatches.ZstdZeros(200 << 20);
        using RecordBatchValidator validator = new();
        long before = GC.GetAllocatedBytesForCurrentThread();
        var result = validator.Validate(batch, new() { TargetCompression = target, MaxBatchBytes = 1 << 20 }, 0, 0, 0);

        Assert.Equal(expected, result.Error);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MaxAllocatedBytes);
    }

    [Fact]
    public void RecordErrors_OfManyRecords_AreCountedButNotAllListed()
    {
        using RecordBatchValidator validator = new();
        RecordValidationResult result = validator.Validate(
            ExpandingBatches.Of(CompressionCodec.Zstd, 0, records: 50_000), new() { IsCompacted = true }, 0, 0, 0);

        Assert.InRange(result.RecordErrors!.Count, 100, 10_000);
        Assert.Contains("50000 record errors", result.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void LookupByTime_OfAHugeRecord_TakesLittleMemory()
    {
        using LogFixture fixture = new();
        PartitionLog log = fixture.Open();
        log.AppendAsLeader(ExpandingBatches.ZstdZeros(100 << 20), 1);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(1000, log.FindOffsetByTimestamp(5)?.TimestampMs);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MaxAllocatedBytes);
    }

    [Fact]
    public async Task Compaction_OfARecordBeyondTheLimit_RemovesItWhenSuperseded()
    {
        using LogFixture fixture = new() { Options = new LogOptions { IsCompacted = true } };
        PartitionLog log = fixture.Open();
        log.AppendAsFollower(ExpandingBatches.ZstdZeros(1100 << 20));
        log.AppendAsLeader(ExpandingBatches.ZstdZeros(1 << 20), 1);
        log.SetHighWatermark(2);
        log.Roll();
        using SlicePacer pacer = new(TimeProvider.System);
        LogCleaning cleaning = new(
            new CleanerTarget(log, static action => action()), new KeyOffsetMap(), pacer, fixture.Clock,
            new CleanerBuffers(1_000_000, 0.9, 4096));

        Assert.True(await cleaning.RunAsync());
        Assert.Equal([1L], LogFixture.AllOffsets(log));
    }

    [Theory]
    [InlineData(CompressionCodec.Gzip)]
    [InlineData(CompressionCodec.Lz4)]
    [InlineData(CompressionCodec.Zstd)]
    public void SizeEstimate_OfAnyBytes_IsCloseForValidOnesAndNeverThrows(CompressionCodec codec)
    {
        byte[] payload = ExpandingBatches.Of(codec, 2_000_000)[RecordBatchLayout.HeaderSize..];
        Assert.InRange(PayloadSize.Estimate(codec, payload), 1_800_000, 2_200_000);

        Random random = new(1);
        for (int i = 0; i < 20_000; i++)
        {
            byte[] mutated = payload[..random.Next(1, i % 2 == 0 ? 30 : payload.Length)];
            mutated[random.Next(mutated.Length)] = (byte)random.Next(256);
            mutated[random.Next(Math.Min(mutated.Length, 12))] = (byte)random.Next(256);
            Assert.True(PayloadSize.Estimate(codec, mutated) >= mutated.Length);
        }
    }
}
