using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>The replicas whose disk does not respond, and for how long. Belongs to the monitor's strand.</summary>
/// <remarks>A stall is one call that lasts, not a queue: a slow disk ends its calls. Time is counted in ticks, so that
/// a pause of the process is not blamed on the disk.</remarks>
/// <param name="longestCallMs">Returns how long some thread has been inside a call to a disk. No stall counts as
/// longer: the rest was a wait for CPU time. Null for a simulated disk.</param>
internal sealed class StallTable(DiskProbes probes, TimeProvider time, Func<long>? longestCallMs)
{
    /// <summary>The ticks after which a call counts as hanging.</summary>
    public const int StalledTicks = 2;

    // Disks that hang together do not return in the same millisecond.
    private const int DistrustedTicks = 4;

    private readonly Dictionary<Partition, Entry> _entries = [];
    private readonly Queue<long> _ticksMs = new();
    private long? _diskTicks;

    public long Tick { get; private set; }

    /// <summary>The replicas that hang, in order.</summary>
    public List<Stall> Stalls { get; } = [];

    /// <summary>True unless the replica hangs, is being tested, or has hung a moment ago.</summary>
    public bool IsTrusted(Partition partition) => probes.RunningSince(partition) is null
        && !(_entries.TryGetValue(partition, out Entry? entry) && entry.DistrustedUntil > Tick);

    /// <summary>Begins the next tick and looks at all replicas.</summary>
    public void Scan(IReadOnlyList<Partition> partitions)
    {
        Tick++;
        Stalls.Clear();
        _diskTicks = null;
        for (int i = 0; i < partitions.Count; i++)
        {
            Partition partition = partitions[i];
            if (partition.RunningCallback is not null || partition.RunningFlush is not null || !probes.IsIdle
                || _entries.Count > 0)
            {
                Look(partition);
            }
        }

        foreach ((Partition partition, Entry entry) in _entries)
        {
            if (entry.SeenAt != Tick)
            {
                _entries.Remove(partition);
            }
        }
    }

    private void Look(Partition partition)
    {
        (int? callback, int? flush) = (partition.RunningCallback, partition.RunningFlush);
        long? probedSince = probes.RunningSince(partition);
        _entries.TryGetValue(partition, out Entry? entry);
        if (callback is null && flush is null && probedSince is null && !(entry?.DistrustedUntil > Tick))
        {
            return;
        }

        entry ??= _entries[partition] = new Entry();
        entry.SeenAt = Tick;
        long limit = _diskTicks ??= longestCallMs is null ? long.MaxValue : TicksWithin(longestCallMs());
        entry.Callback = entry.Callback.Next(callback, limit);
        entry.Flush = entry.Flush.Next(flush, limit);
        int ownTicks = Math.Max(entry.Callback.Ticks, entry.Flush.Ticks);
        long ticks = Math.Max(ownTicks, Math.Min(Tick - (probedSince ?? Tick), limit));
        if (ticks >= StalledTicks)
        {
            entry.DistrustedUntil = Tick + DistrustedTicks;
            Stalls.Add(new Stall(partition, ticks, ownTicks));
        }
    }

    // A starved thread can rest inside a call for seconds, but then the ticks are as rare.
    private int TicksWithin(long lastMs)
    {
        long nowMs = time.MonotonicMs();
        _ticksMs.Enqueue(nowMs);
        while (_ticksMs.Peek() < nowMs - lastMs)
        {
            _ticksMs.Dequeue();
        }

        return _ticksMs.Count - 1;
    }

    private readonly record struct Call(int? Number, int Ticks)
    {
        public Call Next(int? running, long limit) =>
            new(running, running is not null && running == Number ? (int)Math.Min(Ticks + 1, limit) : 0);
    }

    private sealed class Entry
    {
        public Call Callback { get; set; }

        public Call Flush { get; set; }

        public long SeenAt { get; set; }

        public long DistrustedUntil { get; set; }
    }
}
