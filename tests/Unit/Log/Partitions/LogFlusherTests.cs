using KRaftSharp.Log;
using static KRaftSharp.Tests.Unit.Log.MemoryLogs;

namespace KRaftSharp.Tests.Unit.Log.Partitions;

public sealed class LogFlusherTests : IDisposable
{
    private readonly MemoryLogs _node = new();

    private PartitionLog Log => _node.Log;

    private WatchedDisk Disk => _node.Disk;

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Flush_EarlierFlushIsStillRunning_WaitsForIt()
    {
        await _node.FillAsync();
        _node.Append(Batches.Ten());
        Disk.HoldFlushes();

        Task[] flushes = [Log.FlushAsync().AsTask(), Log.FlushAsync().AsTask()];

        Assert.Equal((60, false), (Log.RecoveryPoint, flushes[1].IsCompleted));
        Disk.ReleaseFlushes();
        await Task.WhenAll(flushes);
        Assert.Equal(70, Log.RecoveryPoint);
    }

    [Fact]
    public async Task Flush_OfANewLog_CoversItsTopicIdAndItsName()
    {
        _node.Assign();
        _node.Append(Batches.Ten());
        Disk.Calls.Clear();

        await Log.FlushAsync();

        Assert.Contains($"flush {Folder}/partition.metadata", Disk.Calls);
        Assert.Equal(["sync /a", $"sync {Folder}"], Disk.Calls.Where(static call => call.Split(' ')[0] == "sync"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FlushOfRecords_InANewEpoch_WritesTheEpochFileOnlyAfterATruncation(bool truncates)
    {
        await _node.FillAsync();
        byte[] before = Disk.ReadAllBytes($"{Folder}/leader-epoch-checkpoint");
        Log.TruncateTo(truncates ? 50 : 60);
        Log.AppendAsLeader(Batches.Ten(), leaderEpoch: 9);

        await Log.FlushRecordsAsync();

        Assert.Equal(truncates, !before.SequenceEqual(Disk.ReadAllBytes($"{Folder}/leader-epoch-checkpoint")));
    }

    [Fact]
    public void Roll_SegmentHasIndexEntries_FlushesBothIndexes()
    {
        _node.Assign(new() { IndexIntervalBytes = 1 });
        _node.Append(Batches.Ten(), Batches.Ten());

        List<string> calls = Disk.CallsOf(Log.Roll);

        Assert.Contains($"flush {FileOf(0, ".index")}", calls);
        Assert.Contains($"flush {FileOf(0, ".timeindex")}", calls);
    }

    [Fact]
    public async Task IdleFlush_LogIsClosing_StartsNoFurtherFlush()
    {
        await _node.FillAsync();
        int before = _node.FlushCount;
        Disk.HoldFlushes();
        Task closing = Log.CloseAsync().AsTask();

        Task idle = Log.FlushIdleAsync();

        Disk.ReleaseFlushes();
        await Task.WhenAll(closing, idle);
        Assert.Equal(before + 1, _node.FlushCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task PreallocatedSegment_RollsOrCloses_GivesItsSpareBytesBack(bool rolls)
    {
        _node.Assign(new() { IsPreallocated = true, SegmentBytes = 5000 });
        _node.Append(Batches.Ten());
        Assert.Equal(5000, Disk.SizeOf(FileOf(0)));

        if (rolls)
        {
            Log.Roll();
        }

        await Log.CloseAsync();
        Assert.Equal(Batches.TenBytes, Disk.SizeOf(FileOf(0)));
    }

    [Fact]
    public async Task Flush_TieringWasSwitchedOn_WritesTheSecondFileOfTheEpochs()
    {
        await _node.FillAsync();

        Log.UpdateOptions(new() { Tiering = new() });
        await Log.FlushAsync();

        Assert.Equal(
            Disk.ReadAllBytes($"{Folder}/leader-epoch-checkpoint"), Disk.ReadAllBytes($"{Folder}/kraftsharp-epochs"));
    }

    [Fact]
    public async Task Flush_ItsSegmentIsDroppedMeanwhile_LeavesNoTransactionIndex()
    {
        await _node.FillAsync();
        Log.Roll();
        _node.Append(Batches.Of(Batches.Transaction(0)), Batches.Marker(isCommit: false));
        Disk.HoldFlushes();
        Task flush = Log.FlushAsync().AsTask();

        Log.TruncateTo(50);
        Disk.ReleaseFlushes();
        await flush;

        Assert.False(Disk.FileExists(FileOf(60, ".txnindex")));
    }

    [Fact]
    public async Task FlushMarker_TopicDoesNotFlushEachRecord_IsNotWritten()
    {
        await _node.FillAsync();

        Log.FlushMarker.SetIfFlushed();

        Assert.False(Log.FlushMarker.IsSet);
    }

    [Fact]
    public async Task Flush_OnlyRecordsAreNew_FlushesOnlyTheirFile()
    {
        await _node.FillAsync();
        _node.Append(Batches.Ten());
        Disk.Calls.Clear();

        await Log.FlushAsync();

        Assert.Equal([$"flush {FileOf(40)}"], Disk.Calls);
    }

    [Fact]
    public async Task FlushMarker_TopicStopsFlushingEachRecord_IsRemoved()
    {
        await _node.FillAsync(new() { FlushMessages = 1 });
        Log.FlushMarker.SetIfFlushed();
        Assert.True(Log.FlushMarker.IsSet);

        Log.UpdateOptions(LogOptions.Default);

        Assert.False(Disk.FileExists($"{Folder}/{FlushMarker.FileName}"));
    }
}
