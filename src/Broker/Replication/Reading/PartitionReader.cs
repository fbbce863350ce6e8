using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The records of a partition that one reader may see, wherever they are stored. Any thread.</summary>
/// <remarks>If the disk fails, a lookup throws <see cref="Log.Storage.StorageException"/>.</remarks>
internal readonly struct PartitionReader(PartitionLog log, long endOffset)
{
    public const int NoEpoch = -1;

    public long StartOffset => log.LogStartOffset;

    /// <summary>The offset after the last visible record, at the time when this reader was made.</summary>
    public long EndOffset => endOffset;

    public static PartitionReader ForConsumer(Partition partition, bool isReadCommitted) =>
        new(partition.Log, isReadCommitted ? partition.Log.LastStableOffset : partition.Log.HighWatermark);

    /// <summary>Returns a reader that also sees the records above the high watermark.</summary>
    public static PartitionReader ForReplica(Partition partition) => new(partition.Log, partition.Log.LogEndOffset);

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

    /// <summary>Reads as <see cref="PartitionLog.Read"/> does, up to <see cref="EndOffset"/>.</summary>
    public LogReadResult Read(long startOffset, int maxBytes, bool minOneBatch, int deferFromBytes = int.MaxValue) =>
        log.Read(startOffset, maxBytes, EndOffset, minOneBatch, deferFromBytes);

    /// <summary>Returns the size of a read of at least one batch, without reading the records.</summary>
    public int Measure(long offset, int maxBytes)
    {
        using LogSlice slice = log.Locate(offset, maxBytes, EndOffset, minOneBatch: true);
        return slice.Length;
    }

    /// <summary>Returns the aborted transactions that may overlap a read from an offset.</summary>
    public IReadOnlyList<AbortedTransaction> AbortedIn(long offset, in LogReadResult read) =>
        log.AbortedTransactions(offset, read);

    /// <summary>Returns the leader epoch in which an offset was written, or -1.</summary>
    public int EpochOf(long offset) => log.Epochs.EpochOf(offset);

    /// <summary>Finds the first record that is not older than a time. Null if there is none or it is not visible.
    /// </summary>
    public TimestampedOffset? FindOffset(long timestampMs) => IfVisible(log.FindOffsetByTimestamp(timestampMs));

    public TimestampedOffset? FindMaxTimestamp() => IfVisible(log.FindMaxTimestamp());

    /// <summary>Starts a long read that bypasses the page cache.</summary>
    public LogScan Scan(long from, long to, bool isBackward) => new(log, from, Math.Min(to, EndOffset), isBackward);

    public long EstimateBytes(long from, long to) => LogScan.EstimateBytes(log, from, to);

    private TimestampedOffset? IfVisible(TimestampedOffset? found) => found?.Offset < EndOffset ? found : null;
}
