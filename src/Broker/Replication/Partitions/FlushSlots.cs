using System.Collections.Immutable;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>Schedules the flushes of records in each log directory. Thread-safe.</summary>
/// <remarks>
/// <para>With a hundred busy partitions, a hundred logs want to flush all the time. A disk serves many flushes side by
/// side, but each blocks a thread. So a directory has a fixed number of slots, and a log flushes only while it holds
/// one. The slots belong to one directory, so a disk that hangs does not stop the flushes of another.</para>
/// <para>A request adds all its logs before any of them starts. If they are many, or many others are flushing, they
/// share one flush instead (see <see cref="FlushShare"/>), and its end wakes their readers together. See "Flushes" in
/// docs/internals/log.md.</para>
/// </remarks>
internal sealed class FlushSlots
{
    public const int Count = 64;

    /// <summary>The time from which a flush is slow. A spinning disk needs about a tenth of it.</summary>
    public const int SlowMs = 100;

    /// <summary>The size from which a copy waits for its turn. Smaller ones keep the limit even in all slots.</summary>
    public const int LargeCopyBytes = CopyTurns.MaxBytes / Count;

    // A shared flush that was this slow may have waited for unrelated data on the same disk. Each log then flushes by
    // itself for a while.
    private const long SlowShareMs = 250;
    private const long SharePauseMs = 10_000;

    private readonly TimeProvider _time;
    private readonly Action<Action> _offload;
    private readonly Action<Exception> _onError;
    private readonly Strand _strand = new();
    private readonly Dictionary<string, Slots> _directories = new(StringComparer.Ordinal);
    private ImmutableHashSet<string> _slowDirectories = [];
    private volatile bool _isClosed;

    /// <param name="offload">Runs work on another thread. Null in a single-threaded environment.</param>
    public FlushSlots(TimeProvider time, Action<Action>? offload, Action<Exception> onError)
    {
        _time = time;
        _offload = offload ?? (static work => work());
        _onError = onError;
        Action onStart = OnStart;
        Start = () => _strand.Post(onStart);
    }

    /// <summary>True at a shutdown, when the partitions no longer own their logs.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Gives each log that was added a slot when one is free, or flushes it together with others.</summary>
    public Action Start { get; }

    /// <summary>Notes a log that must flush. Call <see cref="Start"/> after the last one.</summary>
    /// <param name="share">Null if the log must flush by itself.</param>
    /// <param name="copied">The unflushed bytes that the log has received while it was catching up.</param>
    public void Add(string directory, IFlushWaiter waiter, FlushShare? share, long copied) => _strand.Post(() =>
    {
        if (!_directories.TryGetValue(directory, out Slots? slots))
        {
            _directories.Add(directory, slots = new Slots(directory));
        }

        if (copied >= LargeCopyBytes)
        {
            slots.Copies.Enqueue(waiter, copied);
        }
        else if (share is null)
        {
            slots.Waiting.Enqueue(waiter);
        }
        else
        {
            slots.Added.Add(new Sharer(waiter, share));
        }
    });

    /// <param name="startMs">The time at which the flush in this slot began.</param>
    public void Release(string directory, IFlushWaiter waiter, long startMs) => _strand.Post(() =>
    {
        Slots slots = _directories[directory];
        NoteTime(directory, startMs);
        Invariant.Require(slots.Used > 0, "only the holder of a flush slot releases it");
        slots.Used--;
        slots.Copies.OnFlushed(waiter);
        Grant(slots);
    });

    public void Close() => _isClosed = true;

    /// <summary>Returns the directories in which a flush has been slow since the last call.</summary>
    public IReadOnlyList<string> TakeSlowDirectories() =>
        Interlocked.Exchange(ref _slowDirectories, []) is { IsEmpty: false } slow ? [.. slow] : Array.Empty<string>();

    private void NoteTime(string directory, long startMs)
    {
        if (_time.MonotonicMs() - startMs >= SlowMs)
        {
            ImmutableInterlocked.Update(ref _slowDirectories, static (slow, one) => slow.Add(one), directory);
        }
    }

    private void OnStart()
    {
        foreach (Slots slots in _directories.Values)
        {
            if (slots.Added is [var first, ..]
                && (slots.IsCrowded || slots.Used + slots.Added.Count >= first.Share.MinCount)
                && _time.MonotonicMs() >= slots.SharesFromMs)
            {
                slots.IsCrowded = true;
                slots.Sharers.AddRange(slots.Added);
            }
            else
            {
                slots.FlushAlone(slots.Added);
            }

            slots.Added.Clear();
            Grant(slots);
        }
    }

    private void Grant(Slots slots)
    {
        while (slots.Copies.TryDequeue(out IFlushWaiter? copy))
        {
            slots.Waiting.Enqueue(copy);
        }

        while (slots.Used < Count && slots.Waiting.TryDequeue(out IFlushWaiter? waiter))
        {
            slots.Used++;
            waiter.OnSlot();
        }

        if (slots is not { IsSharing: false, Sharers: [var first, ..] })
        {
            return;
        }

        slots.IsSharing = true;
        if (slots.Sharers.Count >= first.Share.MinCount)
        {
            ShareAsync(slots).OwnedBy(_onError);
        }
        else
        {
            // While the work moves to another thread, the logs of other requests have time to join it.
            _offload(() => _strand.Post(() => ShareAsync(slots).OwnedBy(_onError)));
        }
    }

    private async Task ShareAsync(Slots slots)
    {
        List<Sharer> sharers = slots.Sharers;
        slots.Sharers = [];
        long startMs = _time.MonotonicMs();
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
            NoteTime(slots.Directory, startMs);
            if (_time.MonotonicMs() is var nowMs && nowMs - startMs >= SlowShareMs)
            {
                slots.SharesFromMs = nowMs + SharePauseMs;
            }

            if (!isFlushed)
            {
                slots.FlushAlone(sharers);
            }

            Grant(slots);
        });
        if (isFlushed)
        {
            using WakeScope wakes = WakeList.Open();
            sharers.ForEach(one => one.Waiter.OnShared(one.Share, wakes));
        }
    }

    private readonly record struct Sharer(IFlushWaiter Waiter, FlushShare Share);

    private sealed class Slots(string directory)
    {
        public string Directory => directory;

        public TopicTurns Waiting { get; } = new();

        public CopyTurns Copies { get; } = new();

        /// <summary>At most <see cref="Count"/>. After each callback, logs wait only if all slots are used.</summary>
        public int Used { get; set; }

        /// <summary>The logs that could share a flush, and were added since the last start.</summary>
        public List<Sharer> Added { get; } = [];

        /// <summary>The logs that wait for the next shared flush.</summary>
        public List<Sharer> Sharers { get; set; } = [];

        /// <summary>True from when many logs flush at once, until too few wait for a shared flush.</summary>
        public bool IsCrowded { get; set; }

        public bool IsSharing { get; set; }

        public long SharesFromMs { get; set; } = long.MinValue;

        public void FlushAlone(List<Sharer> sharers)
        {
            foreach (Sharer sharer in sharers)
            {
                Waiting.Enqueue(sharer.Waiter);
            }
        }
    }
}
