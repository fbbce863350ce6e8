using System.Globalization;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Operations;

/// <summary>The rules for replaying one dead letter, which the CLI and the HTTP routes share.</summary>
/// <remarks>A dead letter is a record that a consumer could not process, and that was written to another topic with
/// headers that name its origin (KIP-1191). A replay writes it back to its original partition, or to a topic of the
/// user's choice.</remarks>
/// <param name="IsReference">True if it has no key and no value, so that its record must be read at the origin.</param>
/// <param name="Origin">The partition of the record that failed.</param>
internal sealed record DeadLetter(TopicPartition Origin, long OriginOffset, bool IsReference)
{
    /// <summary>The warning for a copy that <see cref="Complete"/> cannot complete.</summary>
    public const string HeadersLost = "the broker's copy has no headers, and its original is gone or may not be read";

    /// <summary>True for a broker's copy, which has the key and the value of its record, but not its headers.</summary>
    public bool LacksHeaders { get; init; }

    /// <summary>Returns null if the headers name no topic, partition and offset.</summary>
    public static DeadLetter? Parse(ConsumerRecord record)
    {
        if (DeadLetterHeaders.Original(record) is not { } original)
        {
            return null;
        }

        // Only a worker notes the record's time, and a broker keeps no header but the ids of schemas.
        bool isReference = record is { Key: null, Value: null };
        return new(original.TopicPartition, original.Offset, isReference)
        {
            LacksHeaders = !isReference && DeadLetterHeaders.ReadTimestamp(record) is null
                && original.Headers.All(header => header.Key.Span.EndsWith("_schema_id"u8)),
        };
    }

    /// <summary>Returns a broker's copy with the headers and the time of its original. Returns null if the original is
    /// gone, or if its offset has another record now, as in a topic that was created again.</summary>
    public static ConsumerRecord? Complete(ConsumerRecord copy, ConsumerRecord? original) =>
        original is not null && AreEqual(copy.Key, original.Key) && AreEqual(copy.Value, original.Value)
            ? new(
                copy.Topic, copy.Partition, copy.Offset, copy.Key, copy.Value,
                [
                    .. DeadLetterHeaders.Strip(original, keepsOrigin: false),
                    .. copy.Headers.Except(DeadLetterHeaders.Strip(copy, keepsOrigin: false)),
                    new(DeadLetterHeaders.Timestamp, Encoding.UTF8.GetBytes(
                        original.TimestampMs.ToString(CultureInfo.InvariantCulture))),
                ])
            : null;

    /// <summary>True if writing this record would fail again with the same error, even on its own. The replay skips
    /// such a dead letter, so that it does not block the later ones. After any other error, the replay stops at this
    /// dead letter.</summary>
    public static bool IsPermanent(ErrorCode error) =>
        IsTooLarge(error) || error is ErrorCode.InvalidTopic or ErrorCode.InvalidRecord;

    /// <summary>Returns the codec for the next write after an error, or null. The original can have fitted its topic
    /// only with compression. Gzip comes first, because every consumer reads it.</summary>
    public static CompressionCodec? NextCodec(ErrorCode error, CompressionCodec tried) => tried switch
    {
        CompressionCodec.None when IsTooLarge(error) => CompressionCodec.Gzip,
        CompressionCodec.Gzip when IsTooLarge(error) => CompressionCodec.Zstd,
        _ => null,
    };

    /// <summary>True if the dead letter is skipped when its original partition does not exist.</summary>
    /// <param name="target">The topic to write to; null for the original partition.</param>
    public bool NeedsOrigin(string? target) => IsReference || target is null;

    /// <summary>Chooses the partition of a record that is replayed into a named topic. If that is its original topic,
    /// it returns to its original partition. A hash of the key could separate it from the other records of that key,
    /// because clients hash differently.</summary>
    /// <param name="partitions">The number of partitions of the copy's topic.</param>
    public ProducerRecord Place(ProducerRecord copy, int partitions) =>
        copy.Topic == Origin.Topic && Origin.Partition < partitions ? copy with { Partition = Origin.Partition } : copy;

    /// <summary>Returns the record to write. In another topic it keeps the headers that name its origin.</summary>
    /// <param name="content">The dead letter, or the record that it refers to.</param>
    /// <param name="restoresTime">True to give the record its original timestamp, if that is known. This is not the
    /// default, because retention counts from the timestamp, and could delete the replayed record at once.</param>
    public ProducerRecord Restore(ConsumerRecord content, string? target, bool restoresTime = false) => new()
    {
        Topic = target ?? Origin.Topic,
        Partition = target is null ? Origin.Partition : null,
        Key = content.Key,
        Value = content.Value,
        TimestampMs = restoresTime ? OriginalTime(content) : null,
        Headers = [.. DeadLetterHeaders.Strip(content, keepsOrigin: target is not null)],
    };

    private long? OriginalTime(ConsumerRecord content) => DeadLetterHeaders.ReadTimestamp(content)
        ?? (IsReference && content.TimestampMs >= 0 ? content.TimestampMs : null);

    private static bool AreEqual(ReadOnlyMemory<byte>? one, ReadOnlyMemory<byte>? other) =>
        one.HasValue == other.HasValue && one.GetValueOrDefault().Span.SequenceEqual(other.GetValueOrDefault().Span);

    private static bool IsTooLarge(ErrorCode error) =>
        error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge;
}
