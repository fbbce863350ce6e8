using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Defers wake-ups until an operation on several partitions is complete. A woken fetch then returns all of
/// those partitions instead of only the first.</summary>
/// <remarks>Only a <see cref="WakeScope"/> refers to a list. Thread-safe.</remarks>
internal sealed class WakeList(WakeThreads? threads)
{
    private Entry? _top;
    private int _scopes = 1;

    /// <summary>Runs before the waiters are woken, on the thread that ends the last scope.</summary>
    public Action? First { get; set; }

    /// <param name="threads">Null to wake any number of waiters on the thread that ends the last scope.</param>
    public static WakeScope Open(WakeThreads? threads = null) => new(new WakeList(threads));

    public WakeScope OpenAnother()
    {
        Interlocked.Increment(ref _scopes);
        return new WakeScope(this);
    }

    public void Add(IWaiter waiter)
    {
        var entry = new Entry(waiter);
        Entry? top;
        do
        {
            top = Volatile.Read(ref _top);
            entry.Next = top;
        }
        while (Interlocked.CompareExchange(ref _top, entry, top) != top);
    }

    /// <summary>Ends one scope. The last call wakes all waiters: in the order in which they were added, unless they go
    /// to other threads.</summary>
    public void Close()
    {
        if (Interlocked.Decrement(ref _scopes) != 0)
        {
            return;
        }

        First?.Invoke();
        Entry? first = null;
        int count = 0;
        for (Entry? entry = Interlocked.Exchange(ref _top, null); entry is not null; count++)
        {
            Entry? next = entry.Next;
            entry.Next = first;
            first = entry;
            entry = next;
        }

        if (threads is not null && count > Strand.InlineCompletions)
        {
            var waiters = new IWaiter[count];
            for (int i = 0; first is not null; first = first.Next)
            {
                waiters[i++] = first.Waiter;
            }

            threads.Wake(waiters);
            return;
        }

        for (; first is not null; first = first.Next)
        {
            first.Waiter.Wake();
        }
    }

    private sealed class Entry(IWaiter waiter)
    {
        public IWaiter Waiter => waiter;

        public Entry? Next { get; set; }
    }
}
