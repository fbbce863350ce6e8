using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Scans of real files. The first segment has 600 batches of one record, and takes several steps.</summary>
public sealed class LogVerificationTests : IDisposable
{
    private const int Batches = 600;

    private readonly ManagerFixture _node = new();
    private readonly List<Finding> _findings = [];
    private readonly int _batchBytes;

    public LogVerificationTests()
    {
        _node.Manager.GetOrCreate(
            ManagerFixture.Orders, ManagerFixture.OrdersId, new LogOptions { FileDeleteDelayMs = 0 }, _node.First);
        Append(Batches, valueBytes: 4200);
        _batchBytes = (int)(Log.SizeBytes / Batches);
        Log.Roll();
    }

    private PartitionLog Log => _node.Log;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(100)]
    [InlineData(RecordBatchLayout.LengthAt)]
    [InlineData(RecordBatchLayout.PartitionLeaderEpochAt)]
    public async Task Scan_SeveralBatchesAreDamaged_NamesEach(int position)
    {
        Overwrite(".log", (7 * _batchBytes) + position);
        Overwrite(".log", (500 * _batchBytes) + position);

        await FinishAsync(Start());

        Assert.Equal([(7, 8), (500L, 501L)], Log.Damage.Select(range => (range.FirstOffset, range.EndOffset)));
        Assert.Equal([FindingKind.Damaged, FindingKind.Damaged], _findings.Select(one => one.Kind));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Scan_OpenFileIsRemovedOrReplaced_NamesAllItsOffsets(bool isReplaced)
    {
        _node.Files.Storage.Delete(PathOf(".log"));
        if (isReplaced)
        {
            _node.Files.Storage.WriteAtomically(PathOf(".log"), []);
        }

        await FinishAsync(Start());

        Assert.Equal(Batches, Log.Damage.Sum(range => range.EndOffset - range.FirstOffset));
        Assert.InRange(Log.Damage.Count, 1, 50);
    }

    [Theory]
    [InlineData(".index", false)]
    [InlineData(".index", true)]
    [InlineData(".timeindex", false)]
    [InlineData(".timeindex", true)]
    [InlineData(".txnindex", false)]
    [InlineData(".txnindex", true)]
    public async Task Scan_IndexIsDamagedOrRemoved_WritesTheSameBytesAgain(string suffix, bool isRemoved)
    {
        await Log.FlushAsync();
        Log.Segments[0].Aborted.AppendIfNew(new(7, 1, 2, 3));
        Log.State.Segments.IsDirectoryDirty = true; // as after the roll
        await Log.FlushAsync();
        byte[] intact = _node.Files.Storage.ReadAllBytes(PathOf(suffix));
        Overwrite(suffix, 20);
        if (isRemoved)
        {
            _node.Files.Storage.Delete(PathOf(suffix));
        }

        await FinishAsync(Start());
        await FinishAsync(Start());

        Assert.Equal(FindingKind.Rebuilt, Assert.Single(_findings).Kind);
        Assert.Equal(intact, _node.Files.Storage.ReadAllBytes(PathOf(suffix)));
        Assert.Equal((3L, 3 * _batchBytes), Log.Segments[0].Offsets.Lookup(3));
    }

    [Theory]
    [InlineData("truncation")]
    [InlineData("reset")]
    [InlineData("retention")]
    [InlineData("deletion")]
    public async Task Scan_OwnerChangesTheSegmentBetweenSteps_FindsNothing(string change)
    {
        await Log.FlushAsync();
        LogVerification check = Start();
        await check.StepAsync();
        switch (change)
        {
            case "truncation":
                Log.TruncateTo(100);
                Append(Batches, valueBytes: 3000);
                break;
            case "reset":
                Log.TruncateFullyAndStartAt(0);
                Append(Batches, valueBytes: 3000);
                break;
            case "retention":
                Log.AdvanceLogStartOffset(Log.SetHighWatermark(Batches));
                Assert.Equal(1, Log.DeleteSegmentsBelowLogStart());
                break;
            default:
                _node.Manager.Delete(ManagerFixture.Orders);
                break;
        }

        await FinishAsync(check);

        Assert.Empty(_findings);
        Assert.Empty(_node.Warnings);
        Assert.Equal(change != "deletion", check.IsDone);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(2)]
    [InlineData(RecordBatchLayout.LengthAt)]
    public void Read_DamageIsFarInsideIt_EndsBeforeIt(int position)
    {
        Overwrite(SegmentFiles.Log, (200 * _batchBytes) + position);

        using LogReadResult before = Log.Read(0, (199 * _batchBytes) + 9, Batches, true, deferFromBytes: 1);
        using LogReadResult across = Log.Read(0, 300 * _batchBytes, Batches, true, deferFromBytes: 1);

        Assert.IsType<FileBytes>(before.Lease);
        Assert.Equal(200 * _batchBytes, across.Records.Length);
        Assert.Equal(200, Assert.Single(Log.Damage).FirstOffset);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(30_001, true)]
    public void Read_RotKeepsTheTimeOfTheFile_IsCheckedUnlessFresh(int ageMs, bool isChecked)
    {
        Overwrite(SegmentFiles.Log, (200 * _batchBytes) + 100);
        File.SetLastWriteTimeUtc(PathOf(SegmentFiles.Log), _node.Files.Clock.GetUtcNow().UtcDateTime);
        _node.Files.Clock.Advance(ageMs);

        Log.Read(0, 300 * _batchBytes, Batches, true, deferFromBytes: 1).Dispose();

        Assert.Equal(isChecked, Log.Damage.Count > 0);
    }

    [Fact]
    public async Task Upload_TimeIndexIsDamaged_TakesARebuiltOne()
    {
        byte[] intact = Log.Segments[0].Times.File.ToBytes();
        Overwrite(SegmentFiles.TimeIndex, 125);
        await _node.RestartAsync(isClean: true);
        using SealedSegment source = Log.TakeSealed(0)!;
        Assert.NotEqual(intact, source.TimeIndex);
        RemoteSegment copy = new()
        {
            Partition = new("orders", ManagerFixture.OrdersId, 0),
            Id = new(3, 4),
            StartOffset = 0,
            EndOffset = source.EndOffset,
            MaxTimestampMs = source.MaxTimestampMs,
            SizeBytes = source.SizeBytes,
            Epochs = source.Epochs,
            State = RemoteSegmentState.CopyStarted,
        };

        Assert.Null(await CopyCheck.FindDamageAsync(source, copy, default));

        Assert.Equal(intact, source.TimeIndex);
    }

    /// <summary>The first use of a segment sees a newer record shortly after the last entry, and the scan any.
    /// </summary>
    [Theory]
    [InlineData(300, true)]
    [InlineData(1100, false)]
    public async Task TimeIndex_HasLostTheNewestRecordOfABackfill_IsRebuilt(int older, bool isSeenAtOnce)
    {
        long newestMs = _node.Files.Clock.NowMs + 1;
        for (int i = 0; i < older + 10; i++)
        {
            byte[] batch = _node.Files.Batch(1, 4200, i == older ? newestMs : newestMs - 1000);
            Assert.True(Log.AppendAsLeader(batch, 0).IsSuccess);
        }

        Log.Roll();
        Append(1, valueBytes: 1);
        string path = Log.Segments[1].Times.File.Path;
        await _node.RestartAsync(isClean: true, () => File.WriteAllBytes(path, File.ReadAllBytes(path)[..12]));
        Assert.Equal(isSeenAtOnce, Log.Segments[1].MaxTimestampMs == newestMs);

        await FinishAsync(Start());

        Assert.Equal(Batches + older, Log.FindOffsetByTimestamp(newestMs)?.Offset);
        Assert.Equal(24, new FileInfo(path).Length);
    }

    [Fact]
    public void Checkpoint_IsDamaged_IsIgnoredOrUsable()
    {
        (IStorage storage, string path) = (_node.Files.Storage, $"{_node.First}/{ScanCheckpoint.FileName}");
        ScanCheckpoint written = new(1_700_000_000_000, 5, ManagerFixture.Orders, 40);
        written.Write(storage, _node.First);
        Assert.Equal(written, ScanCheckpoint.TryRead(storage, _node.First));
        byte[] intact = storage.ReadAllBytes(path);
        for (int bit = 0; bit < intact.Length * 8; bit++)
        {
            byte[] bytes = [.. intact];
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(path, bytes);

            Assert.True(ScanCheckpoint.TryRead(storage, _node.First) is null or { StartedMs: >= 0, Offset: >= 0 });
        }
    }

    private static async Task FinishAsync(LogVerification check)
    {
        do
        {
            await check.StepAsync();
        }
        while (!check.IsDone && !check.Log.IsClosed);
    }

    private LogVerification Start() => new(new CleanerTarget(Log, static action => action()), 0, _findings.Add);

    private string PathOf(string suffix) => SegmentFiles.Path(Log.Directory, 0, suffix);

    private void Append(int batches, int valueBytes)
    {
        for (int i = 0; i < batches; i++)
        {
            _node.Files.Clock.Advance(1);
            Assert.True(Log.AppendAsLeader(_node.Files.Batch(1, valueBytes), 0).IsSuccess);
        }
    }

    private void Overwrite(string suffix, int position)
    {
        using IStorageFile file = _node.Files.Storage.Open(PathOf(suffix), StorageOpenMode.Existing);
        file.Write([0x7f], position);
    }
}
