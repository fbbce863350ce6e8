using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Applies a worker's <c>HandlerTimeout</c> to its calls, and describes each call to its handler.</summary>
/// <param name="limit">Null for no limit.</param>
internal sealed class CallTimeLimit(TimeSpan? limit, TimeProvider time)
{
    /// <summary>Returns the description of a call that starts now.</summary>
    public HandlerCall Describe(int attempt) => attempt == 1 && limit is null
        ? HandlerCall.First
        : new() { Attempt = attempt, Deadline = time.GetUtcNow() + limit };

    /// <exception cref="TimeoutException">The call was cancelled for its duration.</exception>
    public ValueTask RunAsync<T>(Func<T, CancellationToken, ValueTask> handle, T records, CancellationToken aborted) =>
        limit is { } timeout ? RunWithinAsync(timeout, handle, records, aborted) : handle(records, aborted);

    // The end of the call is awaited even after the timeout, so that a retry never runs next to it.
    private async ValueTask RunWithinAsync<T>(
        TimeSpan timeout, Func<T, CancellationToken, ValueTask> handle, T records, CancellationToken aborted)
    {
        using CancellationTokenSource expiry = new(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(aborted, expiry.Token);
        Exception? cause = null;
        try
        {
            await handle(records, either.Token);
        }
        catch (Exception error) when (expiry.IsCancellationRequested)
        {
            cause = error;
        }

        // A handler that sees its token can return without having done its work.
        if (expiry.IsCancellationRequested)
        {
            throw new TimeoutException($"the call was cancelled after the HandlerTimeout of {timeout}", cause);
        }
    }
}
