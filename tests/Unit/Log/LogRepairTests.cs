using KRaftSharp.Log;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Repairs from sources that mislead. The segments start at 0, 20 and 40, and have two batches each.</summary>
public sealed class LogRepairTests : IDisposable
{
    private static readonly long[] All = [0, 10, 20, 30, 40, 50];

    private readonly ManagerFixture _node = new();

    private string Folder => $"{_node.First}/orders-0";

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(0, true)]
    [InlineData(20, true)]
    [InlineData(0, false)]
    public async Task Segment_IsRemovedWithItsIndexes_IsAHoleAndIsCopied(long segment, bool isClean)
    {
        await LoseAsync(segment, isClean);
        Assert.Equal([new DamagedRange(DamageKind.Hole, segment, segment, segment + 20)], _node.Log.Damage);

        Assert.True(await RepairAsync([Source(All)]));

        await AssertHasAsync(All);
    }

    [Theory]
    [InlineData("flips a bit")]
    [InlineData("has another history")]
    [InlineData("dies")]
    public async Task Source_IsBad_ChangesNothing(string fault)
    {
        await LoseAsync(20);
        RepairSource source = fault switch
        {
            "flips a bit" => Source(All, static batch => batch[^1] ^= 1),
            "dies" => Source([20]),
            _ => Source(All, static batch => RecordBatchMutator.SetPartitionLeaderEpoch(batch, 7)),
        };

        Assert.False(await RepairAsync([source]));

        Assert.Single(_node.Log.Damage);
        Assert.Empty(Directory.GetFiles(Folder, "*.tmp"));
        Assert.True(await RepairAsync([source, Source(All)]));
        await AssertHasAsync(All);
    }

    [Fact]
    public async Task Source_HasAnUnnoticedHole_IsNotCopied()
    {
        await LoseAsync(20);

        Assert.False(await RepairAsync([Source([0, 50]), Source([])]));
        Assert.True(await RepairAsync([Source([0, 50]), Source(All)]));

        await AssertHasAsync(All);
    }

    [Fact]
    public async Task Gap_IsOnAllOtherReplicas_IsNoDamage()
    {
        await LoseAsync(20);

        Assert.True(await RepairAsync([Source([20, 40]), Source([20, 40])]));

        await AssertHasAsync([0, 10, 20, 40, 50]);
    }

    [Fact]
    public async Task Source_HasCompactedMore_NoDeletedValueStays()
    {
        await LoseAsync(20);
        _node.Log.UpdateOptions(new LogOptions { IsCompacted = true });

        Assert.True(await RepairAsync([Source([10, 30, 40])]));

        await AssertHasAsync([10, 30, 40, 50]);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Offset_MovesInsideAGap_IsFoundAndCopiedOrAccepted(bool byCleaner, bool hasSource)
    {
        await LoseAsync(20);
        Assert.True(await RepairAsync([Source([20, 40])]));
        string path = $"{Folder}/{20:D20}.log";
        byte[] bytes = _node.Files.Storage.ReadAllBytes(path);
        bytes[7] ^= 1;
        await _node.RestartAsync(isClean: true, () => File.WriteAllBytes(path, bytes));

        using SegmentBatches batches = new(_node.Log.Segments[1], _node.Log.State.Damage, 20, 1000);
        LogVerification scan = new(new CleanerTarget(_node.Log, static action => action()), 0, static _ => { });
        while (byCleaner ? batches.MoveNext() : !scan.IsDone)
        {
            await (byCleaner ? Task.CompletedTask : scan.StepAsync());
        }

        await _node.RestartAsync(isClean: true);
        Assert.Equal([new DamagedRange(DamageKind.Moved, 20, 20, 40)], _node.Log.Damage);
        Assert.False(await RepairAsync([]));
        Assert.True(await RepairAsync(hasSource ? [Source([20, 40])] : [], acceptsLoss: !hasSource));
        await AssertHasAsync([0, 10, hasSource ? 20 : 21, 40, 50]);
    }

    [Fact]
    public async Task Segment_IsRemovedWhileItsDescriptorIsClosed_IsCopied()
    {
        _node.Files.Storage = new DiskStorage(maxOpenFiles: 1);
        await _node.RestartAsync(isClean: true);
        await _node.FillAsync(highWatermark: 60);
        Assert.Equal([0, 10], LogFixture.Offsets(_node.Log, 0));
        Assert.Equal([40, 50], LogFixture.Offsets(_node.Log, 40));
        Remove(20);

        using LogReadResult read = _node.Log.Read(20, 9999, 60, minOneBatch: true);

        Assert.Equal((ErrorCode.CorruptMessage, false), (read.Error, _node.Log.IsOffline));
        Assert.True(await RepairAsync([Source(All)]));
        await AssertHasAsync(All);
    }

    [Fact]
    public async Task Loss_IsAccepted_KeepsTheOtherRecordsAndTheOldFile()
    {
        await _node.FillAsync(highWatermark: 60);
        string path = $"{Folder}/{40:D20}.log";
        byte[] bytes = _node.Files.Storage.ReadAllBytes(path);
        bytes[100] ^= 1;
        await _node.RestartAsync(isClean: true, () => File.WriteAllBytes(path, bytes));
        _node.Log.Read(40, 9999, 60, minOneBatch: true).Dispose();

        Assert.False(await RepairAsync([]));
        Assert.True(await RepairAsync([], acceptsLoss: true));

        await AssertHasAsync(All);
        byte[] after = _node.Files.Storage.ReadAllBytes(path);
        Assert.Equal(bytes[(bytes.Length / 2)..], after[RecordBatchLayout.HeaderSize..]);
        Assert.Equal(bytes.Length, Assert.Single(_node.Strays).SizeBytes);
    }

    [Fact]
    public async Task Segment_ExpiredUnderApacheKafkaWithoutALogStart_OnlyALaterLossIsDamage()
    {
        await _node.FillAsync(highWatermark: 60);

        await _node.RestartAsync(isClean: true, () =>
        {
            Remove(0);
            File.WriteAllText($"{_node.First}/{OffsetCheckpoint.LogStarts}", "0\n0\n");
            File.WriteAllText($"{_node.First}/{OffsetCheckpoint.RecoveryPoints}", "0\n1\norders 0 60\n");
        });
        Assert.Empty(_node.Log.Damage);

        await _node.RestartAsync(isClean: true, () => File.Delete($"{Folder}/{20:D20}.log"));
        Assert.Equal(20, Assert.Single(_node.Log.Damage).FirstOffset);
    }

    [Theory]
    [InlineData(OffsetCheckpoint.LogStarts)]
    [InlineData(OffsetCheckpoint.CleanedTo)]
    public async Task Segment_WasDeletedByApacheKafka_IsNoDamage(string checkpoint)
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: true, () =>
        {
            Remove(0);
            File.WriteAllText($"{_node.First}/{checkpoint}", "0\n1\norders 0 20\n");
        });

        Assert.Empty(_node.Log.Damage);
        Assert.Equal(20, _node.Log.LocalStartOffset);
    }

    [Fact]
    public void Checkpoint_HasAFlippedBitOrIsShortened_GivesNoOtherOffset()
    {
        byte[] file = CheckpointSeal.Add([.. "0\n1\norders 0 1234\n"u8]);
        Assert.Equal("1234", CheckpointText.TryParse(file, 3)![0][2]);
        for (int bit = 0; bit < 8 * file.Length; bit++)
        {
            byte[] flipped = [.. file];
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));

            Assert.Null(CheckpointText.TryParse(file[..(bit / 8)], 3));
            Assert.False(
                long.TryParse(CheckpointText.TryParse(flipped, 3)?[0][2], out long read) && read != 1234, $"{bit}");
        }
    }

    private async Task LoseAsync(long segment, bool isClean = true)
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.Manager.CheckpointAsync();
        await _node.RestartAsync(isClean, () => Remove(segment));
    }

    // Under Wine 8, the search pattern NAME.* finds nothing.
    private void Remove(long segment) => Array.ForEach(
        [.. Directory.GetFiles(Folder).Where(file => Path.GetFileNameWithoutExtension(file) == $"{segment:D20}")],
        File.Delete);

    /// <summary>Returns a replica that sends one batch at a time, and does not respond after its last one.</summary>
    private RepairSource Source(long[] batches, Action<byte[]>? change = null) => new(2, true, offset =>
    {
        long first = batches.FirstOrDefault(one => one + 10 > offset, -1);
        byte[] batch = _node.Files.Batch(10, options: new() { BaseOffset = first, PartitionLeaderEpoch = 0 });
        change?.Invoke(batch);
        return Task.FromResult((first < 0 ? ErrorCode.NetworkException : ErrorCode.None, (ReadOnlyMemory<byte>)batch));
    });

    private async Task<bool> RepairAsync(RepairSource[] sources, bool acceptsLoss = false)
    {
        using SlicePacer pacer = new(TimeProvider.System);
        LogRepair repair = new(_node.Log, _node.Manager);
        bool isDone = await repair.PlanAsync(sources, isInSync: true, acceptsLoss) && repair.Prepare(_ => true)
            && await repair.CopyAsync(pacer) && await repair.SwapAsync() is not null;
        repair.Discard();
        return isDone;
    }

    private async Task AssertHasAsync(long[] batches)
    {
        await _node.RestartAsync(isClean: false);
        Assert.Equal(batches, LogFixture.AllOffsets(_node.Log));
        Assert.Empty(_node.Log.Damage);
    }
}
