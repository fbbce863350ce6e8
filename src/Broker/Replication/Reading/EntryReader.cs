using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Reads one partition of a fetch (a <see cref="FetchEntry"/>), on any thread, without the partition's
/// strand.</summary>
/// <remarks>Many consumers can therefore read while the partition appends. The price is that the replica can lose its
/// role and truncate its log during the read. So the reader compares the partition's view before and after, and drops
/// the records if the role or the epoch has changed.</remarks>
internal static class EntryReader
{
    /// <summary>The minimum size for sendfile. Below it, the system calls cost more than the copy.</summary>
    /// <remarks>Only consumers get records by sendfile, because committed records are never truncated. Records for a
    /// follower could be truncated after a change of the leader, between the read and the send. Using sendfile for
    /// followers too would save 9 % with batches of 1 MB.</remarks>
    private const int DeferredBytes = 256 * 1024;

    // A response that is already large uses sendfile for smaller reads too, or it would exhaust the buffer pool.
    private const int LargeResponseBytes = 512 * 1024;
    private const int DeferredBytesInLargeResponse = 64 * 1024;

    /// <summary>Checks everything but the records: epoch, role, range, divergence.</summary>
    public static ErrorCode Check(
        FetchEntry entry, FetchParameters fetch, ReplicaView view, out LogPoint? diverging)
    {
        diverging = null;
        int epoch = Math.Max(PartitionReader.NoEpoch, entry.CurrentLeaderEpoch);
        ErrorCode error = PartitionReader.CheckEpoch(view, epoch, !fetch.MayReadFollower);
        if (error != ErrorCode.None)
        {
            return error;
        }

        PartitionLog log = entry.Partition!.Log;
        if (log.IsOffline)
        {
            return ErrorCode.KafkaStorageError;
        }

        if (fetch.IsFollower && view.Follower(fetch.ReplicaId) is null)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        long start = ReaderOf(entry, fetch).StartOffset;
        if (entry.LastFetchedEpoch >= 0)
        {
            LogPoint end = log.EndOffsetForEpoch(entry.LastFetchedEpoch);
            if (end.EndOffset < 0 || end.Epoch < 0 || entry.FetchOffset < start)
            {
                return ErrorCode.OffsetOutOfRange;
            }

            if (end.Epoch < entry.LastFetchedEpoch || end.EndOffset < entry.FetchOffset)
            {
                diverging = end;
                return ErrorCode.None;
            }
        }

        // The consumer asks for an offset that this follower does not have as committed yet. The leader may have it, so
        // the follower does not report it as out of range. A consumer that the leader has sent here for its rack does
        // not get this error: it waits for the records, or, if its offset is beyond the log end, gets
        // OFFSET_OUT_OF_RANGE below and returns to the leader.
        if (!view.IsLeader && entry.FetchOffset > log.HighWatermark && fetch.Selector is null)
        {
            return ErrorCode.OffsetNotAvailable;
        }

        if (entry.FetchOffset < start || entry.FetchOffset > log.LogEndOffset)
        {
            return ErrorCode.OffsetOutOfRange;
        }

        // A follower never gets records from tiered storage. After this error, it starts its log behind the tiered
        // records (KIP-405).
        if (fetch.IsFollower && entry.FetchOffset < log.LocalStartOffset)
        {
            return ErrorCode.OffsetMovedToTieredStorage;
        }

        // A negative limit is an error only if there are records to read.
        return (entry.MaxBytes < 0 || fetch.MaxBytes < 0) && entry.FetchOffset < ReaderOf(entry, fetch).EndOffset
            ? ErrorCode.UnknownServerError
            : ErrorCode.None;
    }

    public static PartitionReader ReaderOf(FetchEntry entry, FetchParameters fetch) => fetch.IsFollower
        ? PartitionReader.ForReplica(entry.Partition!)
        : PartitionReader.ForConsumer(entry.Partition!, fetch.IsReadCommitted);

