using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs a consumer service: begins, repeats its step until the host stops, and closes the consumer.</summary>
internal static class ServiceLoop
{
    /// <param name="closing">Ends the steps and closes the consumer. The stop of the host only ends the steps, because
    /// an application's override of <c>StopAsync</c> can still use the consumer.</param>
    public static async Task RunAsync<TConsumer>(
        TConsumer consumer, Func<TConsumer, CancellationToken, ValueTask> begin,
        Func<CancellationToken, Task> step, TimeSpan retryPause, ServiceState state, CancellationToken closing)
        where TConsumer : IAsyncDisposable
    {
        using CancellationTokenSource stop = state.LinkStop(closing);
        CancellationToken stopping = stop.Token;
        try
        {
            await state.RepeatAsync("start", () => begin(consumer, stopping).AsTask(), stopping, retryPause);
            while (!stopping.IsCancellationRequested)
            {
                await step(stopping);
                state.EndStep();
            }
        }
        catch (Exception error) when (stopping.IsCancellationRequested)
        {
            // The host is stopping. The type of the error does not matter, because SqlClient, gRPC and others answer a
            // cancellation with exceptions of their own.
            ServiceLogMessages.EndedByStop(state.Logger, error);
        }
        catch (Exception error)
        {
            // An application can catch the error that its host throws, and a supervisor must still restart it.
            Environment.ExitCode = Environment.ExitCode == 0 ? 1 : Environment.ExitCode;
            state.Failure = error;
            throw;
        }
        finally
        {
            if (state.Failure is null)
            {
                await Task.Delay(Timeout.Infinite, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            // A service moves its consumer back to each record that it has not finished, so the close may commit the
            // last poll, which a disposal would leave out.
            await (consumer is KafkaConsumer reader ? reader.CloseAsync() : consumer.DisposeAsync());
        }
    }
}
