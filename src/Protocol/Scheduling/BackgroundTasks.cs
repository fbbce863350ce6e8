namespace KRaftSharp.Protocol.Scheduling;

/// <summary>Gives an owner to work that no caller awaits.</summary>
/// <remarks>A discarded task loses its exception. A monitor's loop could then end while the health stays Green; see
/// docs/internals/conditions.md.</remarks>
public static class BackgroundTasks
{
    /// <param name="onError">The node's handler of fatal errors, or one that reports to its board.</param>
    public static void OwnedBy(this Task work, Action<Exception> onError) => _ = WatchAsync(work, onError);

    private static async Task WatchAsync(Task work, Action<Exception> onError)
    {
        try
        {
            await work;
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // Its owner has stopped.
        }
        catch (Exception error)
        {
            onError(error);
        }
    }
}