    /// <param name="maxBytes">The remainder of the request's size limit.</param>
    /// <param name="minOneBatch">True to return the first batch even if it exceeds the limits.</param>
    public static FetchResult Read(FetchEntry entry, FetchParameters fetch, int maxBytes, bool minOneBatch)
    {
        Partition partition = entry.Partition!;
        ReplicaView view = partition.View;
        ErrorCode error = Check(entry, fetch, view, out LogPoint? diverging);
        if (error != ErrorCode.None)
        {
            return Failed(error, partition.Log);
        }

        PartitionLog log = partition.Log;
        // These offsets advance concurrently. Reading the lowest first keeps the reported values in order.
        PartitionReader reader = ReaderOf(entry, fetch);
        long stable = log.LastStableOffset;
        long highWatermark = log.HighWatermark;
        var result = new FetchResult
        {
            HighWatermark = highWatermark,
            LastStableOffset = stable,
            LogStartOffset = reader.StartOffset,
            Diverging = diverging,
            PreferredReplica = diverging is null ? fetch.Selector?.Select(view, entry.FetchOffset) : null,
        };
        int limit = Math.Min(entry.MaxBytes, maxBytes);
        if (fetch.IsReadCommitted && !result.IsUrgent)
        {
            result.Aborted = [];
        }

        if (!result.IsUrgent && entry.FetchOffset < reader.EndOffset
            && (limit > 0 || minOneBatch || (fetch.IsReadCommitted && log.HasAbortsFrom(entry.FetchOffset))))
        {
            int deferred = fetch.MaxBytes - maxBytes < LargeResponseBytes
                ? DeferredBytes
                : DeferredBytesInLargeResponse;
            LogReadResult read = NeedsFullCheck(entry, fetch, log)
                ? reader.ReadChecked(entry.FetchOffset, limit, minOneBatch)
                : reader.Read(entry.FetchOffset, limit, minOneBatch, fetch.IsFollower ? int.MaxValue : deferred);
            result.IsRemote = read.Error == ErrorCode.OffsetMovedToTieredStorage && !fetch.IsFollower;
            if (read.Error != ErrorCode.None && !result.IsRemote)
            {
                read.Dispose();
                return Failed(read.Error, log);
            }

            entry.LastReadOffset = read.Records.IsEmpty ? entry.LastReadOffset : entry.FetchOffset;
            result.Records = read.Records;
            result.Lease = read.Lease;
            if (fetch.IsReadCommitted && (read.Records.Length > 0 || read.IsTooLarge))
            {
                // As in Kafka, the list is null for an oversized batch, but present when the response was already full.
                result.Aborted = read.IsTooLarge && limit > 0 ? null : reader.AbortedIn(entry.FetchOffset, read);
            }
        }

        result.RemovedTo = fetch.IsFollower ? ReplicaRemovals.RemovedToFor(log, entry.FetchOffset) : null;

        // After a role or epoch change the log may have been truncated, so the records cannot be trusted.
        ReplicaView after = partition.View;
        if (after.Role != view.Role || after.LeaderEpoch != view.LeaderEpoch)
        {
            result.Lease?.Dispose();
            return FetchResult.Failed(ErrorCode.NotLeaderOrFollower);
        }

        return result;
    }

    /// <summary>Completes a result that <see cref="FetchResult.IsRemote"/> with as many batches as fit.</summary>
    public static void ReadRemote(
        FetchEntry entry, FetchParameters fetch, int maxBytes, bool minOneBatch, RemoteParts parts,
        ref FetchResult result)
    {
        int limit = Math.Min(entry.MaxBytes, maxBytes);
        RemoteFetch read = parts.Read(
            entry.Partition!, ReaderOf(entry, fetch), entry.FetchOffset, limit, maxBytes, minOneBatch);
        if (read.Error != ErrorCode.None)
        {
            result = FetchResult.Failed(read.Error);
        }
        else if (read.Records is { } found)
        {
            result.Records = RemoteParts.Fit(found.Records, limit, minOneBatch);
            result.Aborted = fetch.IsReadCommitted ? found.Aborted : null;
        }
    }

    /// <summary>True if this node should verify each batch before it sends it. That holds for a follower that copies
    /// old records, or asks for the same ones again because it may have rejected them. It also holds for a repair, and
    /// for the topics that the nodes themselves fetch. Those readers would reject a corrupt batch, but without this
    /// check the node that has it would never learn of the corruption.</summary>
    private static bool NeedsFullCheck(FetchEntry entry, FetchParameters fetch, PartitionLog log) => fetch.IsFollower
        ? entry.FetchOffset < log.HighWatermark || entry.FetchOffset <= entry.LastReadOffset
        : fetch.ReplicaId == FetchParameters.DebuggingConsumer
            || log.TopicPartition.Topic is SchemasTopic.Name or TopicNames.RemoteLogMetadata;

    /// <summary>Returns the result for an error. OFFSET_MOVED_TO_TIERED_STORAGE also carries the leader's offsets,
    /// because a follower takes its new log start from that result.</summary>
    private static FetchResult Failed(ErrorCode error, PartitionLog log) =>
        error == ErrorCode.OffsetMovedToTieredStorage
            ? FetchResult.Failed(error) with { HighWatermark = log.HighWatermark, LogStartOffset = log.LogStartOffset }
            : FetchResult.Failed(error);
}
