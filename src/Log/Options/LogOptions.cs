using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>The topic configs that apply to a log, with Kafka's defaults. Immutable and shared.</summary>
public sealed record LogOptions
{
    private const long WeekMs = 7L * 24 * 60 * 60 * 1000;
    private const int SegmentsPerLimit = 4;
    private const int MinRollBytes = 1 << 20;

    // Each closed segment of a tiered log becomes objects in the store, and an entry in the memory of every broker.
    private const int MinTieredRollBytes = 8 << 20;

    public static LogOptions Default { get; } = new();

    /// <summary>segment.bytes.</summary>
    public int SegmentBytes { get; init; } = 1024 * 1024 * 1024;

    /// <summary>segment.ms: the age, by record timestamps, at which a segment rolls.</summary>
    public long SegmentMs { get; init; } = WeekMs;

    /// <summary>segment.jitter.ms: the maximum random reduction of segment.ms, so that segments do not all roll at
    /// once.</summary>
    public long SegmentJitterMs { get; init; }

    /// <summary>index.interval.bytes: the number of log bytes between index entries.</summary>
    public int IndexIntervalBytes { get; init; } = 4096;

    /// <summary>segment.index.bytes: the size limit of an index. A full index rolls the segment.</summary>
    public int SegmentIndexBytes { get; init; } = 10 * 1024 * 1024;

    /// <summary>retention.ms; negative for no limit.</summary>
    public long RetentionMs { get; init; } = WeekMs;

    /// <summary>retention.bytes; negative for no limit.</summary>
    public long RetentionBytes { get; init; } = -1;

    /// <summary>file.delete.delay.ms: the time for which removed files stay on disk for readers.</summary>
    public long FileDeleteDelayMs { get; init; } = 60_000;

    /// <summary>max.message.bytes, of a whole batch.</summary>
    public int MaxMessageBytes { get; init; } = 1_048_588;

    /// <summary>max.decompressed.message.bytes, of one record of a compressed batch.</summary>
    public int MaxDecompressedBytes { get; init; } = 2147483639;

    /// <summary>message.timestamp.type.</summary>
    public TimestampType TimestampType { get; init; } = TimestampType.CreateTime;

    /// <summary>message.timestamp.before.max.ms.</summary>
    public long TimestampBeforeMaxMs { get; init; } = long.MaxValue;

    /// <summary>message.timestamp.after.max.ms.</summary>
    public long TimestampAfterMaxMs { get; init; } = 3_600_000;

    /// <summary>compression.type; null for "producer".</summary>
    public CompressionCodec? Compression { get; init; }

    /// <summary>compression.{gzip,lz4,zstd}.level; null for the codec's default.</summary>
    public int? CompressionLevel { get; init; }

    /// <summary>cleanup.policy contains delete.</summary>
    public bool IsDeleted { get; init; } = true;

    /// <summary>cleanup.policy contains compact.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>min.cleanable.dirty.ratio: the share of a log that has to be dirty before it is compacted.</summary>
    public double MinCleanableDirtyRatio { get; init; } = 0.5;

    /// <summary>min.compaction.lag.ms: records younger than this are not compacted.</summary>
    public long MinCompactionLagMs { get; init; }

    /// <summary>max.compaction.lag.ms: older records are compacted regardless of the dirty ratio. Also limits the age
    /// of the active segment.</summary>
    public long MaxCompactionLagMs { get; init; } = long.MaxValue;

    /// <summary>delete.retention.ms: the time for which tombstones and markers are kept after their first
    /// cleaning.</summary>
    public long DeleteRetentionMs { get; init; } = 24L * 60 * 60 * 1000;

    /// <summary>True if the user has set segment.bytes. Otherwise a size limit makes the segments smaller.</summary>
    public bool HasFixedSegmentBytes { get; init; }

    /// <summary>True if the user has set segment.ms. Otherwise retention also rolls a segment whose first record has
    /// expired.</summary>
    public bool HasFixedSegmentMs { get; init; }

    /// <summary>True if the user has set max.compaction.lag.ms or min.cleanable.dirty.ratio.</summary>
    public bool HasFixedCompaction { get; init; }

    /// <summary>The size that retention allows on the local disk; negative for no limit.</summary>
    public long LocalLimitBytes => Tiering?.LocalRetentionBytes ?? (IsDeleted ? RetentionBytes : -1);

    /// <summary>The effective size at which a segment rolls. Retention deletes only whole segments, so a log exceeds
    /// its limit by up to this size.</summary>
    public int RollBytes => HasFixedSegmentBytes || LocalLimitBytes < 0
        ? SegmentBytes
        : (int)Math.Min(
            SegmentBytes, Math.Max(LocalLimitBytes / SegmentsPerLimit, IsTiered ? MinTieredRollBytes : MinRollBytes));

    /// <summary>The age that a record can reach, or <see cref="long.MaxValue"/>. Retention counts from the newest
    /// record of a segment, so the first one also stays for the time until the roll.</summary>
    public long MaxRecordAgeMs => IsDeleted && RetentionMs >= 0
        ? TimeExtensions.After(RetentionMs, HasFixedSegmentMs ? SegmentMs : Math.Min(SegmentMs, RetentionMs))
        : long.MaxValue;

    /// <summary>The effective age at which a segment rolls.</summary>
    public long RollMs => IsCompacted && MaxCompactionLagMs > 0 ? Math.Min(MaxCompactionLagMs, SegmentMs) : SegmentMs;

    /// <summary>flush.messages; <see cref="long.MaxValue"/> leaves flushing to the operating system. That is Kafka's
    /// default, but a topic's is 1.</summary>
    public long FlushMessages { get; init; } = long.MaxValue;

    /// <summary>flush.ms.</summary>
    public long FlushMs { get; init; } = long.MaxValue;

    /// <summary>preallocate: a new segment gets its full size at once.</summary>
    public bool IsPreallocated { get; init; }

    /// <summary>Null unless the topic is tiered: it has remote.storage.enable and is neither compacted nor internal.
    /// </summary>
    public TopicTieringOptions? Tiering { get; init; }

    public bool IsTiered => Tiering is not null;

    internal int PreallocatedBytes => IsPreallocated ? RollBytes : 0;

    /// <summary>Returns the age at which a record is compacted regardless of the dirty ratio.</summary>
    /// <remarks>One tombstone in a large log never reaches that ratio, so in Kafka the deleted value stays permanently.
    /// A log that is still written waits for at least a week, or a short segment.ms would have it rewritten all the
    /// time.</remarks>
    /// <param name="isQuiet">True if the log has had no write for segment.ms.</param>
    internal long CompactionDeadlineMs(bool isQuiet) => HasFixedCompaction
        ? Math.Max(MaxCompactionLagMs, 0)
        : Math.Min(MaxCompactionLagMs, isQuiet ? SegmentMs : Math.Max(SegmentMs, WeekMs));
}
