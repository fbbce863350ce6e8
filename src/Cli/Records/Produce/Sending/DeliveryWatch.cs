using KRaftSharp.Client.Producer;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Records.Produce.Sending;

/// <summary>Says why the records of a command are not acknowledged, and counts them if it is stopped.</summary>
internal sealed class DeliveryWatch(ToolContext context, KafkaProducer producer, DeliveryCounter delivery)
{
    private const int SilentSeconds = 5;

    // How long the producer may still wait for acknowledgements after Ctrl+C. The process ends two seconds after that
    // signal.
    private static readonly TimeSpan LastWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs the sending. After a failure, it also closes the producer.</summary>
    public async Task DuringAsync(Func<Task> send, CancellationToken cancellation)
    {
        using PeriodicTimer seconds = new(TimeSpan.FromSeconds(1), producer.Time);
        Task watching = WatchAsync(seconds);
        try
        {
            await send();
        }
        catch (Exception)
        {
            await CloseAsync(cancellation);
            throw;
        }
        finally
        {
            seconds.Dispose();
            await watching;
        }
    }

    private async Task CloseAsync(CancellationToken cancellation)
    {
        await producer.DisposeAsync().AsTask().WaitAsync(cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (cancellation.IsCancellationRequested)
        {
            await producer.CloseAsync(LastWait);
            if (delivery.Uncertain is > 0 and long open)
            {
                context.Warn($"{Amounts.Of(open, "record")} got no acknowledgement, and may or may not be written");
            }
        }
    }

    private async Task WatchAsync(PeriodicTimer seconds)
    {
        // One warning is for a wait whose cause the producer knows. The other is for seconds without any result, as
        // when a request gets no response. They are separate, so that a cause that becomes known later is printed too.
        WaitWarnings causes = new(context, Hints.Health), silences = new(context, Hints.Health);
        (long ended, int silent) = (0, 0);
        while (await seconds.WaitForNextTickAsync())
        {
            silent = delivery.Ended == ended && delivery.Posted > ended ? silent + 1 : 0;
            ended = delivery.Ended;
            string? reason = producer.WaitReason;
            await causes.UpdateAsync(reason);
            await silences.UpdateAsync(
                reason is null && silent >= SilentSeconds + producer.Options.Linger.TotalSeconds
                    ? $"the acknowledgement of {Amounts.Of(delivery.Posted - ended, "record")}"
                    : null,
                context.Cluster.IsThrottled ? "a quota throttles this client: see 'kraftsharp quotas list'" : null);
        }
    }
}
