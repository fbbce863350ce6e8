namespace KRaftSharp.Broker.Replication.Waiting;

/// <summary>A handle through which an operation adds waiters to a <see cref="WakeList"/>. The waiters are woken when
/// the last scope of that list is disposed, so each scope must be disposed exactly once.</summary>
internal readonly struct WakeScope(WakeList list) : IDisposable
{
    public void Add(IWaiter waiter) => list.Add(waiter);

    /// <summary>Sets <see cref="WakeList.First"/>. All parts of an operation must pass the same action.</summary>
    public void RunFirst(Action action) => list.First = action;

    /// <summary>Returns a scope of the same list, for a part of the operation that can outlast this scope.</summary>
    public WakeScope Share() => list.OpenAnother();

    public void Dispose() => list.Close();
}
