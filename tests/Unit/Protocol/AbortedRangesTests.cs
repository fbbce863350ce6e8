using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Protocol;

/// <summary>The rule of Kafka's consumer. Each letter of a log is one batch, at the offset of its position.</summary>
public sealed class AbortedRangesTests
{
    private const long Producer = 7;

    // d: the producer's transactional records; n: its other records; o: records of another transactional producer.
    // A, C: its markers; U: its control record of an unknown type; X: the other producer's abort marker.
    [Theory]
    [InlineData("ddAdC", new long[] { 0 }, "xx...")]
    [InlineData("dCdoAo", new long[] { 2 }, "..x...")]
    [InlineData("dAdCdA", new long[] { 4, 0 }, "x...x.")]
    [InlineData("doXdA", new long[] { 0 }, "x..x.")]
    [InlineData("dndA", new long[] { 0 }, "x.x.")]
    [InlineData("dUdAd", new long[] { 0 }, "x.x..")]
    [InlineData("dCdAd", new long[] { 0 }, "x.x..")]
    public void IsAborted_FromTheFirstOffset_LastsUntilTheAbortMarker(string log, long[] firstOffsets, string expected)
    {
        AbortedRanges ranges = new(firstOffsets.Select(
            first => new FetchResponse.AbortedTransaction { ProducerId = Producer, FirstOffset = first }));

        Assert.Equal(expected, string.Concat(log.Select((kind, at) => ranges.IsAborted(Batch(kind, at)) ? 'x' : '.')));
    }

    [Fact]
    public void IsAborted_RecordsAndMarkers_AllocatesNothing()
    {
        AbortedRanges ranges = new([new FetchResponse.AbortedTransaction { ProducerId = Producer }]);
        RecordBatchView records = Batch('d', 0);
        RecordBatchView marker = Batch('U', 1);
        Assert.True(ranges.IsAborted(records) && !ranges.IsAborted(marker));

        long before = GC.GetAllocatedBytesForCurrentThread();
        ranges.IsAborted(records);
        ranges.IsAborted(marker);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static RecordBatchView Batch(char kind, long offset)
    {
        using RecordBatchBuilder builder = new(new RecordBatchOptions
        {
            BaseOffset = offset,
            ProducerId = kind is 'o' or 'X' ? Producer + 1 : Producer,
            ProducerEpoch = 0,
            IsTransactional = kind != 'n',
            IsControl = char.IsUpper(kind),
        });
        if (kind is 'A' or 'C' or 'X')
        {
            ControlRecords.AppendEndTxnMarker(builder, 0, isCommit: kind == 'C', 0);
        }
        else
        {
            builder.Append(0, ControlRecords.MakeKey((ControlRecordType)99), "value"u8.ToArray());
        }

        Assert.True(RecordBatchView.TryParse(builder.Build().ToArray(), out RecordBatchView batch));
        return batch;
    }
}
