using KRaftSharp.Log;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>A replica that waits in <see cref="FlushSlots"/>. It is called on any thread.</summary>
internal interface IFlushWaiter
{
    /// <summary>Lets it flush by itself. It must then call <see cref="FlushSlots.Release"/>.</summary>
    void OnSlot();

    /// <summary>Marks the start, and then the end, of a shared flush's call to the disk.</summary>
    void OnDiskCall();

    /// <summary>Ends its wait after a shared flush.</summary>
    void OnShared(FlushShare share);
}
