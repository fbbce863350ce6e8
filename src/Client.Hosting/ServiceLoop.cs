using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs a consumer service: begins, repeats its step until the host stops, and closes the consumer.</summary>
internal static class ServiceLoop
{
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(
        KafkaConsumer consumer, Func<KafkaConsumer, CancellationToken, ValueTask> begin,
        Func<CancellationToken, Task> step, TimeSpan retryPause, ILogger logger, CancellationToken stopping)
    {
        (ErrorCode Code, string? Topic) logged = default;
        try
        {
            while (!await TryBeginAsync())
            {
                await Task.Delay(retryPause, TimeProvider.System, stopping);
            }

            while (!stopping.IsCancellationRequested)
            {
                await step(stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host is stopping.
        }
        finally
        {
            await consumer.DisposeAsync();
        }

        async Task<bool> TryBeginAsync()
        {
            try
            {
                await begin(consumer, stopping);
                return true;
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                // The text of a network error changes with each attempt.
                var reason = (error.Code, error.Code == ErrorCode.UnknownTopicOrPartition ? error.Message : null);
                if (reason != logged)
                {
                    ServiceLogMessages.Waiting(logger, error.Message);
                }

                logged = reason;
                return false;
            }
        }
    }

    /// <summary>Repeats a call until it succeeds or has an error that is not retriable.</summary>
    public static async Task RepeatAsync(
        string operation, Func<Task> call, ILogger logger, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                ServiceLogMessages.CallFailed(logger, operation, error.Message);
                await Task.Delay(Backoff, cancellation);
            }
        }
    }
}
