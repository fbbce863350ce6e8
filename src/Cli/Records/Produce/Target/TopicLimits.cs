using System.Globalization;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.Records.Produce.Target;

/// <summary>The settings by which a topic rejects or expires a record. A missing setting rejects nothing.</summary>
internal sealed class TopicLimits(IReadOnlyDictionary<string, string?> configs, ProducerOptions producer)
{
    private const string MaxBytesKey = "max.message.bytes";
    private const string MaxPastKey = "message.timestamp.before.max.ms";
    private const string MaxFutureKey = "message.timestamp.after.max.ms";

    private readonly long? _maxBytes = Number(configs, MaxBytesKey);
    private readonly long? _maxPastMs = Number(configs, MaxPastKey);
    private readonly long? _maxFutureMs = Number(configs, MaxFutureKey);
    private readonly long? _retentionMs = Number(configs, "retention.ms");
    private readonly bool _deletes = HasPolicy(configs, "delete");
    private readonly bool _keepsTimestamps = configs.GetValueOrDefault("message.timestamp.type") != "LogAppendTime";

    /// <summary>False if the settings could not be read, as without DESCRIBE_CONFIGS.</summary>
    public bool AreKnown => configs.Count > 0;

    public bool IsCompacted { get; } = HasPolicy(configs, "compact");

    public SchemaValidation? Validation { get; } = ValidationOf(configs);

    public bool EnforcesValues { get; } = TopicForm.IsEnforced(ValidationOf(configs), isKey: false);

    /// <summary>The size of the largest batch that the topic accepts; null if it is unknown.</summary>
    public long? MaxBatchBytes => _maxBytes is { } max ? Math.Min(max, Number(configs, "segment.bytes") ?? max) : null;

    /// <summary>
    /// The age at which a record expires, counted from the timestamp that the producer gives it. It is
    /// <c>long.MaxValue</c> if that timestamp never expires the record, and null if the retention is unknown.
    /// </summary>
    public long? RetentionMs =>
        _retentionMs is null || (_retentionMs >= 0 && _deletes && _keepsTimestamps) ? _retentionMs : long.MaxValue;

    public static SchemaValidation? ValidationOf(IReadOnlyDictionary<string, string?> configs) =>
        SchemaValidation.Of(configs.Where(one => one.Value != null).ToDictionary(one => one.Key, one => one.Value!));

    /// <exception cref="KafkaException">The broker would reject the record, with this error code.</exception>
    public void Check(in ProducerRecord record)
    {
        if (IsCompacted && record.Key is null)
        {
            throw new KafkaException(
                ErrorCode.InvalidRecord,
                $"the record has no key, which the compacted topic '{record.Topic}' needs; give it one with --key, "
                + "--key-separator, --key-field or --key-column");
        }

        if (EnforcesValues && record.Value is { IsEmpty: true }
            && RecordInput.IsPlain(record.Value, record.Headers, isKey: false))
        {
            throw new KafkaException(
                ErrorCode.InvalidRecord, $"the value is empty, which the validated topic '{record.Topic}' refuses");
        }

        if (_keepsTimestamps && record.TimestampMs is { } time)
        {
            CheckTime(record.Topic, time);
        }

        if (RecordBatchLayout.HeaderSize + RecordSizes.MaxSizeOf(record) > _maxBytes
            && BatchSizeOf(record) is var size && size > _maxBytes)
        {
            throw new KafkaException(
                ErrorCode.MessageTooLarge,
                $"the record takes {size} bytes: {MaxBytesKey} of topic '{record.Topic}' is {_maxBytes}");
        }
    }

    private static long? Number(IReadOnlyDictionary<string, string?> configs, string key) =>
        long.TryParse(configs.GetValueOrDefault(key), CultureInfo.InvariantCulture, out long number) ? number : null;

    private static bool HasPolicy(IReadOnlyDictionary<string, string?> configs, string policy) =>
        configs.GetValueOrDefault("cleanup.policy")?.Contains(policy, StringComparison.Ordinal) == true;

    private void CheckTime(string topic, long time)
    {
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        if (nowMs - time > _maxPastMs || time - nowMs > _maxFutureMs)
        {
            string key = time > nowMs ? MaxFutureKey : MaxPastKey;
            throw new KafkaException(
                ErrorCode.InvalidTimestamp,
                $"the timestamp {time} is too far from now: {key} of topic '{topic}' is {configs[key]}");
        }
    }

    // The limit applies to a batch after compression. The producer splits a batch that is too large, so a record
    // fails only if it is too large alone.
    private int BatchSizeOf(in ProducerRecord record)
    {
        bool isStoredPlain = configs.GetValueOrDefault("compression.type") == "uncompressed";
        using RecordBatchBuilder batch = new(new RecordBatchOptions
        {
            Compression = isStoredPlain ? CompressionCodec.None : producer.Compression,
            CompressionLevel = producer.CompressionLevel,
        });
        batch.Append(0, record.Key, record.Value, record.HeaderSpan());
        return batch.Build().Length;
    }
}
