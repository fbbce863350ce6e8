using KRaftSharp.Client;
using KRaftSharp.Server.Waiting;

namespace KRaftSharp.Testing.Waiting;

/// <summary>Ends every call of a test cluster after a time, with a report on the cluster. Thread-safe.</summary>
/// <param name="report">Returns the lines that explain a timeout.</param>
/// <param name="closing">Cancelled when the cluster is disposed.</param>
internal sealed class Deadline(TimeSpan timeout, Func<Task<IEnumerable<string>>> report, CancellationToken closing)
{
    /// <param name="awaited">Returns the words after "waiting for".</param>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public async Task<T> RunAsync<T>(Func<string> awaited, Func<CancellationToken, Task<T>> call)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(closing);
        limit.CancelAfter(timeout);
        try
        {
            return await call(limit.Token).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !closing.IsCancellationRequested)
        {
            throw await ExplainAsync($"timed out after {timeout.TotalSeconds} s waiting for {awaited()}");
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<string> awaited, Func<CancellationToken, Task> call) => RunAsync(awaited, async limit =>
    {
        await call(limit);
        return true;
    });

    /// <summary>Runs a call that is safe to repeat, and so outlasts a failover.</summary>
    /// <inheritdoc cref="RunAsync{T}"/>
    public Task<T> RepeatAsync<T>(Func<string> awaited, Func<CancellationToken, Task<T>> call)
    {
        KafkaException? last = null;
        return RunAsync(() => awaited() + (last is null ? "" : $"; the last error: {last.Message}"), async limit =>
        {
            while (true)
            {
                try
                {
                    return await call(limit);
                }
                catch (KafkaException error) when (GroupWait.IsPassing(error))
                {
                    last = error;
                    await Task.Delay(Wait.MaxPollInterval, limit);
                }
            }
        });
    }

    public async Task<TimeoutException> ExplainAsync(string failure) =>
        new(string.Join(Environment.NewLine, [failure, .. await report()]));
}
