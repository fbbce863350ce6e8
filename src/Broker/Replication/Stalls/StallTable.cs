using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>The replicas whose disk does not respond, and for how long. Belongs to the strand of the
/// <see cref="DiskMonitor"/>.</summary>
/// <remarks>Each callback of a partition's strand, and each flush, has a number. If the table finds the same number
/// running at three ticks in a row, that call has lasted a second, and the replica hangs. A disk that is only slow ends
/// its calls, so a long queue does not count. Time is counted in ticks, so that a pause of the whole process is not
/// blamed on the disk.</remarks>
/// <param name="longestCallMs">Returns for how long the oldest running call to a disk has lasted. No stall counts as
/// longer than that, because a callback that has run longer was waiting for CPU time and not for the disk. Null for a
/// simulated disk.</param>
internal sealed class StallTable(DiskProbes probes, TimeProvider time, Func<long>? longestCallMs)
{
    /// <summary>The ticks after which a call counts as hanging.</summary>
    public const int StalledTicks = 2;

    // A replica is not offered as a successor for this many ticks after it hung. If several brokers share a storage
    // system that hangs, the one that recovers first would otherwise take all leaderships from the others.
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

    // Counts the ticks that have really run within the last milliseconds. On a machine without free cores, a thread can
    // rest inside a call to a healthy disk for seconds. But the monitor's ticks are then just as rare, so few of them
    // count.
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
