using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Storage;
using KRaftSharp.Log.Verifying;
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
