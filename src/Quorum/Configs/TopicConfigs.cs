using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The topic configs and their validation.</summary>
public static class TopicConfigs
{
    public const string DeletionProtection = "kraftsharp.deletion.protection";

    /// <summary>The note of a restore that has turned a topic's retention off. Users choose -1 too, so the value of
    /// <c>retention.ms</c> cannot tell that.</summary>
    public const string LiftedRetention = "kraftsharp.lifted.retention.ms";

    public static ConfigTable All { get; } = new(TopicConfigTable.Keys);

    /// <param name="configs">The configs that are set on a topic.</param>
    public static bool IsProtected(IReadOnlyDictionary<string, string> configs) =>
        ConfigValue.Normalize(All[DeletionProtection], configs.GetValueOrDefault(DeletionProtection)) == "true";

    /// <inheritdoc cref="ToLogOptions(IReadOnlyDictionary{string, string}, IReadOnlyDictionary{string, string})"
    /// path="/param"/>
    public static bool HasLeaderOnlyAcks(
        IReadOnlyDictionary<string, string> overrides, IReadOnlyDictionary<string, string> brokerConfigs)
    {
        const string Name = OwnConfigs.LeaderOnlyAcks;
        string? value = overrides.GetValueOrDefault(Name) ?? brokerConfigs.GetValueOrDefault(Name);
        return ConfigValue.Normalize(All[Name], value) == "true";
    }

    /// <summary>Builds log options from topic configs, with broker configs as defaults.</summary>
    /// <param name="overrides">The topic's configs.</param>
    /// <param name="brokerConfigs">The broker configs that are set, under their broker keys.</param>
    public static LogOptions ToLogOptions(
        IReadOnlyDictionary<string, string> overrides, IReadOnlyDictionary<string, string> brokerConfigs)
    {
        EffectiveConfigs configs = new(brokerConfigs, -1);
        Metadata.ConfigsImage none = Metadata.ConfigsImage.Empty;
        return ToLogOptions(
            name => ConfigValue.Normalize(All[name], configs.Topic(none, overrides, All[name]).Value),
            name => configs.IsSet(none, overrides, name));
    }

    /// <summary>Validates topic configs. Returns Kafka's error message or null.</summary>
    public static string? Validate(IReadOnlyDictionary<string, string> configs)
    {
        foreach (string name in configs.Keys)
        {
            if (!All.TryGet(name, out _))
            {
                return $"Unknown topic config name: {name}";
            }
        }

        foreach ((string name, string value) in configs)
        {
            if (All[name].Check(value) is { } error)
            {
                return error;
            }
        }

        return ValidateTogether(ConfigValue.Normalize(All, configs));
    }

    internal static LogOptions ToLogOptions(Func<string, string?> value, Func<string, bool> isSet)
    {
        IReadOnlyList<string> cleanup = ConfigValue.ParseList(value("cleanup.policy") ?? "");
        CompressionCodec? codec = value("compression.type") switch
        {
            "uncompressed" => CompressionCodec.None,
            "gzip" => CompressionCodec.Gzip,
            "snappy" => CompressionCodec.Snappy,
            "lz4" => CompressionCodec.Lz4,
            "zstd" => CompressionCodec.Zstd,
            _ => null,
        };
        TopicTieringOptions? tiering = TieredTopics.OptionsOf(value);
        return new LogOptions
        {
            SegmentBytes = Int(value("internal.segment.bytes") ?? value("segment.bytes")),
            HasFixedSegmentBytes = isSet("internal.segment.bytes") || isSet("segment.bytes"),
            SegmentMs = Long(value("segment.ms")),
            HasFixedSegmentMs = isSet("segment.ms"),
            SegmentJitterMs = Long(value("segment.jitter.ms")),
            IndexIntervalBytes = Int(value("index.interval.bytes")),
            SegmentIndexBytes = Int(value("segment.index.bytes")),
            RetentionMs = Long(value("retention.ms")),
            RetentionBytes = Long(value("retention.bytes")),
            FileDeleteDelayMs = Long(value("file.delete.delay.ms")),
            MaxMessageBytes = Int(value("max.message.bytes")),
            MaxDecompressedBytes = Int(value("max.decompressed.message.bytes")),
            TimestampType = value("message.timestamp.type") == "LogAppendTime"
                ? TimestampType.LogAppendTime
                : TimestampType.CreateTime,
            TimestampBeforeMaxMs = Long(value("message.timestamp.before.max.ms")),
            TimestampAfterMaxMs = Long(value("message.timestamp.after.max.ms")),
            Compression = codec,
            CompressionLevel = codec switch
            {
                CompressionCodec.Gzip => Level(Int(value("compression.gzip.level"))),
                CompressionCodec.Lz4 => Int(value("compression.lz4.level")),
                CompressionCodec.Zstd => Int(value("compression.zstd.level")),
                _ => null,
            },
            IsDeleted = cleanup.Contains("delete"),
            IsCompacted = cleanup.Contains("compact") && tiering is null,
            MinCleanableDirtyRatio = double.Parse(value("min.cleanable.dirty.ratio")!, CultureInfo.InvariantCulture),
            MinCompactionLagMs = Long(value("min.compaction.lag.ms")),
            MaxCompactionLagMs = Long(value("max.compaction.lag.ms")),
            HasFixedCompaction = isSet("max.compaction.lag.ms") || isSet("min.cleanable.dirty.ratio"),
            DeleteRetentionMs = Long(value("delete.retention.ms")),
            FlushMessages = Long(value("flush.messages")),
            FlushMs = Long(value("flush.ms")),
            IsPreallocated = bool.TryParse(value("preallocate"), out bool isPreallocated) && isPreallocated,
            Tiering = tiering,
        };
    }

    private static string? ValidateTogether(IReadOnlyDictionary<string, string> configs)
    {
        if (configs.TryGetValue("min.compaction.lag.ms", out string? min)
            && configs.TryGetValue("max.compaction.lag.ms", out string? max) && Long(min) > Long(max))
        {
            return "conflict topic config setting min.compaction.lag.ms "
                + $"({min}) > max.compaction.lag.ms ({max})";
        }

        return null;
    }

    // For gzip, -1 selects the default level.
    private static int? Level(int level) => level < 0 ? null : level;

    private static int Int(string? text) => int.Parse(text!, CultureInfo.InvariantCulture);

    private static long Long(string? text) => long.Parse(text!, CultureInfo.InvariantCulture);
}
