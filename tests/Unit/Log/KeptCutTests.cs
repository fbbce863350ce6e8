using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>Records that may have been acknowledged leave a log only for a stray log.</summary>
public sealed class KeptCutTests : IDisposable
{
    private readonly ManagerFixture _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 10)]
    [InlineData(15, 10)]
    [InlineData(20, 20)]
    [InlineData(49, 40)]
    public async Task Truncate_BelowTheHighWatermark_KeepsTheWholeRestAndWarns(long offset, long end)
    {
        await _node.FillAsync(highWatermark: 50);

        _node.Log.TruncateTo(offset);
        await _node.RestartAsync(isClean: false);

        StrayLog stray = Assert.Single(_node.Strays);
        Assert.Equal((ManagerFixture.OrdersId, end), (stray.TopicId, stray.LogStartOffset));
        Assert.Equal(end, _node.Log.LogEndOffset);
        Assert.Equal(Batches(end, 60), BatchesOf(stray));
        Assert.Equal(Batches(0, end), LogFixture.AllOffsets(_node.Log));
        Assert.Contains(_node.Warnings, line => line.Contains(stray.Path) && line.Contains("high watermark 50"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Truncate_OfUncommittedRecords_KeepsNothing(bool restarts)
    {
        await _node.FillAsync(highWatermark: 30);
        if (restarts)
        {
            await _node.RestartAsync(isClean: true);
        }

        _node.Log.TruncateTo(30);

        Assert.Empty(_node.Strays);
    }

    [Theory]
    [InlineData("unclean stop")]
    [InlineData("unclean stop, then a clean one")]
    [InlineData("lost checkpoint")]
    public async Task Truncate_HighWatermarkIsUnknown_KeepsTheRest(string cause)
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(
            isClean: cause == "lost checkpoint", () => File.Delete($"{_node.First}/replication-offset-checkpoint"));
        if (cause == "unclean stop, then a clean one")
        {
            await _node.RestartAsync(isClean: true);
        }

        Assert.Equal(0, _node.Log.HighWatermark);
        _node.Log.TruncateTo(30);
        Assert.Equal(Batches(30, 60), BatchesOf(Assert.Single(_node.Strays)));

        // The high watermark of later records is known.
        _node.Log.AppendAsLeader(_node.Files.Batch(10), 1);
        _node.Log.TruncateTo(30);
        Assert.Single(_node.Strays);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(100, 0)]
    public async Task Reset_KeepsTheLog_UnlessTheLeaderHasDeletedItsOffsets(long offset, int strays)
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.AdvanceLogStartOffset(25);
        _node.Log.DeleteSegmentsBelowLogStart();

        _node.Log.TruncateFullyAndStartAt(offset);

        Assert.Equal(strays, _node.Strays.Count);
        Assert.All(_node.Strays, stray => Assert.Equal(25, stray.LogStartOffset));
        Assert.All(_node.Strays, stray => Assert.Equal(Batches(20, 60), BatchesOf(stray)));
    }

    [Fact]
    public async Task Recovery_BatchIsDamaged_KeepsTheIntactOnesAfterIt()
    {
        await _node.FillAsync(highWatermark: 60);
        await _node.RestartAsync(isClean: false, () =>
        {
            File.WriteAllText($"{_node.First}/recovery-point-offset-checkpoint", "0\n1\norders 0 0\n");
            string segment = $"{_node.First}/orders-0/{20:D20}.log";
            byte[] bytes = File.ReadAllBytes(segment);
            bytes[100] ^= 1;
            File.WriteAllBytes(segment, bytes);
        });

        Assert.Equal(20, _node.Log.LogEndOffset);
        Assert.Equal(Batches(30, 60), BatchesOf(Assert.Single(_node.Strays)));
    }

    [Fact]
    public async Task Restore_CutPartIntoAnotherTopic_ServesItsRecords()
    {
        TopicPartition rescued = new("rescued", 0);
        await _node.FillAsync(highWatermark: 60);
        _node.Manager.GetOrCreate(rescued, new Uuid(3, 4), _node.Files.Options);
        _node.Log.TruncateTo(10);
        await _node.Manager.CleanShutdownAsync();

        await _node.Restorer().RestoreAsync(Assert.Single(_node.Strays), rescued, replaces: false);
        await _node.RestartAsync(isClean: false);

        Assert.Equal(Batches(10, 60), LogFixture.AllOffsets(_node.Manager.Get(rescued)!));
    }

    [Fact]
    public async Task Move_SourceStartsInsideABatch_CopyStartsThereToo()
    {
        await _node.FillAsync(highWatermark: 60);
        _node.Log.AdvanceLogStartOffset(47);
        PartitionLog future = _node.Manager.CreateFuture(_node.Log, _node.Manager.Directories[1]);

        using (LogReadResult read = _node.Log.Read(future.LogEndOffset, 1 << 20, 60, minOneBatch: true))
        {
            Assert.True(future.AppendAsFollower(read.Records).IsSuccess);
            Assert.Equal(ErrorCode.OffsetOutOfRange, future.AppendAsFollower(read.Records).Error);
        }

        Assert.Equal((47, 47, 47), (future.LogStartOffset, future.HighWatermark, future.Epochs.Entries[0].StartOffset));
        await _node.Manager.PromoteFutureAsync(ManagerFixture.Orders);
        await _node.RestartAsync(isClean: false);

        Assert.Equal(($"{_node.Second}/orders-0", 47), (_node.Log.Directory, _node.Log.LogStartOffset));
        Assert.Equal([40, 50], LogFixture.AllOffsets(_node.Log));
        Assert.Empty(_node.Strays);
    }

    private static List<long> Batches(long from, long to) =>
        [.. Enumerable.Range(0, (int)(to - from) / 10).Select(i => from + (10 * i))];

    private static List<long> BatchesOf(StrayLog stray)
    {
        List<long> offsets = [];
        foreach (string file in Directory.GetFiles(stray.Path, "*.log").Order(StringComparer.Ordinal))
        {
            for (RecordBatchEnumerator batches = new(File.ReadAllBytes(file)); batches.MoveNext();)
            {
                Assert.True(batches.Current.IsCrcValid());
                offsets.Add(batches.Current.BaseOffset);
            }
        }

        return offsets;
    }
}
