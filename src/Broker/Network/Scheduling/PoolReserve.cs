namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Decides the minimum size of the thread pool, which grows while all of its threads are blocked.</summary>
/// <remarks>Each partition on a hanging disk can block a thread, and the pool itself adds only about two a second. So
/// if work is waiting at two checks of the <see cref="ThreadWatch"/>, and none has completed in between, the minimum
/// grows by half, and at least by 16. It returns to normal after a minute without growth.</remarks>
internal sealed class PoolReserve(int usualThreads)
{
    private const int Step = 16;
    private const int MaxThreads = 2048;
    private const int KeptChecks = 600;

    private long _completed = -1;
    private bool _hadWaitingWork;
    private int _checksSinceGrowth;
    private int _raisedTo;

    public int MinThreads => Math.Max(usualThreads, _raisedTo);

    /// <summary>Takes the pool's counters. Returns true if <see cref="MinThreads"/> has changed.</summary>
    public bool Check(long completedItems, long waitingItems, int threads)
    {
        int before = MinThreads;
        bool isStuck = _hadWaitingWork && waitingItems > 0 && completedItems == _completed;
        (_completed, _hadWaitingWork) = (completedItems, waitingItems > 0);
        if (isStuck)
        {
            _raisedTo = Math.Min(threads + Math.Max(Step, threads / 2), MaxThreads);
            _checksSinceGrowth = 0;
        }
        else if (_raisedTo > 0 && ++_checksSinceGrowth == KeptChecks)
        {
            _raisedTo = 0; // if the threads are still blocked, two checks raise it again
        }

        return MinThreads != before;
    }
}
