using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The fetch state of one partition in one leader epoch. Owned by the fetcher's strand.</summary>
internal sealed class FetchedPartition(Partition partition, int leaderEpoch)
{
    private (long Offset, int LastEpoch) _end;

    public Partition Partition => partition;

    public int LeaderEpoch => leaderEpoch;

    public (Uuid TopicId, int Index) Key => (partition.TopicId, partition.TopicPartition.Partition);

    public ReplicaFetcher? Fetcher { private get; init; }

    /// <summary>True if this fetcher no longer serves the partition. Another fetcher may then have changed the log, so
    /// a response that is still on its way must not be applied. Any thread.</summary>
    public bool IsAbandoned => IsRemoved || Fetcher?.IsDisposed == true;

    /// <summary>False for a replica that is still catching up. When it has caught up, it moves to a fetcher for in-sync
    /// replicas.</summary>
    public bool IsInSync { get; init; }

    /// <summary>True when the leader's session has this partition with the last sent values.</summary>
    public bool IsInSession { get; set; }

    /// <summary>True when the partition is queued for the next request.</summary>
    public bool IsListed { get; set; }

    /// <summary>True once the partition is removed or has a new leader or epoch. Its responses are discarded.</summary>
    public bool IsRemoved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>True while excluded from requests: after an error, during a range lookup, or when throttled.</summary>
    public bool IsPaused { get; set; }

    /// <summary>True while the fetcher waits for a flush of this log. No request may name its end meanwhile.</summary>
    public bool IsFlushing { get; set; }

    /// <summary>True from when <see cref="UnflushedCopies"/> has chosen this log until its flush has ended.</summary>
    public bool IsChosenToFlush { get; set; }

    /// <summary>True if the next request must leave this partition out.</summary>
    public bool IsLeftOut => IsRemoved || IsPaused || IsFlushing;

    /// <summary>True if the next fetch may name the log's end although it is not flushed.</summary>
    /// <remarks>An offset below the leader's high watermark neither commits a record nor lets this replica join the
    /// ISR. So a replica that catches up flushes only from time to time.</remarks>
    public bool MaySkipFlush => partition.Log.LogEndOffset < LeaderHighWatermark && !IsChosenToFlush;

    /// <summary>True while a new log start is being checkpointed.</summary>
    public bool IsSavingStart { get; set; }

    /// <summary>True from an error until the next response is applied.</summary>
    public bool HasFailed { get; set; }

    /// <summary>The end of the log after its last truncation in this leader epoch, or null. All records after it have
    /// come from this leader, so the leader should never ask to truncate them. On the partition's strand.</summary>
    public long? CutEnd { get; set; }

    /// <summary>True if the leader has removed tombstones or markers that this replica never got (see
    /// <see cref="ReplicaRemovals"/>). The next step empties the log, on a thread that may wait for the disk.</summary>
    public bool MustStartEmpty { get; set; }

    /// <summary>The last backoff after an error. It doubles within the epoch.</summary>
    public int RetryMs { get; set; }

    /// <summary>The high watermark of the last response, or null before the first.</summary>
    public long? LeaderHighWatermark { get; set; }

    /// <summary>True when the log has reached the leader's high watermark. False before the first response.</summary>
    public bool IsCaughtUp => partition.Log.LogEndOffset >= LeaderHighWatermark;

    public long SentOffset { get; private set; } = -1;

    public int SentLastEpoch { get; private set; } = -1;

    public long SentLogStart { get; private set; } = -1;

    /// <summary>Reads the log end that the next fetch will name.</summary>
    public void ReadEnd()
    {
        long offset = partition.Log.FetchOffset;
        int lastEpoch = offset < partition.Log.LogEndOffset
            ? partition.Log.Epochs.EpochOf(offset - 1)
            : partition.Log.LatestEpoch;
        _end = (offset, lastEpoch);
    }

    /// <summary>Takes the end of <see cref="ReadEnd"/> for a request. Returns false if the leader's session already has
    /// it.</summary>
    public bool TryRefresh()
    {
        (long offset, int lastEpoch) = _end;

        // The leader takes the reported log start as the confirmation of a DeleteRecords request. So report only a log
        // start that is on the disk.
        long logStart = partition.Log.DurableStartOffset;
        if (IsInSession && offset == SentOffset && lastEpoch == SentLastEpoch && logStart == SentLogStart)
        {
            return false;
        }

        SentOffset = offset;
        SentLastEpoch = lastEpoch;
        SentLogStart = logStart;
        return true;
    }
}
