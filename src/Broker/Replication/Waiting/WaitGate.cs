namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>The place where parked requests wait for an event, such as a change of one of a session's partitions. It
/// is a lock-free stack of waiters.</summary>
/// <remarks>A waiter reads <see cref="Version"/>, checks its condition, and parks with that version. A signal in
/// between wakes it immediately, so no signal is lost. Completed waiters are dropped when they reach the top.</remarks>
internal sealed class WaitGate
{
    private Node? _top;
    private long _version;

    public long Version => Volatile.Read(ref _version);

    public void Park(IWaiter waiter, long seenVersion)
    {
        var node = new Node(waiter);
        Node? top;
        do
        {
            top = Volatile.Read(ref _top);
            Node? alive = top;
            while (alive is not null && alive.Waiter.IsDone)
            {
                alive = alive.Next;
            }

            node.Next = alive;
        }
        while (Interlocked.CompareExchange(ref _top, node, top) != top);

        if (Version != seenVersion)
        {
            waiter.Wake();
        }
    }

    /// <summary>Moves all parked waiters to the wake list after the event.</summary>
    public void Signal(WakeScope wakes)
    {
        Interlocked.Increment(ref _version);
        if (Volatile.Read(ref _top) is null)
        {
            return;
        }

        for (Node? node = Interlocked.Exchange(ref _top, null); node is not null; node = node.Next)
        {
            if (!node.Waiter.IsDone)
            {
                wakes.Add(node.Waiter);
            }
        }
    }

    private sealed class Node(IWaiter waiter)
    {
        public IWaiter Waiter => waiter;

        public Node? Next { get; set; }
    }
}
