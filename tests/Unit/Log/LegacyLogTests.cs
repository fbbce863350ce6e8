using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Unit.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A log with messages of the formats 0 and 1.</summary>
public sealed class LegacyLogTests : IDisposable
{
    private readonly LogFixture _files = new();

    private string Segment => $"{_files.LogPath}/{0:D20}.log";

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Open_SegmentOfKafka_ServesEachOffsetFromUnchangedBytes(bool isClean)
    {
        using PartitionLog log = Inherit(LegacyVectors.Bytes, isClean);

        Assert.Equal(LegacyVectors.Bytes, Read(log, 0));
        Assert.Equal(36, log.AppendAsLeader(_files.Batch(), 1).BaseOffset);
        for (int offset = 0; offset <= 36; offset++)
        {
            string wanted = $"{offset + (offset % 4 == 2 ? 1 : 0)}@";
            Assert.Contains(
                LegacyVectors.Read(Read(log, offset, 1)), one => one.StartsWith(wanted, StringComparison.Ordinal));
        }

        Assert.Equal(29, log.FindOffsetByTimestamp(1029)?.Offset);
        Assert.Empty(log.Damage);
    }

    [Fact]
    public void Open_SegmentEndsWithAMessageSmallerThanAHeader_KeepsIt()
    {
        using PartitionLog log = Inherit(LegacyVectors.Parts[0], isClean: false);

        Assert.Equal(["3@-1:b=null"], LegacyVectors.Read(Read(log, 3)));
    }

    [Fact]
    public void Follower_OldMessagesAfterAnEpoch_StoresTheirBytesAndForgetsTheEpoch()
    {
        using PartitionLog log = _files.Open();
        log.AppendAsLeader(_files.Batch(), 3);
        byte[] fetched = LegacyVectors.Bytes[LegacyVectors.Parts[0].Length..];

        Assert.Equal(35, log.AppendAsFollower(fetched).LastOffset);

        Assert.Equal(fetched, Read(log, 1));
        Assert.Equal(-1, log.Epochs.LatestEpoch);
    }

    [Fact]
    public void Read_FlippedBitInAnOldMessage_Fails()
    {
        using PartitionLog log = Inherit(LegacyVectors.Bytes, isClean: true);
        using (var file = _files.Storage.Open(Segment, KRaftSharp.Log.Storage.StorageOpenMode.Existing))
        {
            file.Write([0], LegacyVectors.Parts[0].Length + 27);
        }

        using LogReadResult read = log.Read(4, 1000, long.MaxValue, minOneBatch: true);

        Assert.Equal(ErrorCode.CorruptMessage, read.Error);
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(8, 4)]
    public void Retention_WithoutTimestamps_GoesByTheTimeOfTheFile(int ageDays, long start)
    {
        using PartitionLog log = Inherit(LegacyVectors.Parts[0], isClean: true, ageDays);
        log.SetHighWatermark(log.LogEndOffset);

        log.ApplyRetention(_files.Clock.NowMs);

        Assert.Equal(start, log.LogStartOffset);
    }

    [Fact]
    public async Task Cleaner_OldMessages_KeepsTheLastOfEachKeyAndLaterDropsTheTombstone()
    {
        _files.Options = new() { IsCompacted = true, IsDeleted = false, DeleteRetentionMs = 1, FileDeleteDelayMs = 0 };
        using PartitionLog log = Inherit(LegacyVectors.Bytes, isClean: true);
        string[] kept = [.. LegacyVectors.Records.Where((one, i) => one.Contains('k') || i >= 24)];

        await CleanAsync(log);

        Assert.Equal(kept, LegacyVectors.Read(Read(log, 0)));
        foreach (RecordBatchView batch in new RecordBatchEnumerator(Read(log, 0)))
        {
            Assert.Equal(batch.BaseOffset is 1 or 17 ? -1 : 0, batch.PartitionLeaderEpoch);
        }

        _files.Clock.Advance(2);
        log.AppendAsLeader(_files.Batch(), 1);
        await CleanAsync(log);

        Assert.Equal(kept[1..^1], LegacyVectors.Read(Read(log, 0))[..^1]);
    }

    private static byte[] Read(PartitionLog log, long offset, int maxBytes = 100_000)
    {
        using LogReadResult read = log.Read(offset, maxBytes, long.MaxValue, minOneBatch: true);
        return read.Records.ToArray();
    }

    private PartitionLog Inherit(byte[] bytes, bool isClean, int ageDays = 0)
    {
        Directory.CreateDirectory(_files.LogPath);
        File.WriteAllBytes(Segment, bytes);
        File.SetLastWriteTimeUtc(Segment, _files.Clock.GetUtcNow().UtcDateTime.AddDays(-ageDays));
        return _files.Open(isClean);
    }

    private async Task CleanAsync(PartitionLog log)
    {
        log.SetHighWatermark(log.LogEndOffset);
        log.Roll();
        using SlicePacer pacer = new(TimeProvider.System);
        CleanerTarget target = new(log, static action => action());
        CleanerBuffers buffers = new(1_000_000, 0.9, 100);
        Assert.True(await new LogCleaning(target, new KeyOffsetMap(), pacer, _files.Clock, buffers).RunAsync());
    }
}
