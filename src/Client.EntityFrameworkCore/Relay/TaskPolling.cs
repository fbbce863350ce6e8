namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Waits for a task in short steps, so that the relay can check its producer for errors between
/// them.</summary>
internal static class TaskPolling
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits for a short time, and returns true if the task has ended, with or without an error.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task)
    {
        await task.WaitAsync(Interval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
