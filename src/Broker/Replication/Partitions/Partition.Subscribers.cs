using KRaftSharp.Broker.Replication.Waiting;

namespace KRaftSharp.Broker.Replication.Partitions;

// The fetches of followers that the next append wakes; see FollowerGate.
public sealed partial class Partition
{
    private ulong _subscribedSlots;

    /// <summary>Lets the next signal wake one slot of the followers' gates. A fetch calls this before it looks at the
    /// log. Thread-safe.</summary>
    internal void Subscribe(int slot)
    {
        ulong bit = 1UL << slot;
        if ((Volatile.Read(ref _subscribedSlots) & bit) == 0)
        {
            Interlocked.Or(ref _subscribedSlots, bit);
        }
    }

    private void SignalFollowers(WakeScope wakes)
    {
        // A signal ends all subscriptions, so that a closed fetch session leaves none behind. An open session
        // subscribes again when it finds this partition among the recent changes. So add the change after the exchange,
        // or the exchange could erase that new subscription.
        ulong slots = Interlocked.Exchange(ref _subscribedSlots, 0);
        _followerGates.AddChange(Log);
        _followerGates.Signal(slots, wakes);
    }
}
