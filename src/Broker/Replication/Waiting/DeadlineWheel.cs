using System.Collections.Concurrent;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>A timing wheel for the deadlines of parked requests. Its single timer runs only when needed.</summary>
/// <remarks>
/// <para>Almost every produce and fetch has a deadline, and almost none reaches it, so a timer for each would be
/// wasted. The wheel is a ring of 1,024 slots of 5 ms. A deadline is rounded up to its slot, and the timer is set for
/// the first slot that has a waiter.</para>
/// <para>A completed waiter is never removed at once. A new waiter first stays in a queue if the timer is due before
/// it, so most complete before they reach a slot. In a slot, completed waiters stay until that slot is next, or until
/// the number of entries has doubled.</para>
/// </remarks>
internal sealed class DeadlineWheel : IDisposable
{
    private const int SlotMs = 5;
    private const int SlotCount = 1024;

    // Completed requests are swept out once the slots hold at least this many entries. The number is small, because a
    // garbage collection copies every completed request that is still here, and pauses all requests meanwhile.
    private const int MinSweepCount = 256;
    private const int MaxQueued = 64;

    private readonly Strand _strand = new();
    private readonly ConcurrentQueue<Entry> _queued = new();
    private readonly List<Entry>[] _slots = new List<Entry>[SlotCount];
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _nextSlot;
    private long _armedSlot = long.MaxValue;
    private int _count;
    private int _additions;
    private int _sweepCount = MinSweepCount;
    private bool _disposed;

    public DeadlineWheel(TimeProvider time)
    {
        _time = time;
        for (int i = 0; i < SlotCount; i++)
        {
            _slots[i] = [];
        }

        _nextSlot = time.MonotonicMs() / SlotMs;
        _timer = time.CreateTimer(
            static state =>
            {
                var wheel = (DeadlineWheel)state!;
                wheel._strand.Post(wheel.Turn);
            },
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>Calls <see cref="IWaiter.Expire"/> at the deadline unless the waiter is done. Thread-safe.</summary>
    public void Add(IWaiter waiter, long dueMs)
    {
        long slot = (dueMs + SlotMs - 1) / SlotMs;
        _queued.Enqueue(new Entry(waiter, slot));

        // The increment is also a memory barrier. So either the wheel's next turn finds the queued entry, or the read
        // below finds that the timer is not set, and has the entry inserted.
        if (Interlocked.Increment(ref _additions) % MaxQueued == 0 || slot < Volatile.Read(ref _armedSlot))
        {
            _strand.Post(static (wheel, _) => ((DeadlineWheel)wheel!).InsertQueued(), this, null);
        }
    }

    public void Dispose() => _strand.Post(() =>
    {
        _disposed = true;
        _timer.Dispose();
    });

    private void InsertQueued()
    {
        while (_queued.TryDequeue(out Entry entry))
        {
            Insert(entry);
        }
    }

    private void Insert(Entry entry)
    {
        if (_disposed || entry.Waiter.IsDone)
        {
            return;
        }

        if (_count == 0)
        {
            _nextSlot = Math.Max(_nextSlot, _time.MonotonicMs() / SlotMs);
        }

        if (_count >= _sweepCount)
        {
            Sweep();
        }

        long slot = Math.Max(entry.Slot, _nextSlot);
        _slots[slot % SlotCount].Add(entry);
        _count++;
        if (slot < _armedSlot)
        {
            Arm(slot);
        }
    }

    private void Turn()
    {
        if (_disposed)
        {
            return;
        }

        InsertQueued();
        long now = _time.MonotonicMs() / SlotMs;
        List<IWaiter> due = [];
        for (long slot = _nextSlot; slot <= now && slot < _nextSlot + SlotCount; slot++)
        {
            List<Entry> entries = _slots[slot % SlotCount];
            int kept = 0;
            for (int i = 0; i < entries.Count; i++)
            {
                Entry entry = entries[i]; // no foreach: the list is compacted in place
                if (entry.Waiter.IsDone)
                {
                    continue;
                }

                if (entry.Slot <= now)
                {
                    due.Add(entry.Waiter);
                }
                else
                {
                    entries[kept++] = entry;
                }
            }

            _count -= entries.Count - kept;
            entries.RemoveRange(kept, entries.Count - kept);
        }

        _nextSlot = now;
        Interlocked.Exchange(ref _armedSlot, long.MaxValue);
        ArmNext();
        InsertQueued();
        foreach (IWaiter waiter in due)
        {
            waiter.Expire();
        }
    }

    private void Sweep()
    {
        _count = 0;
        foreach (List<Entry> entries in _slots)
        {
            entries.RemoveAll(static entry => entry.Waiter.IsDone);
            _count += entries.Count;
        }

        _sweepCount = Math.Max(MinSweepCount, 2 * _count);
    }

    private void ArmNext()
    {
        for (long slot = _nextSlot; _count > 0 && slot < _nextSlot + SlotCount; slot++)
        {
            // Skip the slots whose waiters have all completed. Most requests complete before their deadline, and
            // setting the timer for their slots would wake two threads every 5 ms for nothing.
            List<Entry> entries = _slots[slot % SlotCount];
            for (; entries is [.., { Waiter.IsDone: true }]; _count--)
            {
                entries.RemoveAt(entries.Count - 1);
            }

            if (entries.Count > 0)
            {
                Arm(slot);
                return;
            }
        }
    }

    private void Arm(long slot)
    {
        Volatile.Write(ref _armedSlot, slot);
        long delayMs = Math.Max(1, (slot * SlotMs) - _time.MonotonicMs());
        _timer.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
    }

    private readonly record struct Entry(IWaiter Waiter, long Slot);
}
