namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Defers wake-ups until an operation on several partitions is complete. A woken fetch then returns all of
/// those partitions instead of only the first.</summary>
/// <remarks>Thread-safe. Operations that follow each other can share a list: at worst, a waiter wakes early.</remarks>
internal sealed class WakeList
{
    private const int KeptCapacity = 16;

    private readonly Queue<IWaiter> _waiters = new();
    private int _scopes;

    /// <summary>Returns the first scope of a new list.</summary>
    public static WakeScope Open() => new WakeList().OpenScope();

    public WakeScope OpenScope()
    {
        Interlocked.Increment(ref _scopes);
        return new WakeScope(this);
    }

    public void Add(IWaiter waiter)
    {
        lock (_waiters)
        {
            _waiters.Enqueue(waiter);
        }
    }

    /// <summary>Ends one scope. The last call wakes all waiters in the order in which they were added.</summary>
    public void Close()
    {
        if (Interlocked.Decrement(ref _scopes) == 0)
        {
            while (Take() is { } waiter)
            {
                waiter.Wake();
            }
        }
    }

    private IWaiter? Take()
    {
        lock (_waiters)
        {
            if (!_waiters.TryDequeue(out IWaiter? waiter) && _waiters.Capacity > KeptCapacity)
            {
                _waiters.TrimExcess();
            }

            return waiter;
        }
    }
}
