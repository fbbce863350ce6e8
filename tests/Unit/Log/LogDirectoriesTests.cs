using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Several log directories: placement, one that fails (KIP-112), logs that move (KIP-113).</summary>
public sealed class LogDirectoriesTests : IDisposable
{
    private static readonly Uuid TopicId = new(1, 2);
    private readonly LogFixture _fixture = new();
    private readonly List<string> _warnings = [];

    private string First => $"{_fixture.Root}/a";

    private string Second => $"{_fixture.Root}/b";

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void NewLogs_GoToTheEmptiestDirectory()
    {
        using LogManager manager = Open();
        for (int i = 0; i < 4; i++)
        {
            manager.GetOrCreate(new TopicPartition("t", i), TopicId, LogOptions.Default);
        }

        Assert.Equal([2, 2], manager.Directories.Select(directory => manager.LogsOf(directory).Count));
        Assert.Equal(
            Second, manager.Emptiest(directory => directory.Path == Second).Path);
    }

    [Fact]
    public void Emptiest_AfterARestartAndRemovals_FollowsTheCounts()
    {
        using (LogManager earlier = Open())
        {
            for (int i = 0; i < 4; i++)
            {
                earlier.GetOrCreate(new TopicPartition("t", i), TopicId, LogOptions.Default, i < 1 ? First : Second);
            }
        }

        using LogManager manager = Open();
        manager.Delete(new TopicPartition("t", 1));
        Assert.Equal(First, manager.Emptiest(static _ => true).Path);
        manager.Delete(new TopicPartition("t", 2));
        manager.SetAside(new TopicPartition("t", 3), "of this test");
        Assert.Equal(Second, manager.Emptiest(static _ => true).Path);
    }

    [Fact]
    public void DirectoryThatFails_TakesOnlyItsOwnLogs()
    {
        using LogManager manager = Open();
        PartitionLog lost = manager.GetOrCreate(new TopicPartition("t", 0), TopicId, LogOptions.Default, First);
        PartitionLog kept = manager.GetOrCreate(new TopicPartition("t", 1), TopicId, LogOptions.Default, Second);

        LogDirectory failed = manager.DirectoryOf(lost.Directory)!;
        Assert.True(manager.TakeOffline(failed));
        Assert.False(manager.TakeOffline(failed));

        Assert.True(lost.IsOffline);
        Assert.Equal(ErrorCode.KafkaStorageError, lost.AppendAsLeader(_fixture.Batch(), 0).Error);
        Assert.Equal(ErrorCode.None, kept.AppendAsLeader(_fixture.Batch(), 0).Error);
        Assert.Equal([kept], manager.Logs);
        Assert.Equal(Second, manager.Emptiest(static _ => true).Path);
    }

    [Fact]
    public void LogOfAFailedDirectory_IsClosed_RespondsAsBefore()
    {
        using LogManager manager = Open();
        PartitionLog lost = manager.GetOrCreate(new TopicPartition("t", 0), TopicId, LogOptions.Default, First);
        lost.AppendAsLeader(_fixture.Batch(), 0);
        manager.TakeOffline(manager.DirectoryOf(lost.Directory)!);
        lost.Dispose();

        Assert.Equal(ErrorCode.KafkaStorageError, lost.AppendAsLeader(_fixture.Batch(), 0).Error);
        using LogReadResult read = lost.Read(0, 1000, 1, minOneBatch: true);
        Assert.Equal(ErrorCode.KafkaStorageError, read.Error);
        Assert.Throws<StorageException>(() => lost.ApplyRetention(0));
    }

    [Fact]
    public void DirectoryThatCannotBeUsedAtTheStart_IsOffline()
    {
        File.WriteAllText(First, "not a directory");
        using LogManager manager = Open();
        Assert.Equal([false, true], manager.Directories.Select(static directory => directory.IsOnline));
    }

