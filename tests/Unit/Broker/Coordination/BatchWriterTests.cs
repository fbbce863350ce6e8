using KRaftSharp.Broker.Coordination;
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
        Memory<byte> bytes = writer.Write(
            new CoordinatorDecision(
                [new CoordinatorRecord(key, new GroupMetadataValue(), 3), CoordinatorRecord.Tombstone(key)]),
            1000, int.MaxValue, ref next);

        Assert.True(RecordBatchView.TryParse(bytes.Span, out RecordBatchView batch));
        using var records = new RecordReader(batch);
        Assert.True(records.MoveNext());
        Assert.True(records.Current.HasValue);
        Assert.True(records.MoveNext());
        Assert.False(records.Current.HasValue);
    }
}
