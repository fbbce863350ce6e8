using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>The filtering of transactional records for the application.</summary>
public sealed class PartitionRecordEnumeratorTests
{
    private const long Aborting = 1;
    private const long Committing = 2;

    /// <summary>Offsets 0 and 1 are aborted by the marker at 3; the same producer commits offset 5.</summary>
    private static readonly byte[] Log =
    [
        .. Data(0, Aborting, count: 2), .. Data(2, Committing), .. Marker(3, Aborting, isCommit: false),
        .. Marker(4, Committing, isCommit: true), .. Data(5, Aborting), .. Marker(6, Aborting, isCommit: true),
    ];

    [Fact]
    public void ReadCommitted_HidesAbortedRecordsAndMarkers() => Assert.Equal(
        [2, 5],
        OffsetsOf([new FetchResponse.AbortedTransaction { ProducerId = Aborting, FirstOffset = 0 }]));

    [Fact]
    public void ReadUncommitted_HidesMarkersOnly() => Assert.Equal([0, 1, 2, 5], OffsetsOf(aborted: null));

    [Theory]
    [InlineData(CompressionCodec.None)]
    [InlineData(CompressionCodec.Lz4)]
    public void Slices_InAnyOrder_GiveTheirRecords(CompressionCodec codec)
    {
        FetchedPart part = PartOf([.. Data(0, Committing, 20, codec), .. Data(20, Committing, 20, codec)]);
        Random random = new(1);
        for (int i = 0; i < 500; i++)
        {
            (int first, int count) = (random.Next(33), random.Next(1, 9));
            Assert.Equal(Enumerable.Range(first, count).Select(at => (long)at), OffsetsOf(part, first, first + count));
        }
    }

    [Fact]
    public void Slices_OfOneBatch_DoNotReadItsStartAgain()
    {
        byte[] batch = Data(0, Committing, count: 4);
        FetchedPart part = PartOf(batch);
        Assert.Equal([0, 1], OffsetsOf(part, 0, 2));

        batch[RecordBatchLayout.HeaderSize] = 0;

        Assert.Equal([2, 3], OffsetsOf(part, 2, 4));
        Assert.Throws<KafkaException>(() => OffsetsOf(PartOf(batch), 2, 4));
    }

    [Theory]
    [InlineData(CompressionCodec.Gzip)]
    [InlineData(CompressionCodec.Snappy)]
    [InlineData(CompressionCodec.Lz4)]
    [InlineData(CompressionCodec.Zstd)]
    public void Slices_OfACompressedBatch_DecompressItOnce(CompressionCodec codec)
    {
        byte[] batch = Data(0, Committing, count: 900, codec);
        FetchedPart part = PartOf(batch);
        FetchBudget budget = new(new ConsumerOptions());
        List<long> offsets = [];
        for (int poll = 0; poll < 3; poll++)
        {
            part.State.AdvancePosition(offsets.Count, epoch: -1);
            offsets.AddRange(Read(part.Slice(300, budget).GetEnumerator()));
            batch.AsSpan(RecordBatchLayout.HeaderSize).Clear();
        }

        Assert.Equal(Enumerable.Range(0, 900).Select(at => (long)at), offsets);
        Assert.Throws<KafkaException>(() => Read(PartOf(batch).Slice(300, budget).GetEnumerator()));
    }

    private static FetchedPart PartOf(byte[] bytes) => new(new(new("t", 0), new()), bytes, 0, checkCrcs: true);

    private static List<long> OffsetsOf(FetchedPart part, long first, long next) =>
        Read(new PartitionRecords(part, first, next, 0, 0).GetEnumerator());

    private static List<long> OffsetsOf(FetchResponse.AbortedTransaction[]? aborted) =>
        OffsetsOf(
            new FetchedPart(new(new("t", 0), new()), Log, 0, checkCrcs: true) { Aborted = aborted },
            0, long.MaxValue);

    private static List<long> Read(PartitionRecordEnumerator source)
    {
        List<long> offsets = [];
        using PartitionRecordEnumerator records = source;
        while (records.MoveNext())
        {
            offsets.Add(records.Current.Offset);
        }

        return offsets;
    }

    private static byte[] Data(long offset, long producerId, int count = 1, CompressionCodec codec = default)
    {
        using var builder = new RecordBatchBuilder(OptionsOf(offset, producerId) with { Compression = codec });
        for (int i = 0; i < count; i++)
        {
            builder.Append(0, "key"u8.ToArray(), "value"u8.ToArray());
        }

        return builder.Build().ToArray();
    }

    private static byte[] Marker(long offset, long producerId, bool isCommit)
    {
        using var builder = new RecordBatchBuilder(OptionsOf(offset, producerId) with { IsControl = true });
        ControlRecords.AppendEndTxnMarker(builder, 0, isCommit, 0);
        return builder.Build().ToArray();
    }

    private static RecordBatchOptions OptionsOf(long offset, long producerId) => new()
    {
        BaseOffset = offset,
        ProducerId = producerId,
        ProducerEpoch = 0,
        IsTransactional = true,
    };
}
