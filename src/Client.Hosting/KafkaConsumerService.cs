using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>A background service that consumes until the host stops. Override <see cref="BeginAsync"/> to subscribe and
/// <see cref="HandleAsync"/> to process records.</summary>
/// <remarks>
/// The service owns its consumer and closes it. A transient error (<see cref="KafkaException.IsTransient"/>) is logged
/// and retried after <see cref="RetryPause"/>. Any other error stops the service, and by default the host.
/// If <see cref="HandleAsync"/> throws, its records are not committed and are read again.
/// </remarks>
public abstract class KafkaConsumerService(KafkaConsumer consumer, ILogger logger) : BackgroundService, IConsumerService
{
    private readonly ServiceState _state = new(consumer, logger);

    /// <summary>The maximum time that one poll waits for records. Default: 1 s.</summary>
    protected virtual TimeSpan PollTimeout => TimeSpan.FromSeconds(1);

    /// <summary>The backoff after a retriable error. Default: 1 s.</summary>
    protected virtual TimeSpan RetryPause => TimeSpan.FromSeconds(1);

    /// <summary>The consumer, to commit, seek or pause.</summary>
    protected KafkaConsumer Consumer => consumer;

    Type IConsumerService.Handler => GetType();

    ServiceState IConsumerService.State => _state;

    WorkerPlan? IConsumerService.Plan => null;

    void IConsumerService.UseClock(TimeProvider time)
    {
        // This service ignores the host's clock. It waits only for the cluster, which runs in real time.
    }

    /// <summary>Subscribes to topics, or assigns partitions.</summary>
    protected abstract ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping);

    /// <summary>Handles the records of one poll. Their bytes are valid until the task completes.</summary>
    protected abstract ValueTask HandleAsync(FetchedRecords records, CancellationToken stopping);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using CallWatch watch = new(consumer.Options.MaxPollInterval, TimeProvider.System, _state);
        await ServiceLoop.RunAsync(
            Consumer, BeginAsync, stopping => StepAsync(watch, stopping), RetryPause, _state, stoppingToken);
    }

    private async Task StepAsync(CallWatch watch, CancellationToken stopping)
    {
        try
        {
            using FetchedRecords records = await consumer.PollAsync(PollTimeout, stopping);
            if (records.Partitions is [{ Partition: var first, FirstOffset: long offset }, ..])
            {
                using CallWatch.Entry watched = watch.Begin(new(first.Topic, first.Partition, offset));
                await HandleOrRewindAsync(records, stopping);
            }
        }
        catch (KafkaException error) when (_state.Outlasts(error) && !stopping.IsCancellationRequested)
        {
            await _state.BackOffAfterPollAsync(error, RetryPause, stopping);
        }
        catch (Exception error) when (
            error is not KafkaException && Outages.Include(error) && !stopping.IsCancellationRequested)
        {
            await _state.BackOffAfterPollAsync(new KafkaException(error.Message, error), RetryPause, stopping);
        }
    }

    private async Task HandleOrRewindAsync(FetchedRecords records, CancellationToken stopping)
    {
        try
        {
            await HandleAsync(records, stopping);
        }
        catch (Exception error)
        {
            records.Rewind(); // otherwise the consumer commits them, at the latest on close
            if (!stopping.IsCancellationRequested)
            {
                string ranges = string.Join(", ", records.Partitions.Select(
                    part => $"{part.Partition} offsets {part.FirstOffset} to {part.NextOffset - 1}"));
                ServiceLogMessages.RecordsFailed(logger, ranges, error);
            }

            throw;
        }
    }
}
