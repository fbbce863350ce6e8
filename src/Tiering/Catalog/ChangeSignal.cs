namespace KRaftSharp.Tiering.Catalog;

/// <summary>Wakes the tasks that wait for a change. Take <see cref="Next"/> before reading the state. Thread-safe.
/// </summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource _next = new();

    public Task Next => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new TaskCompletionSource()).SetResult();
}
