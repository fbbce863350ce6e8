namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>Keeps a <see cref="WakeList"/> open until its owner disposes it, once.</summary>
internal readonly struct WakeScope(WakeList list) : IDisposable
{
    public void Add(IWaiter waiter) => list.Add(waiter);

    /// <summary>Returns a scope of the same list, for a part of the operation that can outlast this scope.</summary>
    public WakeScope Share() => list.OpenAnother();

    public void Dispose() => list.Close();
}
