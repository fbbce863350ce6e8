using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Consumer;

/// <summary>The consumer's state for one assigned partition. Owned by the polling caller.</summary>
/// <remarks>The consumer fetches ahead, so it has two offsets. If it has fetched up to offset 900 and the application
/// has received the records up to 299, the <see cref="Position"/> is 300 and the <see cref="FetchOffset"/> is 900.
/// Commits use the position.</remarks>
internal sealed class AssignedPartitionState(TopicPartition partition, ActivePartitions active)
{
    /// <summary>Marks a position that must be looked up.</summary>
    public const long NoPosition = -1;

    private ConsumerFetchSession? _session;

    public TopicPartition Partition => partition;

    /// <summary>True if polls skip this partition until its state changes; see <see cref="ActivePartitions"/>.
    /// </summary>
    public bool IsQuiet { get; set; }

    /// <summary>The offset of the next record to return.</summary>
    public long Position { get; private set; } = NoPosition;

    /// <summary>The leader epoch of the last returned record, sent with commits; -1 if unknown.</summary>
    public int PositionEpoch { get; private set; } = -1;

    /// <summary>The next offset to fetch. It is ahead of the position by the prefetched records.</summary>
    public long FetchOffset { get; private set => Change(ref field, value); } = NoPosition;

    /// <summary>The leader epoch of the last fetched record, used to detect truncation; -1 if unknown.</summary>
    public int FetchEpoch { get; private set; } = -1;

    public PartitionBuffer Buffer { get; } = new();

    /// <summary>The offset up to which the broker could have returned records in its last response: the high watermark,
    /// or the last stable offset with <c>read_committed</c>. It is long.MaxValue before the first response.</summary>
    public long ReadableEnd { get; set => Change(ref field, value); } = long.MaxValue;

    /// <summary>True if a fetch would probably bring records at once.</summary>
    public bool HasBacklog => FetchOffset < ReadableEnd;

    /// <summary>The first offset of the record, batch or poll that the application is working on, or null.
    /// <c>ReadLoop</c> calls these records "in hand", and decides whether they count as processed.</summary>
    public long? InHandFrom { get; set; }

    /// <summary>A counter that each seek increments, which makes earlier results and lookups stale.</summary>
    public int Version { get; private set; }

    /// <summary>The ListOffsets timestamp (or -1, -2) of the position lookup; null to use the reset policy.</summary>
    public long? LookUpTimestamp { get; private set; }

    /// <summary>True when the committed offset must be fetched before the reset policy applies.</summary>
    public bool AwaitsCommitted { get; set; }

    /// <summary>The leader epoch in which the position was validated.</summary>
    public int ValidatedEpoch { get; set; } = -1;

    /// <summary>The version and epoch of the lookup in flight, used to detect a stale response.</summary>
    public (int Version, int Epoch) LookingUp { get; set; }

    /// <summary>The preferred read replica (KIP-392); -1 for the leader.</summary>
    public int PreferredReplica { get; private set => Change(ref field, value); } = -1;

    /// <summary>The expiry time of <see cref="PreferredReplica"/>.</summary>
    public long PreferredUntilMs { get; private set; }

    /// <summary>True until the first position, if the topic was created after the consumer subscribed. All its records
    /// are then new, so <see cref="OffsetReset.Latest"/> must not skip them.</summary>
    public bool IsNewerThanSubscription { get; set; }

    /// <summary>The metadata in which the leader was last found, and what it says of this partition.</summary>
    public (ClusterView? Metadata, PartitionView? Leader, Uuid TopicId) Route { get; set; }

    public bool IsPaused { get; set; }

    /// <summary>True while a lookup or validation is in flight.</summary>
    public bool IsLookupInFlight { get; set; }

    /// <summary>The end of the partition's backoff.</summary>
    public long RetryAtMs { get; set => Change(ref field, value); }

    public int Failures { get; set; }

    public long HighWatermark { get; set; } = -1;

    public long LogStartOffset { get; set; } = -1;

    /// <summary>Clears the position, so that it is looked up again.</summary>
    public void Reset(long? timestamp)
    {
        SetPosition(NoPosition, epoch: -1);
        LookUpTimestamp = timestamp;
        AwaitsCommitted = false;
        RetryAtMs = 0;
    }

    public void MoveTo(long position, int epoch)
    {
        SetPosition(position, epoch);
        LookUpTimestamp = null;
        AwaitsCommitted = false;
        IsNewerThanSubscription = false;
        Failures = 0;
        RetryAtMs = 0;
    }

    /// <summary>Advances the fetch offset.</summary>
    public void Fetched(long nextOffset, int epoch) => (FetchOffset, FetchEpoch) = (nextOffset, epoch);

    /// <summary>Advances the position.</summary>
    public void AdvancePosition(long nextOffset, int epoch) => (Position, PositionEpoch) = (nextOffset, epoch);

    /// <summary>Discards the prefetched records, so that they are fetched again.</summary>
    public void Rewind()
    {
        (FetchOffset, FetchEpoch) = (Position, PositionEpoch);
        Buffer.Clear();
    }

    /// <summary>Returns to a record that a poll has returned. It is fetched again only if it has left the buffer.
    /// </summary>
    /// <remarks>The position keeps its leader epoch. That is the epoch of this record or of a later one, so a log that
    /// still has the epoch up to this offset has not been truncated below it.</remarks>
    public void StepBack(long offset)
    {
        long? stillInHand = InHandFrom < offset ? InHandFrom : null;
        if (Buffer.ReachesBackTo(offset))
        {
            Position = offset;
            Version++;
        }
        else
        {
            MoveTo(offset, PositionEpoch);
        }

        InHandFrom = stillInHand;
    }

    public void Prefer(int replica, long untilMs) => (PreferredReplica, PreferredUntilMs) = (replica, untilMs);

    /// <summary>Puts the partition into the next request of a broker's session, or with null into none.</summary>
    public void FetchThrough(ConsumerFetchSession? session)
    {
        if (_session != session)
        {
            _session?.Remove(this);
            _session = session;
        }

        session?.Put(this);
    }

    private void Change<T>(ref T property, T value)
    {
        property = value;
        active.Add(this);
    }

    private void SetPosition(long position, int epoch)
    {
        (Position, PositionEpoch, InHandFrom) = (position, epoch, null);
        Version++;
        Rewind();
    }
}
