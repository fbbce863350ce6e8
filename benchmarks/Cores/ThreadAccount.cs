using System.Diagnostics;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>Charges the CPU time of one thread to all the resources that it holds, or else to the collector.</summary>
internal sealed class ThreadAccount
{
    // The thread's CPU clock needs a system call, which takes longer than most locks are held. In so short a step the
    // thread has hardly left its core, so the cheap monotonic clock stands in. On Linux it counts nanoseconds.
    private const long ShortStepNs = 10_000;

    // All threads see that a collection has happened, but only the one that ran it has used this much CPU time.
    private const long LeastCollectionNs = 300_000;

    private static long _collectorNs;

    private readonly List<(SerialResource? Resource, long Since)> _held = [];
    private long _timestamp = Stopwatch.GetTimestamp();
    private long _cpuNs = IdleCpu.ThreadNanoseconds();
    private int _collections = GC.CollectionCount(0);
    private long _workNs;

    [field: ThreadStatic]
    public static ThreadAccount Current => field ??= new ThreadAccount();

    /// <summary>The CPU time of the collections that ran on the node's own threads.</summary>
    public static long CollectorNs => Volatile.Read(ref _collectorNs);

    /// <summary>The bytes that the process had allocated at the last of these collections.</summary>
    public static long AllocatedAtCollection { get; private set; }

    public SerialResource? Connection => _held.FindLast(static held => held.Resource?.IsConnection == true).Resource;

    /// <summary>Moves all live objects to the oldest generation, which takes two collections.</summary>
    public static void CollectUncounted()
    {
        GC.Collect(1);
        GC.Collect(1);
        AllocatedAtCollection = GC.GetTotalAllocatedBytes();
    }

    /// <param name="includesGap">If the thread holds nothing, also charges its time since it last did.</param>
    public void Enter(SerialResource? resource, bool includesGap = false)
    {
        foreach ((SerialResource? held, _) in _held)
        {
            resource = held == resource ? null : resource; // the outer entry counts this time already
        }

        long before = _workNs;
        Advance();
        _held.Add((resource, includesGap && _held.Count == 0 ? before : _workNs));
    }

    public void Exit()
    {
        Advance();
        (SerialResource? resource, long since) = _held[^1];
        _held.RemoveAt(_held.Count - 1);
        resource?.Add(_workNs - since);
    }

    private void Advance()
    {
        long now = Stopwatch.GetTimestamp();
        (long step, int collections) = (now - _timestamp, _collections);
        if (step > ShortStepNs)
        {
            // The system call may give the core away. If so, the next step is long too, and reads the CPU clock again.
            step = IdleCpu.ThreadNanoseconds() - _cpuNs;
            collections = GC.CollectionCount(0);
        }

        if (collections != _collections && step > LeastCollectionNs)
        {
            Interlocked.Add(ref _collectorNs, step);
            AllocatedAtCollection = GC.GetTotalAllocatedBytes();
        }
        else
        {
            _workNs += step;
        }

        (_timestamp, _cpuNs, _collections) = (now, _cpuNs + step, collections);
    }
}
