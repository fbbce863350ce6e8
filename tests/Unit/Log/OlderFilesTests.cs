using System.Buffers.Binary;
using KRaftSharp.Log;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A start that meets files of different ages. The segments start at 0, 20 and 40.</summary>
public sealed class OlderFilesTests : IDisposable
{
    private static readonly long[] All = [0, 10, 20, 30, 40, 50];

    private readonly ManagerFixture _node = new();

    private string Folder => $"{_node.First}/orders-0";

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Segment_IsBackAfterItsDeletion_IsSetAside()
    {
        await _node.FillAsync(highWatermark: 60);
        Action putBack = Save(Segment(0));
        _node.Log.AdvanceLogStartOffset(40);
        _node.Log.DeleteSegmentsBelowLogStart();

        await _node.RestartAsync(isClean: true, putBack);

        Assert.Equal((40, 1), (_node.Log.Segments[0].BaseOffset, _node.Strays.Count));
        Assert.Empty(_node.Log.Damage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Segment_LiesInsideAnother_IsSetAsideOrLeavesADoubt(bool hasList)
    {
        await _node.FillAsync(highWatermark: 60);
        byte[] bytes = _node.Files.Storage.ReadAllBytes(Segment(20));

        await _node.RestartAsync(isClean: true, () =>
        {
            File.WriteAllBytes(Segment(30), bytes[(bytes.Length / 2)..]);
            File.Delete($"{Folder}/{(hasList ? "nothing" : "kraftsharp-segments")}");
        });

        Assert.Equal(All, LogFixture.AllOffsets(_node.Log));
        Assert.Equal(hasList ? [] : [DamageKind.Differs], _node.Log.Damage.Select(range => range.Kind));
        Assert.Single(_node.Strays);
    }

    [Fact]
    public async Task Segment_HasMoreBatchesThanListed_IsAHole()
    {
        await _node.FillAsync(highWatermark: 60);
        byte[] next = _node.Files.Storage.ReadAllBytes(Segment(20));

        await _node.RestartAsync(isClean: true, () => File.AppendAllBytes(Segment(0), next));

        Assert.Equal([new DamagedRange(DamageKind.Hole, 0, 0, 20)], _node.Log.Damage);
        Assert.Equal(2 * next.Length, Assert.Single(_node.Strays).SizeBytes);
    }

    [Fact]
    public async Task Segment_OfACompactedLogGetsAnotherSizeWhileItIsOpen_IsNotServed()
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.UpdateOptions(new LogOptions { IsCompacted = true });
        _node.Log.Segments[1].File.Truncate(_node.Log.Segments[1].SizeBytes / 2);

        using LogReadResult read = _node.Log.Read(20, 1, 60, minOneBatch: true);

        Assert.Equal(ErrorCode.CorruptMessage, read.Error);
        Assert.Equal([new DamagedRange(DamageKind.Unreadable, 20, 20, 40)], _node.Log.Damage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task FirstSegment_IsLostWithTheList_IsAHole(bool isClean)
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.Manager.CheckpointAsync();

        await _node.RestartAsync(isClean, () =>
        {
            Array.ForEach(SegmentFiles.PathsOf(Folder, 0), File.Delete);
            File.Delete($"{Folder}/kraftsharp-segments");
        });

        Assert.Equal([new DamagedRange(DamageKind.Hole, 0, 0, 20)], _node.Log.Damage);
    }

    [Fact]
    public async Task Copy_IsGivenUpInsideAGap_EndsAtItsLastBatch()
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: true, () =>
        {
            Array.ForEach(SegmentFiles.PathsOf(Folder, 20), File.Delete);
            File.Delete($"{Folder}/kraftsharp-segments");
        });

        _node.Log.GiveUp(29, new OwnCut("they differ", Keeps: true));

        Assert.Equal([new DamagedRange(DamageKind.LostEnd, 0, 20, 60)], _node.Log.Damage);
    }

    [Fact]
    public async Task Segment_AppearsWhileTheLogIsOpen_IsSetAsideByTheScan()
    {
        await _node.FillAsync(highWatermark: 60);
        File.WriteAllBytes(Segment(30), _node.Files.Storage.ReadAllBytes(Segment(20)));

        await new LogVerification(new CleanerTarget(_node.Log, static run => run()), 0, static _ => { }).StepAsync();

        Assert.Equal((false, 1), (File.Exists(Segment(30)), _node.Strays.Count));
    }

    [Fact]
    public async Task List_IsAnOlderCopy_OverrulesNoSegment()
    {
        await _node.FillAsync(highWatermark: 0);
        Action putBack = Save($"{Folder}/kraftsharp-segments");
        _node.Log.TruncateTo(10);
        for (int i = 0; i < 5; i++)
        {
            _node.Log.Roll();
            _node.Log.AppendAsLeader(_node.Files.Batch(10), 0);
        }

        await _node.RestartAsync(isClean: true, putBack);

        Assert.Equal(All, LogFixture.AllOffsets(_node.Log));
        Assert.Empty(_node.Strays);
    }

