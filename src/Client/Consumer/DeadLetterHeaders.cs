using System.Globalization;
using System.Text;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The headers of dead letters (KIP-1191) and of records in retry topics. Values are UTF-8 text.</summary>
public static class DeadLetterHeaders
{
    /// <summary>The topic of the original record.</summary>
    public const string Topic = "__dlq.errors.topic";

    /// <summary>The id of that topic. Only workers write it.</summary>
    public const string TopicId = "__dlq.errors.topic.id";

    /// <summary>The partition of the original record.</summary>
    public const string Partition = "__dlq.errors.partition";

    /// <summary>The offset of the original record.</summary>
    public const string Offset = "__dlq.errors.offset";

    /// <summary>The timestamp of the original record, in Unix milliseconds. Only workers write it.</summary>
    public const string Timestamp = "__dlq.errors.timestamp";

    /// <summary>The group in which the record failed.</summary>
    public const string Group = "__dlq.errors.group";

    /// <summary>The number of failed attempts.</summary>
    public const string DeliveryCount = "__dlq.errors.delivery.count";

    /// <summary>The reason of the last failure.</summary>
    public const string Message = "__dlq.errors.message";

    private static ReadOnlySpan<byte> Prefix => "__dlq.errors."u8;

    private static ReadOnlySpan<byte> PreservedPrefix => "__dlq.errors.own:"u8;

    /// <summary>Returns the text of the last header with this name, or null.</summary>
    public static string? Read(ConsumerRecord record, string name) => record.LastHeader(name);

    /// <summary>Returns the value of <see cref="Timestamp"/>, or null if it is missing or not a time.</summary>
    internal static long? ReadTimestamp(ConsumerRecord record) =>
        long.TryParse(Read(record, Timestamp), NumberStyles.None, CultureInfo.InvariantCulture, out long time)
            ? time
            : null;

    /// <summary>Returns a copy as the record that has failed: with the topic, partition, offset and timestamp that its
    /// headers name, and without those headers. Returns null if they name no origin.</summary>
    public static ConsumerRecord? Original(ConsumerRecord copy) =>
        Read(copy, Topic) is { Length: > 0 and < 250 } topic
        && int.TryParse(Read(copy, Partition), CultureInfo.InvariantCulture, out int partition) && partition >= 0
        && long.TryParse(Read(copy, Offset), CultureInfo.InvariantCulture, out long offset) && offset >= 0
            ? new(
                topic, partition, offset, copy.Key, copy.Value, [.. Strip(copy, keepsOrigin: false), .. Restored(copy)],
                ReadTimestamp(copy) ?? copy.TimestampMs)
            {
                TopicId = Uuid.TryParse(Read(copy, TopicId), out Uuid id) ? id : copy.TopicId,
            }
            : null;

    /// <summary>Returns the headers of a record that is itself a dead letter, under other names. A copy of the record
    /// gets new ones, and <see cref="Original"/> gives these back.</summary>
    internal static IEnumerable<RecordHeader> Preserve(ConsumerRecord record) => record.Headers
        .Where(header => header.Key.Span.StartsWith(Prefix))
        .Select(header => new RecordHeader((byte[])[.. PreservedPrefix, .. header.Key.Span], header.Value));

    /// <summary>Returns the headers of a record without those that describe its failure.</summary>
    /// <param name="keepsOrigin">True to keep the topic, partition, offset and timestamp.</param>
    internal static IEnumerable<RecordHeader> Strip(ConsumerRecord record, bool keepsOrigin) => record.Headers.Where(
        header => !header.Key.Span.StartsWith(Prefix)
            || (keepsOrigin
                && Encoding.UTF8.GetString(header.Key.Span) is Topic or TopicId or Partition or Offset or Timestamp));

    private static IEnumerable<RecordHeader> Restored(ConsumerRecord copy) => copy.Headers
        .Where(header => header.Key.Span.StartsWith(PreservedPrefix))
        .Select(header => new RecordHeader(header.Key[PreservedPrefix.Length..], header.Value));
}
