using System.Runtime.ExceptionServices;

namespace KRaftSharp.Backup.Running;

/// <summary>Tasks that run side by side. The first failure cancels the others. Thread-safe.</summary>
internal sealed class TaskGroup
{
    private readonly CancellationTokenSource _cancellation;
    private readonly TaskCompletionSource _ended = new();
    private Exception? _failure;
    private int _running = 1;

    private TaskGroup(CancellationTokenSource cancellation) => _cancellation = cancellation;

    public CancellationToken Token => _cancellation.Token;

    /// <summary>Runs a task and all that it starts. Throws the first failure when all have ended.</summary>
    public static async Task RunAsync(Func<TaskGroup, Task> main, CancellationToken cancellation)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        TaskGroup group = new(linked);
        _ = group.WatchAsync(() => main(group));
        await group._ended.Task;
        if (group._failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <summary>Handles the items in their order, a limited number at a time.</summary>
    public static Task ForEachAsync<T>(
        IReadOnlyList<T> items, int width, Func<T, CancellationToken, Task> handle, CancellationToken cancellation) =>
        RunAsync(
            group =>
            {
                group.StartEach(items, width, handle);
                return Task.CompletedTask;
            },
            cancellation);

    /// <summary>Starts a task. Only a task of this group may call it.</summary>
    /// <returns>A task that ends with it, and never fails.</returns>
    public Task Start(Func<Task> task)
    {
        Interlocked.Increment(ref _running);
        return WatchAsync(task);
    }

    /// <inheritdoc cref="ForEachAsync"/>
    public void StartEach<T>(IReadOnlyList<T> items, int width, Func<T, CancellationToken, Task> handle)
    {
        int taken = -1;
        for (int worker = 0; worker < width; worker++)
        {
            _ = Start(async () =>
            {
                while (Interlocked.Increment(ref taken) is var next && next < items.Count)
                {
                    Token.ThrowIfCancellationRequested();
                    await handle(items[next], Token);
                }
            });
        }
    }

    private async Task WatchAsync(Func<Task> task)
    {
        try
        {
            await task();
        }
        catch (Exception error)
        {
            Interlocked.CompareExchange(ref _failure, error, null);
            _cancellation.Cancel();
        }

        if (Interlocked.Decrement(ref _running) == 0)
        {
            _ended.SetResult();
        }
    }
}
