namespace KRaftSharp.Backup.Running;

/// <summary>A semaphore: it limits the number of tasks that hold something at once. Thread-safe.</summary>
/// <remarks>A <see cref="SemaphoreSlim"/> resumes its waiters through the thread pool, which a simulation on one thread
/// cannot follow. Here a waiter continues on the thread that releases.</remarks>
internal sealed class Slots(int count)
{
    private readonly Queue<TaskCompletionSource> _waiting = [];
    private int _free = count;

    public async Task WaitAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource turn;
        lock (_waiting)
        {
            if (_free > 0)
            {
                _free--;
                return;
            }

            _waiting.Enqueue(turn = new TaskCompletionSource());
        }

        CancellationTokenRegistration registration = cancellation.Register(() => turn.TrySetCanceled(cancellation));
        await turn.Task;
        registration.Unregister();
    }

    public void Release()
    {
        TaskCompletionSource? next;
        do
        {
            lock (_waiting)
            {
                _free += _waiting.TryDequeue(out next) ? 0 : 1;
            }
        }
        while (next?.TrySetResult() == false);
    }
}
