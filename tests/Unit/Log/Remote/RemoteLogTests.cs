using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log.Remote;

/// <summary>Reads of generated logs from the store, compared with the batches that were written.</summary>
public sealed class RemoteLogTests
{
    private static readonly int FirstSeed = GeneratedValues.First(1);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Read_FromAnyOffsetAndInEitherDirection_GivesTheBatchesWritten(int seed)
    {
        Prng random = new((ulong)(FirstSeed + seed));
        LayoutOptions? layout = null;
        if (seed == 0)
        {
            Require.Keys();
            layout = new() { Keys = PluginVectors.Ring("k1"), ChunkBytes = 700 };
        }

        TieredLogFixture tier = new TieredLogFixture(seed % 2 == 0 ? 1 << 20 : 9000, layout).Fill(random, 6, true);
        tier.Faults.DelayMs = (0, seed % 3 * 20);
        for (int i = 0; i < 20; i++)
        {
            (int offset, int bytes) = (random.Below((int)tier.Log.LocalStartOffset), 1 << random.Below(19));
            bool isCommitted = random.Below(2) == 0;
            long end = random.Between(offset + 1, (int)tier.Log.LocalStartOffset);

            Assert.Equal(tier.Expected(offset, isCommitted), tier.Await(tier.ConsumeAsync(offset, bytes, isCommitted)));
            Assert.Equal(tier.Expected(offset, isCommitted, end), ReadBackward(tier, offset, end, bytes, isCommitted));
        }

        Assert.Empty(tier.BadIndexes);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Lookups_AfterTheLogStartHasMoved_FindTheFirstRecordThatIsLeft(int seed)
    {
        Prng random = new((ulong)(FirstSeed + seed));
        TieredLogFixture tier = new TieredLogFixture().Fill(random, 5, hasGaps: true);
        while (tier.Log.LogStartOffset < tier.Log.LocalStartOffset)
        {
            List<TimestampedOffset> records = RemoteRecordsOf(tier);
            for (int i = 0; i < 5; i++)
            {
                long time = random.Below(tier.Written.Count + 40);
                Assert.Equal(FirstFrom(records, time), tier.Await(tier.Remote.FindOffsetAsync(time)));
            }

            Assert.Equal(
                FirstFrom(records, records.Select(one => one.TimestampMs).DefaultIfEmpty().Max()),
                tier.Await(tier.Remote.FindMaxTimestampAsync(null)));
            tier.Log.AdvanceLogStartOffset(
                Math.Min(tier.Log.LogStartOffset + random.Between(1, 9), tier.Log.HighWatermark));
        }

        Assert.Empty(tier.BadIndexes);
    }

    [Theory]
    [InlineData(2, 8)]
    [InlineData(4, 8)]
    [InlineData(9, 12)]
    public void Read_NoBatchLeftInTheSegment_ContinuesInTheNextOrOnTheDisk(long offset, long first)
    {
        TieredLogFixture tier = Plain(segments: 3, batches: 4);
        int batchBytes = tier.Known!.All[0].SizeBytes / 4;
        tier.Shorten(0, 2 * batchBytes);
        tier.Shorten(1, 0);
        tier.Shorten(2, batchBytes);

        using RemoteRecords read = tier.Await(tier.Remote.ReadAsync(offset, 13, batchBytes, isReadCommitted: true));

        Assert.Equal(tier.Expected(first, end: first + 1), TieredLogFixture.Visible(read, batchBytes));
        Assert.Equal(first == 8 ? first : null, tier.Await(tier.Remote.FindOffsetAsync(offset))?.Offset);
        Assert.Equal(3, ReadBackward(tier, 0, 12, batchBytes, isCommitted: false).Count);
    }

    [Fact]
    public void FindMaxTimestamp_LocalRecord_WinsOnlyWithALaterTime()
    {
        TieredLogFixture tier = new();
        tier.Append([3, 9, 9]);
        tier.Log.Roll();
        tier.Append([1]);
        tier.Tier();

        Assert.Equal(1, tier.Await(tier.Remote.FindMaxTimestampAsync(new(9, 3, 0)))?.Offset);
        Assert.Equal(3, tier.Await(tier.Remote.FindMaxTimestampAsync(new(10, 3, 0)))?.Offset);
    }

    /// <summary>The log has no gaps, because an offset that changes within one cannot be noticed.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Slow")]
    public void Read_DamagedOrMissingObject_GivesOnlyRightRecordsAndNamesTheObject(int seed)
    {
        Prng random = new((ulong)(FirstSeed + seed));
        TieredLogFixture tier = new TieredLogFixture().Fill(random, 3, hasGaps: false);
        int failures = 0;
        for (int i = 0; i < 100; i++)
        {
            string key = tier.Store.Entries[random.Below(9)].Key;
            byte[] sound = tier.Store[key]!;
            tier.Store[key] = Damage(sound, key.EndsWith(".log", StringComparison.Ordinal), random);
            tier.ClearCache();
            (int offset, long time) = (random.Below((int)tier.Log.LocalStartOffset), random.Below(tier.Written.Count));
            List<string> read = [];

            Exception? error = Record.Exception(() =>
            {
                long? found = tier.Await(tier.Remote.FindOffsetAsync(time))?.Offset;
                Assert.Equal(FirstFrom(RemoteRecordsOf(tier), time)?.Offset, found);
                tier.Await(tier.ConsumeAsync(offset, 1 << random.Below(14), isCommitted: true, read));
            });

            List<string> expected = tier.Expected(offset, isCommitted: true);
            Assert.Equal(error is null ? expected : expected.Take(read.Count), read);
            Assert.True(error is null or ObjectStoreException, error?.ToString());
            string named = key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal) ? key.Split('.')[0] : key;
            Assert.Contains(named, error?.Message ?? named);
            failures += error is null ? 0 : 1;
            tier.Store[key] = sound;
        }

        Assert.InRange(failures, 5, 99);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_IndexesMissingOrWrong_StillFindsTheRecordsAndReportsTheObject(bool isMissing)
    {
        TieredLogFixture tier = Plain(segments: 1, batches: 40);
        string key = tier.Store.Entries[0].Key;
        tier.Store[key] = isMissing ? null : [.. tier.Store[key]!.Select((one, at) => (byte)(one + (at % 4 / 3)))];

        Assert.Equal(tier.Expected(30), tier.Await(tier.ConsumeAsync(30, 1000)));
        Assert.Equal(35, tier.Await(tier.Remote.FindOffsetAsync(35))?.Offset);
        Assert.NotEmpty(tier.BadIndexes);
        Assert.All(tier.BadIndexes, message => Assert.Contains(key, message));
    }

    [Fact]
    public void Read_DamagedBatch_CostsNoDownloadsAndEndsWithTheRepair()
    {
        TieredLogFixture tier = Plain(segments: 1, batches: 5);
        string key = tier.Store.Entries[1].Key;
        byte[] sound = tier.Store[key]!;
        tier.Store[key] = [.. sound[..^1], 7];
        List<string> read = [];
        Assert.Throws<ObjectStoreException>(() => tier.Await(tier.ConsumeAsync(0, 100_000, into: read)));
        int requests = tier.Faults.CountOf(StoreCall.Read);
        tier.Store[key] = sound;

        Assert.Equal(tier.Expected(end: 4), read);
        Assert.Throws<ObjectStoreException>(() => tier.Await(tier.ConsumeAsync(4, 100_000)));
        Assert.Equal(requests, tier.Faults.CountOf(StoreCall.Read));
        tier.Time.Advance(RemoteCache.DamageMs);
        Record.Exception(() => tier.Await(tier.ConsumeAsync(4, 100_000)));
        Assert.Equal(tier.Expected(4), tier.Await(tier.ConsumeAsync(4, 100_000)));
    }

    [Fact]
    public void Read_CatalogNotLoadedOrBehindOrWithAGap_IsNeverOutOfRange()
    {
        TieredLogFixture tier = Plain(segments: 3, batches: 2);
        RemoteSegmentList all = tier.Known!;
        RemoteSegmentList lacking = RemoteSegmentList.Of([all.All[0], all.All[2]]);

        tier.Known = null;
        Assert.Equal(ErrorCode.ReplicaNotAvailable, ErrorOf(tier.ConsumeAsync(0, 1000)));
        tier.Known = lacking;
        Assert.Equal(ErrorCode.ReplicaNotAvailable, ErrorOf(tier.ConsumeAsync(0, 1000)));
        Assert.Equal(ErrorCode.ReplicaNotAvailable, ErrorOf(tier.Remote.FindOffsetAsync(3)));
        tier.Recorded = all;
        Assert.Equal(tier.Expected(), tier.Await(tier.ConsumeAsync(0, 1000)));
        tier.Log.AdvanceLogStartOffset(1);
        Assert.Equal(ErrorCode.OffsetOutOfRange, ErrorOf(tier.ConsumeAsync(0, 1000)));

        ErrorCode ErrorOf<T>(Task<T> read) => Assert.Throws<RemoteReadException>(() => tier.Await(read)).Error;
    }

    [Fact]
    public void Read_SegmentWhoseEndIsALostBranch_ShowsNoRecordAbortOrTimeOfIt()
    {
        TieredLogFixture tier = new();
        tier.Append([1], producerId: 1);
        tier.Append([2]);
        tier.Append([99]);
        tier.End(1, isCommit: false);
        tier.Log.Roll();
        tier.Upload(tier.Log.TakeSealed(0)!);
        tier.Log.TruncateTo(2);
        tier.Written.RemoveRange(2, 2);
        tier.Written[0].IsAborted = false;
        tier.Log.Roll();
        tier.Epoch = 1;
        tier.Append([3]);
        tier.End(1, isCommit: true);
        tier.Log.Roll();
        tier.Append([4]);
        tier.Upload(tier.Log.TakeSealed(2)!);
        tier.Log.SetTiered(3, 4);
        Assert.True(tier.Log.FlushAsync().IsCompletedSuccessfully);
        tier.Log.ApplyRetention(0);

        Assert.Equal(4, tier.Log.LocalStartOffset);
        Assert.Equal(tier.Expected(), tier.Await(tier.ConsumeAsync(0, 100_000, isCommitted: true)));
        Assert.Null(tier.Await(tier.Remote.FindOffsetAsync(50)));
        Assert.Equal(new TimestampedOffset(3, 2, 1), tier.Await(tier.Remote.FindMaxTimestampAsync(null)));
    }

    [Fact]
    public void Read_AbortFarBehindItsRecords_LoadsOnlyTheIndexesThatCanHoldIt()
    {
        TieredLogFixture tier = new();
        tier.Append([0], producerId: 1);
        for (int i = 1; i < 20; i++)
        {
            tier.Log.Roll();
            tier.Append([i], producerId: i > 10 ? 2 : -1);
            if (i >= 10)
            {
                tier.End(i == 10 ? 1 : 2, isCommit: false);
            }
        }

        tier.Tier();
        List<string> indexes = [];
        tier.Faults.Before = (_, key) =>
        {
            indexes.AddRange(key.EndsWith(ObjectNames.Indexes, StringComparison.Ordinal) ? [key] : []);
            return Task.CompletedTask;
        };

        Assert.Empty(tier.Await(tier.ConsumeAsync(0, 1000, isCommitted: true, end: 1)));
        Assert.Contains("/00000000000000000010-", Assert.Single(indexes));
    }

    /// <summary>Returns a log whose records have their offset as their time.</summary>
    internal static TieredLogFixture Plain(int segments, int batches, int valueBytes = 100, long cacheBytes = 1 << 20)
    {
        TieredLogFixture tier = new(cacheBytes);
        for (int i = 0; i <= segments * batches; i++)
        {
            if (i % batches == 0)
            {
                tier.Log.Roll();
            }

            tier.Append([i], valueBytes);
        }

        return tier.Tier();
    }

    private static List<string> ReadBackward(TieredLogFixture tier, long offset, long end, int bytes, bool isCommitted)
    {
        List<string> batches = [];
        while (end > offset)
        {
            using RemoteRecords read = tier.Await(tier.Remote.ReadLastAsync(offset, end, bytes, isCommitted));
            Assert.True(read.StartOffset < end && read.NextOffset >= end);
            batches.InsertRange(0, TieredLogFixture.Visible(read, bytes));
            end = read.StartOffset;
        }

        return [.. batches.Distinct()];
    }

    private static List<TimestampedOffset> RemoteRecordsOf(TieredLogFixture tier) =>
    [
        .. from batch in tier.Written
           from record in batch.Times.Index()
           let offset = batch.Offset + record.Index
           where offset >= tier.Log.LogStartOffset && offset < tier.Log.LocalStartOffset
           select new TimestampedOffset(record.Item, offset, batch.Epoch),
    ];

    private static TimestampedOffset? FirstFrom(List<TimestampedOffset> records, long timeMs) =>
        records.FindIndex(one => one.TimestampMs >= timeMs) is >= 0 and int at ? records[at] : null;

    private static byte[]? Damage(byte[] sound, bool isLog, Prng random)
    {
        byte[] bytes = [.. sound];
        int at = random.Below(bytes.Length);
        if (isLog && random.Below(2) == 0)
        {
            // The fields that locate a batch are few, and matter most.
            List<int> starts = [];
            for (var batches = new RecordBatchEnumerator(sound); batches.MoveNext();)
            {
                starts.Add(batches.Position);
            }

            at = starts[random.Below(starts.Count)] + ((int[])[6, 7, 7, 7, 10, 11, 26, 42])[random.Below(8)];
        }

        switch (random.Below(12))
        {
            case 0:
                return null;
            case 1:
                return bytes[..at];
            case 2:
                return [.. bytes, 0];
            case 3:
                bytes.AsSpan(at, Math.Min(500, bytes.Length - at)).Clear();
                return bytes;
            default:
                bytes[at] ^= (byte)(1 << random.Below(8));
                return bytes;
        }
    }
}
