using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Limits the requests to a route that waits for something: how long each may wait, and how many may wait at
/// once.</summary>
internal sealed class WaitLimit(TimeProvider time)
{
    private const int DefaultMs = 30_000;
    private const int MaxMs = 300_000;

    private readonly FairLimit _waits = new(128, "waits");

    public static AdminQuery Query { get; } =
        new("timeout_ms", "integer", $"The longest wait (default {DefaultMs}, maximum {MaxMs}).");

    /// <param name="awaited">Returns the words after "waiting for".</param>
    /// <exception cref="AdminHttpException">The time is over.</exception>
    public async Task RunAsync(AdminCall call, Func<CancellationToken, Task> wait, Func<string> awaited)
    {
        long limitMs = call.QueryLong(Query.Name, DefaultMs, 1, MaxMs);
        call.Hold(_waits);
        using CancellationTokenSource timeout = new(TimeSpan.FromMilliseconds(limitMs), time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, call.Aborted);
        try
        {
            await wait(limit.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new AdminHttpException(408, 40801, $"Timed out after {limitMs} ms waiting for {awaited()}");
        }
    }
}
