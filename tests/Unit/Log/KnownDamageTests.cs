using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>A log's record of its known damage. The segments start at 0, 20 and 40.</summary>
public sealed class KnownDamageTests : IDisposable
{
    private readonly ManagerFixture _node = new();

    private string Folder => $"{_node.First}/orders-0";

    private string Middle => $"{Folder}/{20:D20}.log";

    private int BatchBytes => _node.Files.Batch(10).Length;

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Damage_IsMetByReads_IsNamedOnceAndKnownUntilItIsDeleted()
    {
        await _node.FillAsync(highWatermark: 60);
        Overwrite(BatchBytes + 100);

        Assert.Equal([20], LogFixture.Offsets(_node.Log, 20));
        Assert.Equal([ErrorCode.CorruptMessage, ErrorCode.CorruptMessage, ErrorCode.None], ErrorsAt(30, 35, 40));
        Assert.StartsWith($"{Middle} is corrupt at offsets 30 to 39.", Assert.Single(_node.Warnings));
        await _node.RestartAsync(isClean: true);
        Assert.Single(_node.Log.Damage);
        _node.Log.AdvanceLogStartOffset(40);
        Assert.Empty(_node.Log.Damage);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(70)]
    public async Task Segment_IsShortenedOrRemoved_FailsReadsUntilItIsPutBack(int? length)
    {
        await _node.FillAsync(highWatermark: 60);
        byte[] whole = _node.Files.Storage.ReadAllBytes(Middle);
        await _node.RestartAsync(
            isClean: true,
            length is { } kept ? () => File.WriteAllBytes(Middle, whole[..kept]) : () => File.Delete(Middle));
        await _node.RestartAsync(isClean: false);

        Assert.Equal([new DamagedRange(DamageKind.Hole, 20, 20, 40)], _node.Log.Damage);
        Assert.Equal([ErrorCode.None, ErrorCode.CorruptMessage, ErrorCode.None], ErrorsAt(19, 20, 40));
        await _node.RestartAsync(isClean: true, () => File.WriteAllBytes(Middle, whole));
        Assert.Empty(_node.Log.Damage);
        Assert.Equal(6, LogFixture.AllOffsets(_node.Log).Count);
    }

    [Fact]
    public async Task Log_WasRemoved_IsDamagedUntilItIsCopied()
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: true, () => Directory.Delete(Folder, recursive: true));
        PartitionLog log = _node.Manager.GetOrCreate(ManagerFixture.Orders, ManagerFixture.OrdersId, new());

        Assert.Single(log.Damage);
        Assert.True(log.AppendAsFollower(_node.Files.Batch(60)).IsSuccess);
        Assert.Empty(log.Damage);
    }

    [Fact]
    public async Task Truncation_AfterDamage_CutsAtItAndKeepsTheRest()
    {
        await _node.FillAsync(highWatermark: 60);
        Overwrite(RecordBatchLayout.LengthAt);

        _node.Log.TruncateTo(25);

        Assert.Equal([new DamagedRange(DamageKind.LostEnd, 20, 20, 25)], _node.Log.Damage);
        Assert.Equal(20, _node.Log.LogEndOffset);
        Assert.Single(_node.Strays);
    }

    [Fact]
    public async Task Lookup_ByTimeMeetsDamage_FailsAndLeavesTheLogOnline()
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.AdvanceLogStartOffset(20);
        Overwrite(RecordBatchLayout.LengthAt);

        var error = Assert.Throws<StorageException>(() => _node.Log.FindOffsetByTimestamp(0));

        Assert.Equal((StorageErrorKind.Damaged, false), (error.Kind, _node.Log.IsOffline));
    }

    [Fact]
    public async Task Read_ForSendfile_IsDeferredOnlyIfItStartsIntact()
    {
        await _node.FillAsync(highWatermark: 60);
        Overwrite(100);

        using LogReadResult damaged = _node.Log.Read(20, 9999, 60, minOneBatch: true, deferFromBytes: 1);
        using LogReadResult intact = _node.Log.Read(0, 9999, 60, minOneBatch: true, deferFromBytes: 1);

        Assert.Equal(ErrorCode.CorruptMessage, damaged.Error);
        Assert.IsType<FileBytes>(intact.Lease);
    }

    [Fact]
    public async Task Note_OfAReadThatATruncationOvertook_IsIgnored()
    {
        await _node.FillAsync(highWatermark: 0);
        int version = _node.Log.Segments[1].Version;
        _node.Log.TruncateTo(30);

        Assert.False(_node.Log.State.Damage.NoteUnreadable(_node.Log.Segments[1], version, new(BatchBytes, 30)));
        Assert.Empty(_node.Log.Damage);
    }

    [Fact]
    public async Task Notes_AreDamagedThemselves_DoNotStopAStartOrARead()
    {
        await _node.FillAsync(highWatermark: 60);
        Random random = new(1);
        for (int i = 0; i < 100; i++)
        {
            byte[] notes = [.. "0\n2\nHole 20 30 40\nUnreadable 0 10 20\n"u8];
            byte[] sums = [.. "0\n1\n20 1234\n"u8];
            byte[] listed = _node.Files.Storage.ReadAllBytes($"{Folder}/kraftsharp-segments");
            listed[random.Next(listed.Length)] ^= (byte)(1 << random.Next(8));
            notes[random.Next(notes.Length)] ^= (byte)(1 << random.Next(8));
            sums[random.Next(sums.Length)] ^= (byte)(1 << random.Next(8));
            await _node.RestartAsync(isClean: false, () =>
            {
                File.WriteAllBytes($"{Folder}/kraftsharp-damage", notes);
                File.WriteAllBytes($"{Folder}/kraftsharp-aborts", sums);
                File.WriteAllBytes($"{Folder}/kraftsharp-segments", listed);
            });

            Assert.Equal(6, LogFixture.AllOffsets(_node.Log).Count);
        }
    }

    private ErrorCode[] ErrorsAt(params long[] offsets) => Array.ConvertAll(offsets, offset =>
    {
        using LogReadResult read = _node.Log.Read(offset, 9999, 60, minOneBatch: true);
        return read.Error;
    });

    private void Overwrite(int position)
    {
        using IStorageFile file = _node.Files.Storage.Open(Middle, StorageOpenMode.Existing);
        file.Write([0x7f], position);
    }
}
