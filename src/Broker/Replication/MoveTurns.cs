namespace KRaftSharp.Broker.Replication;

/// <summary>Lets only a few moves between log directories run a step at once, in the order of their arrival.
/// Thread-safe.</summary>
internal sealed class MoveTurns(int atOnce)
{
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private readonly Lock _lock = new();

    // The moves that have a turn or wait for one.
    private int _count;

    /// <summary>Completes when it is the caller's turn. The caller must then call <see cref="End"/>.</summary>
    public Task WaitAsync()
    {
        lock (_lock)
        {
            if (++_count <= atOnce)
            {
                return Task.CompletedTask;
            }

            TaskCompletionSource turn = new();
            _waiting.Enqueue(turn);
            return turn.Task;
        }
    }

    /// <summary>Ends a turn. The next move continues inside this call.</summary>
    public void End()
    {
        TaskCompletionSource? next;
        lock (_lock)
        {
            _count--;
            _waiting.TryDequeue(out next);
        }

        next?.SetResult();
    }
}
