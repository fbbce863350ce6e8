using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class DeadLetterReplayTests
{
    [Theory]
    [InlineData(null, "0", "0")]
    [InlineData("", "0", "0")]
    [InlineData("t", null, "0")]
    [InlineData("t", "-1", "0")]
    [InlineData("t", "2147483648", "0")]
    [InlineData("t", "0", "x")]
    [InlineData("t", "0", "-1")]
    public void Parse_NoUsableOrigin_GivesNothing(string? topic, string? partition, string? offset) =>
        Assert.Null(DeadLetter.Parse(Letter("k", "v", topic, partition, offset)));

    [Theory]
    [InlineData(null, null, true)]
    [InlineData("k", null, false)]
    [InlineData(null, "", false)]
    public void Parse_OnlyWithoutKeyAndValue_IsAReference(string? key, string? value, bool isReference)
    {
        DeadLetter letter = DeadLetter.Parse(Letter(key, value))!;

        Assert.Equal(new DeadLetter(new("t", 2), 9, isReference), letter);
        Assert.Equal((true, isReference), (letter.NeedsOrigin(null), letter.NeedsOrigin("other")));
    }

    [Theory]
    [InlineData(null, "t", 2, "own")]
    [InlineData("other", "other", null, "own __dlq.errors.topic __dlq.errors.partition __dlq.errors.offset")]
    public void Restore_Tombstone_KeepsItsOwnHeaders(string? target, string topic, int? partition, string headers)
    {
        ConsumerRecord record = Letter("k", null);

        ProducerRecord copy = DeadLetter.Parse(record)!.Restore(record, target);

        Assert.Equal((topic, partition, record.Key, null), (copy.Topic, copy.Partition, copy.Key, copy.Value));
        Assert.Equal(headers, string.Join(' ', copy.Headers!.Select(one => Encoding.UTF8.GetString(one.Key.Span))));
    }

    [Theory]
    [InlineData("t", 3, 2)]
    [InlineData("t", 2, null)]
    [InlineData("other", 3, null)]
    public void Place_NamedTarget_KeepsThePartitionOnlyInItsOwnTopic(string target, int partitions, int? expected)
    {
        ConsumerRecord record = Letter("k", "v");
        DeadLetter letter = DeadLetter.Parse(record)!;

        Assert.Equal(expected, letter.Place(letter.Restore(record, target), partitions).Partition);
    }

    [Theory]
    [InlineData("5", false, false, null)]
    [InlineData("5", false, true, 5L)]
    [InlineData("-1", false, true, null)]
    [InlineData(null, false, true, null)]
    [InlineData(null, true, true, 7L)]
    public void Restore_OriginalTime_OnlyIfAskedAndKnown(string? header, bool isReference, bool asks, long? time)
    {
        ConsumerRecord content = new("t", headers: [new(DeadLetterHeaders.Timestamp, Bytes(header))], timestampMs: 7);

        Assert.Equal(time, new DeadLetter(new("t", 0), 0, isReference).Restore(content, null, asks).TimestampMs);
    }

    [Fact]
    public void IsPermanent_OnlyForErrorsOfTheRecordOrTheTopicName() => Assert.Equal(
        [ErrorCode.MessageTooLarge, ErrorCode.InvalidTopic, ErrorCode.RecordListTooLarge, ErrorCode.InvalidRecord],
        Enum.GetValues<ErrorCode>().Where(DeadLetter.IsPermanent));

    [Theory]
    [InlineData(0, false, 3, 3, 7)]
    [InlineData(5, false, 5, 5, 5)]
    [InlineData(5, true, 3, 5, 7)]
    [InlineData(12, false, 12, 12, 0)]
    public void Progress_AtTheStart_ResumesInsideTheLog(long stored, bool again, long next, long toStore, long left)
    {
        ReplayProgress progress = new(start: 3, stored, end: 10, again);

        Assert.Equal((next, toStore, left), (progress.Next, progress.ToStore, progress.Remaining));
    }

    [Fact]
    public void Progress_RecordsReturnMeanwhile_StopsAtTheFirstEnd()
    {
        ReplayProgress progress = new(start: 0, stored: 0, end: 10);

        progress.Advance(15);
        progress.Advance(4);

        Assert.Equal((10, 0), (progress.ToStore, progress.Remaining));
        Assert.Equal((true, false), (progress.Includes(9), progress.Includes(10)));
    }

    private static ReadOnlyMemory<byte>? Bytes(string? text) =>
        RecordHeader.NullIfNoArray(text is null ? null : Encoding.UTF8.GetBytes(text));

    private static ConsumerRecord Letter(
        string? key, string? value, string? topic = "t", string? partition = "2", string? offset = "9")
    {
        using RecordBatchBuilder builder = new();
        builder.Append(0, Bytes(key), Bytes(value),
        [
            new("own", null), new(DeadLetterHeaders.Topic, Bytes(topic)),
            new(DeadLetterHeaders.Partition, Bytes(partition)), new(DeadLetterHeaders.Offset, Bytes(offset)),
            new(DeadLetterHeaders.Message, Bytes("failed")),
        ]);
        Assert.True(RecordBatchView.TryParse(builder.Build().Span, out RecordBatchView batch));
        using RecordReader reader = new(batch);
        Assert.True(reader.MoveNext());
        return new ConsumerRecord(new("t.dlq", 0), reader.Current, 0);
    }
}
