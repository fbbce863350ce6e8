using KRaftSharp.Log;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using static KRaftSharp.Tests.Unit.Log.MemoryLogs;

namespace KRaftSharp.Tests.Unit.Log.Directories;

public sealed class DirectoryLoaderTests : IDisposable
{
    private readonly MemoryLogs _node = new();

    private PartitionLog Log => _node.Log;

    private WatchedDisk Disk => _node.Disk;

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Start_EveryDirectoryFails_Fails()
    {
        await _node.FillAsync();

        await Assert.ThrowsAsync<StorageException>(() => _node.RestartAsync(isClean: true, () => Disk.Fail("sync")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_OnlyAfterAnUncleanStop_ReportsTheRecoveredOffsets(bool isClean)
    {
        await _node.FillAsync();

        await _node.RestartAsync(isClean);

        Assert.Equal(isClean ? [] : ["orders-0: recovered 0..60 after an unclean stop"], _node.Reports);
    }

    [Fact]
    public async Task Start_CheckpointHasChangedSinceTheShutdown_WarnsThatItCountsAsUnclean()
    {
        await _node.FillAsync();

        await _node.RestartAsync(isClean: true, () => Disk.Delete($"/a/{OffsetCheckpoint.LogStarts}"));

        Assert.StartsWith("/a has other files than at its clean shutdown", Assert.Single(_node.Warnings));
    }

    [Fact]
    public async Task Start_FindsTheFolderOfADeletedLog_RemovesIt()
    {
        await _node.FillAsync();
        _node.Manager.Delete(Orders);
        Assert.Single(Disk.ListDirectories("/a"));

        await _node.RestartAsync(isClean: true);

        Assert.Empty(Disk.ListDirectories("/a"));
    }

    [Fact]
    public async Task Start_FindsAStrayLog_Warns()
    {
        await _node.FillAsync();
        _node.Manager.SetAside(Orders, "of a test");

        await _node.RestartAsync(isClean: true, _node.Warnings.Clear);

        Assert.StartsWith("/a holds 1 stray log(s).", Assert.Single(_node.Warnings));
    }

    [Fact]
    public async Task NewLog_AnotherDirectoryIsOffline_IsMarkedAsAReplacementUntilAStartHasSeenBoth()
    {
        _node.Manager.TakeOffline(_node.Manager.Directories[1]);

        _node.Assign();
        Assert.True(ReplacementMarker.Exists(Disk, Folder));

        await _node.RestartAsync(isClean: true);
        Assert.False(ReplacementMarker.Exists(Disk, Folder));
    }

    [Fact]
    public void NewLog_DiskHasTooFewInodes_IsRefused()
    {
        Disk.FreeInodes = 999;

        Assert.Contains("too few free inodes", Assert.Throws<FolderTakenException>(() => _node.Assign()).Message);
        Assert.False(Disk.DirectoryExists(Folder));
    }

    [Fact]
    public async Task Log_WasLoadedWithoutATopicId_GetsItAndKeepsItsRecords()
    {
        await _node.FillAsync();
        await _node.RestartAsync(isClean: true, () => Disk.Delete($"{Folder}/partition.metadata"));

        _node.Assign();

        Assert.Equal((OrdersId, 60), (PartitionMetadata.Read(Disk, Folder), Log.LogEndOffset));
    }

    [Fact]
    public async Task Delete_CompactedLog_FlushesItsDirectoryAndLeavesTheCleanerCheckpoint()
    {
        await _node.FillAsync();
        await Log.MarkCleaned(40);
        _node.Manager.WriteCleanerCheckpoint(Log);

        Assert.Contains("sync /a", Disk.CallsOf(() => _node.Manager.Delete(Orders)));
        Assert.Null(_node.Checkpointed(OffsetCheckpoint.CleanedTo));
    }

    [Fact]
    public void TakeOffline_DirectoryIsOfflineAlready_ReturnsFalse()
    {
        Assert.True(_node.Manager.TakeOffline(_node.Manager.Directories[0]));
        Assert.False(_node.Manager.TakeOffline(_node.Manager.Directories[0]));
    }

    [Fact]
    public async Task Shutdown_ReplicaHasLearnedItsHighWatermark_RemovesTheUnconfirmedEnd()
    {
        await _node.FillAsync();
        await _node.RestartAsync(isClean: false);
        await _node.RestartAsync(isClean: true);
        Assert.Equal(60, _node.Checkpointed(OffsetCheckpoint.UnconfirmedEnds));

        Log.SetHighWatermark(60);
        await _node.RestartAsync(isClean: true);

        Assert.Null(_node.Checkpointed(OffsetCheckpoint.UnconfirmedEnds));
    }

    [Fact]
    public async Task Move_IsCancelledWhileItsCopyCloses_KeepsTheLogWhereItIs()
    {
        await CopyAsync();
        Disk.HoldFlushes();
        bool isCancelled = false;
        Task promotion = _node.Manager.PromoteFutureAsync(Orders, () => isCancelled);

        isCancelled = true;
        Disk.OnCall = static call => Assert.NotEqual("replace /b/log-start-offset-checkpoint", call);
        Disk.ReleaseFlushes();
        await promotion;

        Assert.Equal(Folder, Log.Directory);
        Assert.Empty(Disk.ListDirectories("/b"));
    }

    [Fact]
    public async Task Move_Completes_CopyHasTheTopicId()
    {
        await CopyAsync();

        await _node.Manager.PromoteFutureAsync(Orders);

        Assert.Equal(OrdersId, PartitionMetadata.Read(Disk, "/b/orders-0"));
    }

    [Fact]
    public async Task Restore_StrayLogRepeatsOffsets_CountsTheRestOfTheSegmentAsSkipped()
    {
        await _node.FillAsync();
        Disk.Overwrite(FileOf(40), Batches.TenBytes, Batches.Ten(45));
        _node.Manager.SetAside(Orders, "of a test");
        StrayRestorer restorer = new(Disk, ["/a", "/b"], _node.Clock, new Prng(2));

        RestoreResult result = await restorer.RestoreAsync(_node.Strays[0], Orders, replaces: false);

        Assert.Equal((50, Batches.TenBytes), (result.LogEndOffset, result.SkippedBytes));
    }

    [Fact]
    public async Task Restore_IntoANewTopic_RestartsItsEpochsAndAbortsItsOpenTransaction()
    {
        _node.Assign();
        _node.Replicate(Batches.Of(Batches.Transaction(0) with { PartitionLeaderEpoch = 5 }));
        _node.Manager.SetAside(Orders, "of a test");
        _node.Manager.GetOrCreate(Orders, new Uuid(3, 4), LogOptions.Default, "/a");
        StrayRestorer restorer = new(Disk, ["/a", "/b"], _node.Clock, new Prng(2));

        await restorer.RestoreAsync(_node.Strays[0], Orders, replaces: false);
        await _node.RestartAsync(isClean: false);

        Assert.Equal((0, 11, 1), (Log.LatestEpoch, Log.LogEndOffset, Log.AbortedCount));
    }

    [Fact]
    public async Task Deletion_Fails_IsRepeated()
    {
        await _node.FillAsync(new() { FileDeleteDelayMs = 0 });
        Log.AdvanceLogStartOffset(20);
        Disk.Fail($"delete {FileOf(0)}");
        Log.DeleteSegmentsBelowLogStart();
        Assert.True(Disk.FileExists(FileOf(0, ".log.deleted")));

        Disk.OnCall = null;
        _node.Clock.Advance(15_000);

        Assert.False(Disk.FileExists(FileOf(0, ".log.deleted")));
    }

    /// <summary>Writes a log, and a complete copy of it in the other directory.</summary>
    private async Task<PartitionLog> CopyAsync()
    {
        await _node.FillAsync();
        PartitionLog future = _node.Manager.CreateFuture(Log, _node.Manager.Directories[1]);
        Assert.True(future.AppendAsFollower(Batches.Ten(50)).IsSuccess);
        return future;
    }
}