    [Theory]
    [InlineData(OffsetCheckpoint.RecoveryPoints)]
    [InlineData(OffsetCheckpoint.LogStarts)]
    public async Task Checkpoint_IsOlderThanTheMark_MakesTheShutdownUnclean(string name)
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: true);
        Assert.True(_node.Manager.HadCleanShutdown);
        Action putBack = Save($"{_node.First}/{name}");
        _node.Log.AdvanceLogStartOffset(5);
        _node.Log.AppendAsLeader(_node.Files.Batch(10), 0);

        await _node.RestartAsync(isClean: true, putBack);

        Assert.False(_node.Manager.HadCleanShutdown);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Epochs_AreAnOlderCopy_AreRebuilt(bool isClean)
    {
        await _node.FillAsync(highWatermark: 60);
        Action putBack = Save($"{Folder}/{SegmentFiles.LeaderEpochCheckpoint}");
        _node.Log.AppendAsLeader(_node.Files.Batch(10), 2);
        _node.Log.Roll();
        _node.Log.AppendAsLeader(_node.Files.Batch(10), 3);
        await _node.Log.FlushAsync();
        await _node.Manager.CheckpointAsync();

        await _node.RestartAsync(isClean, putBack);

        Assert.Equal([new(0, 0), new(2, 60), new(3, 70)], _node.Log.Epochs.Entries);
    }

    [Fact]
    public async Task FlushedEnd_IsGoneAfterAKill_StaysDamageOverRestarts()
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.Manager.CheckpointAsync();

        await _node.RestartAsync(isClean: false, () => File.Delete(Segment(40)));
        await _node.RestartAsync(isClean: true);

        Assert.Equal([new DamagedRange(DamageKind.LostEnd, 20, 40, 60)], _node.Log.Damage);
    }

    [Fact]
    public async Task Truncation_IsFollowedByAKill_IsNoDamage()
    {
        await _node.FillAsync(highWatermark: 10);
        await _node.Manager.CheckpointAsync();
        _node.Log.TruncateTo(30);

        await _node.RestartAsync(isClean: false);

        Assert.Empty(_node.Log.Damage);
    }

    [Theory]
    [InlineData(true, 60)]
    [InlineData(false, 1060)]
    public async Task LastOffset_HasGrownAfterAKill_IsDoubtedAndRestoredIfACheckpointProvesIt(bool isProven, long end)
    {
        await _node.FillAsync(highWatermark: 60);
        await (isProven ? _node.Manager.CheckpointAsync() : default);
        byte[] bytes = _node.Files.Storage.ReadAllBytes(Segment(40));
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(bytes.Length / 2), 1050);

        await _node.RestartAsync(isClean: false, () => File.WriteAllBytes(Segment(40), bytes));

        Assert.Equal((end, 50), (_node.Log.LogEndOffset, _node.Log.FetchOffset));
    }

    [Fact]
    public async Task FirstBlock_OfTheActiveSegmentIsZeroed_IsDamageAndAppendsGoOn()
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.AppendAsLeader(_node.Files.Batch(10), 0);
        await _node.RestartAsync(isClean: true, () =>
        {
            using FileStream file = File.OpenWrite(Segment(40));
            file.Write(new byte[100]);
        });

        Assert.True(_node.Log.AppendAsLeader(_node.Files.Batch(10), 0).IsSuccess);
        Assert.Equal(40, Assert.Single(_node.Log.Damage).FirstOffset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cut_OfCommittedRecords_IsAConditionUntilTheyAreBackOrTheStrayIsGone(bool areBack)
    {
        await _node.FillAsync(highWatermark: 60);
        byte[] cut = _node.Files.Storage.ReadAllBytes(Segment(40));
        _node.Log.TruncateTo(40);
        await _node.RestartAsync(isClean: true);
        await _node.Manager.CheckpointAsync();
        Condition lost = Assert.Single(_node.Conditions.Read());
        Assert.Contains("offsets 40 to 59", lost.Cause, StringComparison.Ordinal);

        if (areBack)
        {
            _node.Log.AppendAsFollower(cut);
        }
        else
        {
            Directory.Delete(lost.Subject, recursive: true);
        }

        await _node.Manager.CheckpointAsync();
        Assert.Empty(_node.Conditions.Read());
    }

    [Fact]
    public async Task Records_AreAllDeleted_FreeTheActiveSegment()
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.AdvanceLogStartOffset(60);

        _node.Log.DeleteSegmentsBelowLogStart();

        Assert.Equal((0, 60), (_node.Log.SizeBytes, _node.Log.LogEndOffset));
    }

    [Fact]
    public async Task Segment_HasATimeInTheFuture_IsAConditionOfRetention()
    {
        await _node.FillAsync(highWatermark: 60);

        _node.Log.ApplyRetention(_node.Log.MaxTimestampMs - (2 * 86_400_000L));

        Assert.Equal("retention-blocked", Assert.Single(_node.Conditions.Read()).Code);
        _node.Log.AdvanceLogStartOffset(20);
        Assert.Empty(_node.Conditions.Read());
    }

    private string Segment(long offset) => $"{Folder}/{offset:D20}.log";

    private Action Save(string path)
    {
        byte[] bytes = _node.Files.Storage.ReadAllBytes(path);
        return () => File.WriteAllBytes(path, bytes);
    }
}
