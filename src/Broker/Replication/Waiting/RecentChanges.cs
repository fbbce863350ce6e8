using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>A ring of the partitions that have changed last, of those that one follower replicates.
/// Thread-safe.</summary>
/// <remarks>If a follower's session has 10,000 partitions and two get new records, its fetch finds these two here, and
/// need not look at the others. Each session keeps its own position in the ring. One that has fallen more than
/// <see cref="Capacity"/> changes behind looks at all of its partitions.</remarks>
internal sealed class RecentChanges
{
    public const int Capacity = 2048;

    // Readers take no lock. The extra place is the one that a writer may be filling.
    private const int Places = Capacity + 1;

    private readonly Lock _lock = new();
    private (Uuid TopicId, int Index)[]? _ring;
    private long _end;

    public long End => Volatile.Read(ref _end);

    public void Add(Uuid topicId, int index)
    {
        lock (_lock)
        {
            (_ring ??= new (Uuid, int)[Places])[_end % Places] = (topicId, index);
            Interlocked.Increment(ref _end);
        }
    }

    /// <summary>Returns false if the change has been overwritten.</summary>
    /// <param name="position">Below <see cref="End"/>.</param>
    public bool TryGet(long position, out (Uuid TopicId, int Index) partition)
    {
        partition = _ring![position % Places];
        Volatile.ReadBarrier();
        return End - position <= Capacity;
    }
}
