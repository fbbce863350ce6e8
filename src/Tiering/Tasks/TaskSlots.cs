namespace KRaftSharp.Tiering.Tasks;

/// <summary>Limits the number of tasks that run at the same time. They start in the order of their arrival.
/// Thread-safe.</summary>
/// <param name="limit">Returns the current limit.</param>
internal sealed class TaskSlots(Func<int> limit, Action<Action> offload)
{
    private readonly Lock _lock = new();
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _running;

    public int Running => Volatile.Read(ref _running);

    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        TaskCompletionSource turn = new();
        Admit(turn);
        await turn.Task;
        try
        {
            return await work();
        }
        finally
        {
            Interlocked.Decrement(ref _running);
            Admit(null);
        }
    }

    private void Admit(TaskCompletionSource? arrival)
    {
        List<TaskCompletionSource> admitted = [];
        lock (_lock)
        {
            if (arrival is not null)
            {
                _waiting.Enqueue(arrival);
            }

            while (Running < limit() && _waiting.TryDequeue(out TaskCompletionSource? next))
            {
                Interlocked.Increment(ref _running);
                admitted.Add(next);
            }
        }

        admitted.ForEach(turn => offload(turn.SetResult));
    }
}
