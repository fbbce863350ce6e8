using System.Runtime.CompilerServices;

namespace KRaftSharp.Client;

/// <summary>Configures every await of the client not to resume on the caller's synchronization context. A caller may
/// block the only thread of that context, as in a desktop program, which would cause a deadlock. Only in a simulation
/// do awaits resume on the context, so that the client stays on the simulation's thread.</summary>
internal static class Awaits
{
    private static bool IsSimulated => SynchronizationContext.Current is ISimulatedContext;

    public static ConfiguredTaskAwaitable NoContext(this Task task) => task.ConfigureAwait(IsSimulated);

    public static ConfiguredTaskAwaitable<T> NoContext<T>(this Task<T> task) => task.ConfigureAwait(IsSimulated);

    public static ConfiguredValueTaskAwaitable NoContext(this ValueTask task) =>
        task.ConfigureAwait(!task.IsCompleted && IsSimulated);

    public static ConfiguredValueTaskAwaitable<T> NoContext<T>(this ValueTask<T> task) =>
        task.ConfigureAwait(!task.IsCompleted && IsSimulated);

    public static ConfiguredCancelableAsyncEnumerable<T> NoContext<T>(this IAsyncEnumerable<T> stream) =>
        stream.ConfigureAwait(IsSimulated);

    /// <summary>Wakes a loop when a task has ended. A call in the task's last line would come too early: the loop could
    /// still find it running, and sleep on.</summary>
    public static void ThenWake(this Task task, Action wake) => _ = task.ContinueWith(
        _ => wake(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    /// <summary>Awaits only the completion, and ignores an exception.</summary>
    public static ConfiguredTaskAwaitable Settled(this Task task) => task.ConfigureAwait(
        ConfigureAwaitOptions.SuppressThrowing | (IsSimulated ? ConfigureAwaitOptions.ContinueOnCapturedContext : 0));
}
