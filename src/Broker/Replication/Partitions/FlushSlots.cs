using KRaftSharp.Log;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Schedules the flushes for flush.messages in each log directory. Thread-safe.</summary>
/// <remarks>
/// <para>With flush.messages=1 and a hundred busy partitions, a hundred logs want to flush all the time. Flushes that
/// run together share the file system's journal commit, but each blocks a thread of the pool, and requests, timers and
/// the metadata log need threads too. So a directory has one slot for each core, and at least eight, and a log flushes
/// only while it holds a slot.</para>
/// <para>When many logs wait, they share one flush instead (see <see cref="FlushShare"/>). The slots belong to one
/// directory, so a disk that hangs does not stop the flushes of another. See "Shared flushes" in
/// docs/internals/log.md.</para>
/// </remarks>
/// <param name="offload">Runs work on another thread. Null in a single-threaded environment.</param>
internal sealed class FlushSlots(int cores, TimeProvider time, Action<Action>? offload, Action<Exception> onError)
{
    public const int MinCount = 8;

    // A shared flush that was this slow may have waited for unrelated data on the same disk. Each log then flushes by
    // itself for a while.
    private const long SlowShareMs = 250;
    private const long SharePauseMs = 10_000;

    private readonly int _count = Math.Max(MinCount, cores);
    private readonly Strand _strand = new();
    private readonly Dictionary<string, Slots> _directories = new(StringComparer.Ordinal);
    private volatile bool _isClosed;

    /// <summary>True at a shutdown, when the partitions no longer own their logs.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Gives a log a slot when one is free, in order, or flushes it together with others.</summary>
    /// <param name="share">Null if the log must flush by itself.</param>
    public void Acquire(string directory, IFlushWaiter waiter, FlushShare? share) => _strand.Post(() =>
    {
        if (!_directories.TryGetValue(directory, out Slots? slots))
        {
            _directories.Add(directory, slots = new Slots());
        }

        if (share is not null && (slots.IsCrowded || slots.Used >= share.MinCount)
            && time.MonotonicMs() >= slots.SharesFromMs)
        {
            slots.IsCrowded = true;
            slots.Sharers.Add((waiter, share));
        }
        else
        {
            slots.Waiting.Enqueue(waiter);
        }

        Grant(slots);
    });

    public void Release(string directory) => _strand.Post(() =>
    {
        Slots slots = _directories[directory];
        slots.Used--;
        Grant(slots);
    });

    public void Close() => _isClosed = true;

    private void Grant(Slots slots)
    {
        while (slots.Used < _count && slots.Waiting.TryDequeue(out IFlushWaiter? waiter))
        {
            slots.Used++;
            waiter.OnSlot();
        }

        if (!slots.IsSharing && slots.Sharers.Count > 0)
        {
            // The shared flush starts on another thread. While it moves there, the other partitions of the same produce
            // request have time to join it.
            slots.IsSharing = true;
            (offload ?? (static work => work()))(() => _strand.Post(() => ShareAsync(slots).OwnedBy(onError)));
        }
    }

    private async Task ShareAsync(Slots slots)
    {
        List<(IFlushWaiter Waiter, FlushShare Share)> sharers = slots.Sharers;
        slots.Sharers = [];
        long startMs = time.MonotonicMs();
        bool isFlushed = false;
        slots.IsCrowded = sharers.Count >= sharers[0].Share.MinCount && startMs >= slots.SharesFromMs && !_isClosed;
        if (slots.IsCrowded)
        {
            sharers.ForEach(static one => one.Waiter.OnDiskCall());
            isFlushed = await FlushShare.TryFlushAsync(sharers.ConvertAll(static one => one.Share));
            sharers.ForEach(static one => one.Waiter.OnDiskCall());
        }

        _strand.Post(() =>
        {
            slots.IsSharing = false;
            if (time.MonotonicMs() is var nowMs && nowMs - startMs >= SlowShareMs)
            {
                slots.SharesFromMs = nowMs + SharePauseMs;
            }

            if (!isFlushed)
            {
                sharers.ForEach(one => slots.Waiting.Enqueue(one.Waiter));
            }

            Grant(slots);
        });
        if (isFlushed)
        {
            sharers.ForEach(static one => one.Waiter.OnShared(one.Share));
        }
    }

    private sealed class Slots
    {
        public Queue<IFlushWaiter> Waiting { get; } = new();

        public int Used { get; set; }

        /// <summary>The logs that wait for the next shared flush.</summary>
        public List<(IFlushWaiter Waiter, FlushShare Share)> Sharers { get; set; } = [];

        /// <summary>True from when many logs flush at once, until too few wait for a shared flush.</summary>
        public bool IsCrowded { get; set; }

        public bool IsSharing { get; set; }

        public long SharesFromMs { get; set; } = long.MinValue;
    }
}