    [Fact]
    public async Task Future_TakesThePlaceOfTheLog()
    {
        using LogManager manager = Open();
        PartitionLog log = Fill(manager, First);
        PartitionLog future = manager.CreateFuture(log, manager.Directories[1]);
        Assert.EndsWith("-future", future.Directory, StringComparison.Ordinal);
        Assert.Same(future, manager.Future(log.TopicPartition));
        Copy(log, future);

        await manager.PromoteFutureAsync(log.TopicPartition);

        PartitionLog moved = manager.Get(log.TopicPartition)!;
        Assert.Equal($"{Second}/t-0", moved.Directory);
        Assert.Equal((10, 7), (moved.LogEndOffset, moved.HighWatermark));
        Assert.Equal(10, LogFixture.AllOffsets(moved).Count);
        Assert.Null(manager.Future(log.TopicPartition));
        Assert.DoesNotContain("t-0", Directory.GetDirectories(First).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Future_CrashJustAfterItsRename_KeepsTheLogStart()
    {
        Require.OpenFolders();
        using (LogManager manager = Open())
        {
            PartitionLog log = Fill(manager, First);
            Copy(log, manager.CreateFuture(log, manager.Directories[1]));
            log.AdvanceLogStartOffset(5);

            // Without the old folder, the move fails at its second rename.
            Directory.Delete(log.Directory, recursive: true);
            await Assert.ThrowsAsync<StorageException>(() => manager.PromoteFutureAsync(log.TopicPartition));
            log.Dispose();
        }

        using LogManager again = Open();
        Assert.Equal(5, Assert.Single(again.Logs).LogStartOffset);
    }

    [Fact]
    public async Task LogStarts_CheckpointAfterTheClose_ErasesNothing()
    {
        LogManager manager = Open();
        PartitionLog log = Fill(manager, First);
        log.AdvanceLogStartOffset(5);
        Assert.Equal(0, log.DurableStartOffset);
        await manager.CheckpointLogStartsAsync(First);
        Assert.Equal(5, log.DurableStartOffset);

        manager.Dispose();
        await manager.CheckpointLogStartsAsync(First);

        using LogManager again = Open();
        Assert.Equal(5, Assert.Single(again.Logs).LogStartOffset);
    }

    [Fact]
    public async Task LogStarts_LogIsCutBelowItsStart_NewRecordsSurviveACrash()
    {
        using (LogManager manager = Open())
        {
            PartitionLog log = Fill(manager, First);
            log.AdvanceLogStartOffset(5);
            await manager.CheckpointLogStartsAsync(First);
            log.TruncateFullyAndStartAt(2);
            log.AppendAsLeader(_fixture.Batch(), 1);
        }

        using LogManager again = Open();
        Assert.Equal((2, 3), (again.Logs[0].LogStartOffset, again.Logs[0].LogEndOffset));
    }

    [Fact]
    public void InterruptedMove_IsRemembered_AndItsCopyGoes()
    {
        using (LogManager manager = Open())
        {
            PartitionLog log = Fill(manager, First);
            manager.CreateFuture(log, manager.Directories[1]);
        }

        using LogManager again = Open();
        Assert.Equal(Second, again.TakeInterruptedMove(new TopicPartition("t", 0))?.Path);
        Assert.Null(again.TakeInterruptedMove(new TopicPartition("t", 0)));
        Assert.Empty(Directory.GetDirectories(Second));
        Assert.Equal(10, again.Logs[0].LogEndOffset);
    }

    [Fact]
    public void BothCopies_AfterACrashBetweenTheirRenames_TheLongerOneCounts()
    {
        string path;
        using (LogManager manager = Open())
        {
            PartitionLog log = Fill(manager, First);
            PartitionLog future = manager.CreateFuture(log, manager.Directories[1]);
            Copy(log, future);
            future.AppendAsLeader(_fixture.Batch(), 0);
            path = future.Directory;
        }

        Directory.Move(path, $"{Second}/t-0");
        using LogManager again = Open();
        PartitionLog kept = Assert.Single(again.Logs);
        Assert.Equal(($"{Second}/t-0", 11), (kept.Directory, kept.LogEndOffset));
        Assert.Single(StrayLog.List(_fixture.Storage, First));
    }

    [Fact]
    public async Task Future_Incomplete_DoesNotReplaceTheLog()
    {
        using LogManager manager = Open();
        PartitionLog log = Fill(manager, First);
        manager.CreateFuture(log, manager.Directories[1]);

        await manager.PromoteFutureAsync(log.TopicPartition);

        Assert.Same(log, Assert.Single(manager.Logs));
    }

    [Fact]
    public void Future_WithoutItsSource_IsSetAside()
    {
        using (LogManager manager = Open())
        {
            PartitionLog log = Fill(manager, First);
            Copy(log, manager.CreateFuture(log, manager.Directories[1]));
        }

        Directory.Delete(First, recursive: true);
        Open().Dispose();

        Assert.NotEqual(0, Assert.Single(StrayLog.List(_fixture.Storage, Second)).SizeBytes);
    }

    [Fact]
    public async Task CompactedLog_MovedToANewDirectory_KeepsTheSegmentsAfterAGap()
    {
        LogManager manager = Open();
        Fill(manager, First).Roll();
        Fill(manager, First).Roll();
        Fill(manager, First);
        await manager.CleanShutdownAsync();
        File.Delete($"{First}/t-0/{10:D20}.log");
        Array.ForEach(Directory.GetFiles(Second), File.Delete);
        Directory.Move($"{First}/t-0", $"{Second}/t-0");

        using LogManager again = Open();
        Assert.Equal(30, again.Logs[0].LogEndOffset);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\0\0\0\0")]
    public async Task CompactedLog_CheckpointIsMalformed_KeepsTheSegmentsAfterAGap(string checkpoint)
    {
        await StoreThreeSegmentsAsync(isClean: false);
        File.Delete($"{First}/t-0/{10:D20}.log");
        await File.WriteAllTextAsync($"{First}/recovery-point-offset-checkpoint", checkpoint);

        using LogManager again = Open();
        Assert.Equal(30, again.Logs[0].LogEndOffset);
    }

    [Theory]
    [InlineData(true, 0, 1)]
    [InlineData(false, 10, 1)]
    [InlineData(true, 10, 10)]
    [InlineData(true, 20, 1)]
    public async Task FlushedSegment_EndIsDamaged_LosesOnlyThatEndAndWarns(bool isClean, int segment, int lost)
    {
        await StoreThreeSegmentsAsync(isClean);
        using (FileStream file = File.OpenWrite($"{First}/t-0/{segment:D20}.log"))
        {
            file.SetLength(file.Length - (lost * _fixture.Batch().Length) + 5);
        }

        using LogManager again = Open();
        Assert.Equal(
            Enumerable.Range(0, 30).Except(Enumerable.Range(segment + 10 - lost, lost)),
            Enumerable.Range(0, 30).Where(offset =>
            {
                using LogReadResult read = again.Logs[0].Read(offset, 1, 30, minOneBatch: true);
                return !read.Records.IsEmpty;
            }));
        Assert.Contains($"lost offsets {segment + 10 - lost} to {segment + 9}", Assert.Single(_warnings));
        Assert.Equal(-1, again.CleanShutdownBrokerEpoch);
    }

    [Fact]
    public async Task FlushedSegment_HasTrailingZeros_LosesNothing()
    {
        await StoreThreeSegmentsAsync(isClean: true);
        await File.AppendAllBytesAsync($"{First}/t-0/{0:D20}.log", new byte[100]);

        using LogManager again = Open();
        Assert.Equal(30, LogFixture.AllOffsets(again.Logs[0]).Count);
        Assert.Empty(_warnings);
        Assert.Equal(5, again.CleanShutdownBrokerEpoch);
    }

    [Fact]
    public async Task CleanShutdown_LogRemovedAfterwards_IsReportedAsUnclean()
    {
        LogManager manager = Open();
        Fill(manager, First);
        await manager.CleanShutdownAsync(brokerEpoch: 5);
        Directory.Delete($"{First}/t-0", recursive: true);

        using LogManager again = Open();
        Assert.Equal(-1, again.CleanShutdownBrokerEpoch);
    }

    [Fact]
    public void MaxDecompressedBytes_RefusesALargerRecordOfACompressedBatch()
    {
        _fixture.Options = LogOptions.Default with { MaxDecompressedBytes = 500 };
        using PartitionLog log = _fixture.Open();
        byte[] Compressed(int valueBytes) => _fixture.Batch(1, valueBytes, options: new()
        {
            Compression = CompressionCodec.Gzip,
        });

        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Compressed(400), 0).Error);
        Assert.Equal(ErrorCode.InvalidRecord, log.AppendAsLeader(Compressed(600), 0).Error);
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(_fixture.Batch(1, 600), 0).Error);
    }

