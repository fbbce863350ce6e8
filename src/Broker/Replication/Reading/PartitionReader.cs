using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The records of a partition that one reader may see, wherever they are stored. Any thread.</summary>
/// <remarks>If the disk fails, a lookup throws <see cref="Log.Storage.StorageException"/>. If tiered storage fails, an
/// asynchronous method throws <see cref="RemoteReadException"/>. A fetch does not wait for the store: it passes this
/// reader to <see cref="RemoteParts"/>.</remarks>
internal readonly struct PartitionReader(
    PartitionLog log, long endOffset, IRemoteReads? remote = null, bool isReadCommitted = false)
{
    public const int NoEpoch = -1;

    public long StartOffset => log.LogStartOffset;

    /// <summary>The first offset on this disk. Those from <see cref="StartOffset"/> up to it are only in the store.
    /// </summary>
    public long LocalStartOffset => log.LocalStartOffset;

    /// <summary>The offset after the last visible record, at the time when this reader was made.</summary>
    public long EndOffset => endOffset;

    public bool IsReadCommitted => isReadCommitted;

    /// <summary>The highest tiered offset, or -1 if there is none. Null if that is not known, or without tiering.
    /// </summary>
    /// <remarks>As in Kafka, a log that is all local counts as having none until it knows better.</remarks>
    public long? HighestTieredOffset =>
        log.IsTierKnown || (log.Options.IsTiered && !HasRemoteRecords) ? log.HighestTieredOffset : null;

    private bool HasRemoteRecords => LocalStartOffset > StartOffset;

    private IRemoteReads Remote =>
        remote ?? throw new RemoteReadException(ErrorCode.ReplicaNotAvailable, "This broker has no tiered storage");

    public static PartitionReader ForConsumer(Partition partition, bool isReadCommitted) => new(
        partition.Log, isReadCommitted ? partition.Log.LastStableOffset : partition.Log.HighWatermark,
        partition.Services.RemoteReads, isReadCommitted);

    /// <summary>Returns a reader that also sees the records above the high watermark.</summary>
    public static PartitionReader ForReplica(Partition partition) =>
        new(partition.Log, partition.Log.LogEndOffset, partition.Services.RemoteReads);

    /// <summary>Checks the request's <paramref name="currentLeaderEpoch"/> and the role of this replica.</summary>
    public static ErrorCode CheckEpoch(ReplicaView view, int currentLeaderEpoch, bool requiresLeader)
    {
        if (view.Role == PartitionRole.None)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        if (currentLeaderEpoch != NoEpoch && currentLeaderEpoch != view.LeaderEpoch)
        {
            return currentLeaderEpoch < view.LeaderEpoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.UnknownLeaderEpoch;
        }

        return requiresLeader && !view.IsLeader ? ErrorCode.NotLeaderOrFollower : ErrorCode.None;
    }

    /// <summary>Returns true if an offset is only in tiered storage.</summary>
    public bool IsRemote(long offset) => offset < LocalStartOffset && offset >= StartOffset;

    /// <summary>Reads local records as <see cref="PartitionLog.Read"/> does, up to <see cref="EndOffset"/>.</summary>
    public LogReadResult Read(long startOffset, int maxBytes, bool minOneBatch, int deferFromBytes = int.MaxValue) =>
        log.Read(startOffset, maxBytes, EndOffset, minOneBatch, deferFromBytes);

    /// <summary>Reads local records as <see cref="PartitionLog.ReadChecked"/> does.</summary>
    public LogReadResult ReadChecked(long startOffset, int maxBytes, bool minOneBatch) =>
        log.ReadChecked(startOffset, maxBytes, EndOffset, minOneBatch);

    /// <summary>Returns the bytes that a local read adds towards a fetch's minimum, without reading the records.
    /// </summary>
    /// <returns>The maximum if the read ends at its limit, with its segment or at damage. No wait would lengthen it.
    /// </returns>
    public int Measure(long offset, int maxBytes)
    {
        using LogSlice slice = log.Locate(offset, int.MaxValue, EndOffset, minOneBatch: true);
        bool isCut = slice.Length > Math.Max(0, maxBytes) || slice.SegmentEndOffset < EndOffset;
        return isCut || slice.Error == ErrorCode.CorruptMessage ? int.MaxValue : slice.Length;
    }

    /// <summary>Tests if reading or measuring from an offset may wait for the disk.</summary>
    public bool NeedsDisk(long offset) => offset < EndOffset && log.MayBeUncached(offset);

    /// <summary>Returns the aborted transactions that may overlap a read from an offset.</summary>
    public IReadOnlyList<AbortedTransaction> AbortedIn(long offset, in LogReadResult read) =>
        log.AbortedTransactions(offset, read);

    /// <summary>Returns the leader epoch in which an offset was written, or -1.</summary>
    public int EpochOf(long offset) => log.Epochs.EpochOf(offset);

    /// <summary>Reads the first or the last batches of a range whose offsets there are remote.</summary>
    public Task<RemoteRecords> ReadRemoteAsync(long from, long to, int maxBytes, bool isBackward, long timeoutMs)
    {
        (long end, bool isCommitted) = (Math.Min(to, EndOffset), isReadCommitted);
        return Remote.ReadAsync(
            log,
            tier => isBackward
                ? tier.ReadLastAsync(from, end, maxBytes, isCommitted)
                : tier.ReadAsync(from, end, maxBytes, isCommitted),
            timeoutMs);
    }

    /// <summary>Finds the first record that is not older than a time. Null if there is none or it is not visible.
    /// </summary>
    /// <param name="timeoutMs">The time for the store; 0 or less for remote.list.offsets.request.timeout.ms.</param>
    public async ValueTask<TimestampedOffset?> FindOffsetAsync(long timestampMs, long timeoutMs = 0)
    {
        // The local log comes first, so that a segment which leaves the disk meanwhile is searched at least once.
        TimestampedOffset? found = log.FindOffsetByTimestamp(timestampMs);
        if (HasRemoteRecords)
        {
            found = await Remote.LookUpAsync(log, tier => tier.FindOffsetAsync(timestampMs), timeoutMs) ?? found;
        }

        return IfVisible(found);
    }

    /// <summary>Finds the first record with the highest timestamp, as <see cref="FindOffsetAsync"/> does.</summary>
    public async ValueTask<TimestampedOffset?> FindMaxTimestampAsync(long timeoutMs)
    {
        TimestampedOffset? local = log.FindMaxTimestamp();
        return IfVisible(HasRemoteRecords
            ? await Remote.LookUpAsync(log, tier => tier.FindMaxTimestampAsync(local), timeoutMs)
            : local);
    }

    /// <summary>Starts a long read of local records that bypasses the page cache.</summary>
    public LogChunks Scan(long from, long to, bool isBackward) => new(log, from, Math.Min(to, EndOffset), isBackward);

    public long EstimateBytes(long from, long to) =>
        LogChunks.EstimateBytes(log, from, to) + (IsRemote(from) ? remote?.EstimateBytes(log, from, to) ?? 0 : 0);

    private TimestampedOffset? IfVisible(TimestampedOffset? found) => found?.Offset < EndOffset ? found : null;
}
