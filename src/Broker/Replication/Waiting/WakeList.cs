namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Defers wake-ups until an operation on several partitions is complete. A woken fetch then returns all of
/// those partitions instead of only the first.</summary>
/// <remarks>Only a <see cref="WakeScope"/> refers to a list. Thread-safe.</remarks>
internal sealed class WakeList
{
    private Entry? _top;
    private int _scopes = 1;

    public static WakeScope Open() => new(new WakeList());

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

    /// <summary>Ends one scope. The last call wakes all waiters in the order in which they were added.</summary>
    public void Close()
    {
        if (Interlocked.Decrement(ref _scopes) != 0)
        {
            return;
        }

        Entry? first = null;
        for (Entry? entry = Interlocked.Exchange(ref _top, null); entry is not null;)
        {
            Entry? next = entry.Next;
            entry.Next = first;
            first = entry;
            entry = next;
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