    private async Task StoreThreeSegmentsAsync(bool isClean)
    {
        LogManager manager = Open();
        Fill(manager, First).Roll();
        Fill(manager, First).Roll();
        Fill(manager, First);
        await manager.CleanShutdownAsync(brokerEpoch: 5);
        if (!isClean)
        {
            File.Delete($"{First}/.kafka_cleanshutdown");
        }
    }

    private PartitionLog Fill(LogManager manager, string directory)
    {
        PartitionLog log = manager.GetOrCreate(new TopicPartition("t", 0), TopicId, LogOptions.Default, directory);
        for (int i = 0; i < 10; i++)
        {
            log.AppendAsLeader(_fixture.Batch(), 0);
        }

        log.SetHighWatermark(7);
        return log;
    }

    private static void Copy(PartitionLog log, PartitionLog future)
    {
        using LogReadResult read = log.Read(0, 1_000_000, log.LogEndOffset, minOneBatch: true);
        Assert.True(future.AppendAsFollower(read.Records).IsSuccess);
    }

    private LogManager Open() => LogManager.Open(new LogManagerOptions
    {
        Storage = _fixture.Storage,
        Directories = [First, Second],
        Time = _fixture.Clock,
        Random = new Prng(1),
        Warn = _warnings.Add,
    });
}
