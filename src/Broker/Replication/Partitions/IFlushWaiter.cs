using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A replica that waits in <see cref="FlushSlots"/>. It is called on any thread.</summary>
internal interface IFlushWaiter
{
    string Topic { get; }

    /// <summary>Gives the replica a slot, in which it flushes its own log. It must then call
    /// <see cref="FlushSlots.Release"/>.</summary>
    void OnSlot();

    /// <summary>Marks the start, and then the end, of a shared flush's call to the disk.</summary>
    void OnDiskCall();

    /// <summary>Tells the replica that a shared flush has covered its log, so that it needs no slot.</summary>
    /// <param name="wakes">The scope of all logs of that flush. It is valid only during the call.</param>
    void OnShared(FlushShare share, WakeScope wakes);
}
