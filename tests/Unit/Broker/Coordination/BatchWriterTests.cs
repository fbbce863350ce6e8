using KRaftSharp.Broker.Coordination;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

public sealed class BatchWriterTests
{
    /// <summary>An empty value would be skipped on load and never removed by compaction.</summary>
    [Fact]
    public void Write_Tombstone_HasNoValue()
    {
        using var writer = new BatchWriter(CompressionCodec.None);
        var key = new GroupMetadataKey { Group = "g" };
        int next = 0;
        Assert.True(writer.TryBegin(
            new CoordinatorDecision(
                [new CoordinatorRecord(key, new GroupMetadataValue(), 3), CoordinatorRecord.Tombstone(key)]),
            1000, int.MaxValue, ref next));

        Assert.True(RecordBatchView.TryParse(writer.Build().Span, out RecordBatchView batch));
        using var records = new RecordReader(batch);
        Assert.True(records.MoveNext());
        Assert.True(records.Current.HasValue);
        Assert.True(records.MoveNext());
        Assert.False(records.Current.HasValue);
    }

    [Fact]
    public void Write_StringIsTooLong_RefusesOnlyItsDecision()
    {
        using var writer = new BatchWriter(CompressionCodec.None);
        int next = 0;

        Assert.False(writer.TryBegin(new([TombstoneOf(new string('g', 40_000))]), 0, int.MaxValue, ref next));
        Assert.True(writer.TryBegin(new([TombstoneOf("a")]), 0, int.MaxValue, ref next));
        int size = writer.Build().Length;
        Assert.False(writer.TryAdd([TombstoneOf("b"), TombstoneOf(new string('g', 40_000))]));
        Assert.Equal(size, writer.Build().Length);
    }

    [Theory]
    [InlineData(10_922, false)]
    [InlineData(10_923, true)]
    public void GroupId_OfInvalidUtf8_IsDecodedOnlyIfItCanBeWritten(int length, bool isRefused)
    {
        byte[] field = [(byte)(length >> 8), (byte)length, .. Enumerable.Repeat(byte.MaxValue, length)];
        WireReader reader = new(field);
        using var writer = new BatchWriter(CompressionCodec.None);
        int next = 0;

        Assert.True(writer.TryBegin(new([TombstoneOf(reader.ReadString(compact: false))]), 0, int.MaxValue, ref next));
        Assert.Equal(isRefused, reader.HasError);
    }

    private static CoordinatorRecord TombstoneOf(string group) =>
        CoordinatorRecord.Tombstone(new GroupMetadataKey { Group = group });
}
