using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Operations.ForeignLogs;

/// <summary>The rules by which mirrors and backups judge another cluster's responses about a log (a foreign log).
/// </summary>
/// <remarks>Both copy a log over a long time, and must notice when the source no longer has the log that they began
/// with: the topic was created again, or an unclean election has replaced its end. But a broker with old metadata can
/// make a log look different for a moment. So only proof ends a copy. docs/internals/mirror.md has the table of what
/// counts as proof.</remarks>
internal static class ForeignLog
{
    /// <summary>The time for which a topic must be missing from the source before it counts as deleted. A broker's
    /// metadata can be old, and with ZooKeeper a broker serves clients before it has any.</summary>
    public const int DoubtMs = 4000;

    /// <summary>A reader that was away for less than this cannot have missed a tombstone or a marker, however short
    /// <c>delete.retention.ms</c> is. The cleaner must visit such a record twice before it removes it.</summary>
    public const int MinExpiryMs = 2000;

    /// <summary>The limit of a fetch of one partition. With the rest of the response it fits a pooled buffer of 2 MiB.
    /// </summary>
    public const int MaxFetchBytes = (2 << 20) - 4096;

    /// <summary>The longest wait of a fetch of one partition, in which the broker can read the records from tiered
    /// storage.</summary>
    public const int MaxFetchWaitMs = 500;

    /// <summary>The last version of Fetch that can name a topic without an id.</summary>
    public const short LastFetchWithNames = 12;

    /// <summary>True if both ids are known and differ. A topic gets its id in the upgrade to Kafka 2.8.</summary>
    public static bool IsOtherTopic(Uuid known, Uuid found) => !known.IsZero && !found.IsZero && known != found;

    /// <summary>True for the config that makes a topic compacted.</summary>
    public static bool MeansCompaction(string key, string? value) =>
        key == "cleanup.policy" && value?.Contains("compact", StringComparison.Ordinal) == true;

    /// <summary>True for an error of OffsetForLeaderEpoch that only means <see cref="EpochVerdict.Unknown"/>. Kafka 2.1
    /// and 2.2 respond only to brokers, and some servers lack the request.</summary>
    public static bool HidesEpochs(ErrorCode error) =>
        error is ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion;

    public static EpochVerdict CompareEpochs(int copiedEpoch, long copiedEnd, int foundEpoch, long foundEnd) =>
        foundEnd switch
        {
            < 0 => EpochVerdict.Unknown,
            _ when foundEnd < copiedEnd => EpochVerdict.Lost,
            _ when foundEpoch >= 0 && foundEpoch < copiedEpoch => EpochVerdict.Absent,
            _ => EpochVerdict.Kept,
        };

    /// <summary>Returns the timestamp by which a batch is recognized later (its mark), or null if compaction has
    /// changed the batch. The checksum would not do, because a mirror's copy of the batch has another producer
    /// id.</summary>
    public static long? MarkOf(RecordBatchView batch) => IsWhole(batch) ? batch.MaxTimestamp : null;

    /// <summary>True if compaction has removed a record from an offset up to the end of the next batch.</summary>
    public static bool HasGap(long offset, RecordBatchView next) => next.BaseOffset > offset || !IsWhole(next);

    /// <summary>True if the cleaner can have removed a tombstone or a marker that a reader has not seen.</summary>
    /// <param name="awayMs">The time since the reader last knew the log.</param>
    public static bool CanHaveExpired(long awayMs, long deleteRetentionMs) =>
        awayMs > Math.Max(deleteRetentionMs, MinExpiryMs);

    private static bool IsWhole(RecordBatchView batch) => batch.RecordCount > batch.LastOffsetDelta;
}
