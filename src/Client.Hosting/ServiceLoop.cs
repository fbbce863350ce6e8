using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs a consumer service: begins, repeats its step until the host stops, and closes the consumer.</summary>
internal static class ServiceLoop
{
    public static async Task RunAsync(
        KafkaConsumer consumer, Func<KafkaConsumer, CancellationToken, ValueTask> begin,
        Func<CancellationToken, Task> step, TimeSpan retryPause, ServiceState state, CancellationToken stopping)
    {
        try
        {
            await state.RepeatAsync("start", () => begin(consumer, stopping).AsTask(), stopping, retryPause);
            while (!stopping.IsCancellationRequested)
            {
                await step(stopping);
                state.EndStep();
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The host is stopping.
        }
        catch (Exception error) when (!stopping.IsCancellationRequested)
        {
            // .NET's host would exit with 0, and a supervisor would not restart it (dotnet/runtime#67146).
            Environment.ExitCode = Environment.ExitCode == 0 ? 1 : Environment.ExitCode;
            state.Failure = error;
            throw;
        }
        finally
        {
            await consumer.DisposeAsync();
        }
    }
}
