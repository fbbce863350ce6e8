namespace KRaftSharp.Broker.Replication;

/// <summary>Lets the moves between log directories create and swap their logs one at a time, in the order of their
/// arrival. Thread-safe.</summary>
/// <remarks>A swap takes about twenty flushes, and its replica does not serve meanwhile. When a disk with 200 small
/// logs is emptied, all copies are complete at once. Without turns, all 200 replicas would stop serving, and then wait
/// for each other's flushes. The creation of a copy takes a turn too, so that no swap waits behind 200 of those.
/// </remarks>
internal sealed class MoveTurns
{
    private readonly Queue<TaskCompletionSource> _turns = new();
    private readonly Lock _lock = new();

    /// <summary>Completes when it is the caller's turn. The caller must then call <see cref="End"/>.</summary>
    public Task WaitAsync()
    {
        TaskCompletionSource turn = new();
        lock (_lock)
        {
            _turns.Enqueue(turn);
            return _turns.Count == 1 ? Task.CompletedTask : turn.Task;
        }
    }

    /// <summary>Ends the current turn. The next move continues inside this call.</summary>
    public void End()
    {
        TaskCompletionSource? next;
        lock (_lock)
        {
            _turns.Dequeue();
            _turns.TryPeek(out next);
        }

        next?.SetResult();
    }
}
