namespace KRaftSharp.Protocol.Scheduling;

/// <summary>Passes the exception of a task that no caller awaits to an error handler.</summary>
/// <remarks>A discarded task loses its exception. A monitor's loop could then end while the health stays Green; see
/// docs/internals/conditions.md.</remarks>
public static class BackgroundTasks
{
    /// <param name="onError">The node's handler of fatal errors, or a handler that reports the error in the node's
    /// health.</param>
    public static void OwnedBy(this Task work, Action<Exception> onError) => _ = WatchAsync(work, onError);

    private static async Task WatchAsync(Task work, Action<Exception> onError)
    {
        try
        {
            await work;
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The component that started the work has stopped, so this is no error.
        }
        catch (Exception error)
        {
            onError(error);
        }
    }
}
