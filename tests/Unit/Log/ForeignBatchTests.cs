using KRaftSharp.Log;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Log;

public sealed class ForeignBatchTests : IDisposable
{
    private readonly LogFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(0, 1L << 48)]
    [InlineData(1L << 48, 2L << 48)]
    [InlineData(long.MaxValue, long.MaxValue)]
    public void Adopt_AnyProducerId_LeavesOurRangeWithAValidChecksum(long id, long expected)
    {
        byte[] batch = _fixture.Idempotent(id, epoch: 0, sequence: 0, count: 100);

        ForeignBatches.Adopt(batch, leaderEpoch: 3);

        Assert.True(RecordBatchView.TryParse(batch, out RecordBatchView view) && view.IsCrcValid());
        Assert.Equal((expected, 3), (view.ProducerId, view.PartitionLeaderEpoch));
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(10, 6)]
    [InlineData(1L << 33, 1)]
    [InlineData(1L << 33, 6)]
    public async Task Gaps_AtEachRoll_SurviveAKill(long step, int batchesPerAppend)
    {
        _fixture.Options = _fixture.Options with { SegmentBytes = 200 };
        long[] offsets = [.. Enumerable.Range(1, 6).Select(index => index * step)];
        using (PartitionLog log = _fixture.Open())
        {
            foreach (long[] chunk in offsets.Chunk(batchesPerAppend))
            {
                byte[] batches = [.. chunk.SelectMany(one => _fixture.Batch(options: new() { BaseOffset = one }))];
                Assert.True(log.AppendAsFollower(batches).IsSuccess);
            }

            await log.PendingFlush;
        }

        using PartitionLog recovered = _fixture.Open(isClean: false);

        Assert.Equal(offsets, LogFixture.AllOffsets(recovered));
    }
}
