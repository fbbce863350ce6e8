using System.Diagnostics;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>A background service that handles typed records one at a time, at least once, until the host stops.
/// </summary>
/// <remarks>The service owns its consumer and closes it. Each record has a <c>process</c> span. A record that fails is
/// logged with its partition and offset, and <see cref="OnErrorAsync"/> decides how to continue.</remarks>
public abstract class KafkaConsumerService<TKey, TValue> : BackgroundService, IConsumerService
{
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(1);

    private readonly TypedConsumer<TKey, TValue> _typed;
    private readonly Dictionary<TopicPartition, (long Offset, int Attempts)> _failures = [];
    private readonly Dictionary<TopicPartition, long> _pausedAt = [];

    protected KafkaConsumerService(
        KafkaConsumer consumer, IDeserializer<TKey> keys, IDeserializer<TValue> values, ILogger logger) =>
        (Consumer, _typed, State) = (consumer, new(consumer, keys, values), new(consumer, logger));

    protected KafkaConsumerService(
        KafkaConsumer consumer, IDeserializer<TKey> keys, IAsyncDeserializer<TValue> values, ILogger logger) =>
        (Consumer, _typed, State) = (consumer, new(consumer, keys, values), new(consumer, logger));

    protected KafkaConsumerService(
        KafkaConsumer consumer, IAsyncDeserializer<TKey> keys, IAsyncDeserializer<TValue> values, ILogger logger) =>
        (Consumer, _typed, State) = (consumer, new(consumer, keys, values), new(consumer, logger));

    /// <summary>The backoff before a record or a poll is retried. Default: 1 s.</summary>
    protected virtual TimeSpan RetryPause => TimeSpan.FromSeconds(1);

    /// <summary>The consumer, to commit, seek or pause.</summary>
    protected KafkaConsumer Consumer { get; }

    private protected ServiceState State { get; }

    private protected ILogger Logger => State.Logger;

    /// <summary>The clock of the pauses between attempts.</summary>
    private protected TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>The application's class that handles the records, for messages and the health check.</summary>
    private protected virtual Type Handler => GetType();

    /// <summary>The options that the host checks at its start. Null if the service subscribes by itself.</summary>
    private protected virtual WorkerPlan? Plan => null;

    Type IConsumerService.Handler => Handler;

    ServiceState IConsumerService.State => State;

    WorkerPlan? IConsumerService.Plan => Plan;

    void IConsumerService.UseClock(TimeProvider time) => Clock = time;

    /// <summary>Subscribes to topics, or assigns partitions.</summary>
    protected abstract ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping);

    /// <summary>Handles one record. Automatic commits include it only after this has returned.</summary>
    protected abstract ValueTask HandleAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping);

    /// <summary>Decides how to continue after a record has failed. The default retries during an outage of the
    /// cluster or the schema registry, and stops on any other error.</summary>
    /// <param name="exception">A <see cref="RecordDeserializationException"/>, or the handler's exception.</param>
    /// <param name="attempt">1 for the first failure of this record.</param>
    protected virtual ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
        new(exception is KafkaException { IsRetriable: true } || Outages.Include(exception)
            ? RecordErrorAction.Retry
            : RecordErrorAction.Stop);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using CallWatch watch = new(Consumer.Options.MaxPollInterval, TimeProvider.System, State);
        await ServiceLoop.RunAsync(
            Consumer, BeginAsync, stopping => StepAsync(watch, stopping), RetryPause, State, stoppingToken);
    }

    /// <summary>Deserializes and handles a record within its span.</summary>
    private protected async ValueTask ProcessAsync(ConsumerRecord record, CancellationToken stopping)
    {
        using Activity? span = Consumer.StartProcess(record);
        try
        {
            await HandleAsync(await _typed.DeserializeAsync(record, stopping), stopping);
        }
        catch (Exception error) when (span is not null && !stopping.IsCancellationRequested)
        {
            ProcessSpans.MarkFailed(span, error);
            RecordTraces.NoteFailure(record, span);
            throw;
        }
    }

    /// <summary>Deserializes records and handles them in one call, within one span.</summary>
    private protected async ValueTask ProcessAsync(
        IReadOnlyList<ConsumerRecord> records,
        Func<IReadOnlyList<TypedRecord<TKey, TValue>>, CancellationToken, ValueTask> handle, CancellationToken stopping)
    {
        List<TypedRecord<TKey, TValue>> batch = new(records.Count);
        using Activity? span = Consumer.StartProcessBatch(records);
        try
        {
            foreach (ConsumerRecord record in records)
            {
                batch.Add(await _typed.DeserializeAsync(record, stopping));
            }

            await handle(batch, stopping);
        }
        catch (Exception error) when (span is not null && !stopping.IsCancellationRequested)
        {
            ProcessSpans.MarkFailed(span, error);
            throw;
        }
    }

    private async Task StepAsync(CallWatch watch, CancellationToken stopping)
    {
        ForgetPastFailures();
        bool isHandling = false;
        try
        {
            await Consumer.ConsumeOnePollAsync(HandleOrPauseAsync, ResumeDuePartitions(), stopping);
        }
        catch (KafkaException error) when (State.Outlasts(error) && !isHandling)
        {
            await State.BackOffAfterPollAsync(error, RetryPause, stopping);
        }

        async ValueTask HandleOrPauseAsync(ConsumerRecord record, CancellationToken cancellation)
        {
            using CallWatch.Entry watched = watch.Begin(record);
            isHandling = true;
            if (!await TryProcessAsync(record, cancellation) && TrySeekTo(record))
            {
                // The failed record is read again after RetryPause. Only its partition is paused, so the others
                // continue.
                Consumer.Pause(record.TopicPartition);
                _pausedAt[record.TopicPartition] = Clock.GetTimestamp();
            }

            isHandling = false;
        }
    }

    private void ForgetPastFailures()
    {
        foreach ((TopicPartition partition, (long offset, _)) in _failures)
        {
            if (!Consumer.Assigned.Contains(partition) || Consumer.Position(partition) > offset)
            {
                _failures.Remove(partition);
                State.EndWait(partition);
            }
        }
    }

    private bool TrySeekTo(ConsumerRecord record)
    {
        bool isAssigned = Consumer.Assigned.Contains(record.TopicPartition);
        if (isAssigned)
        {
            Consumer.Seek(record.TopicPartition, record.Offset, record.LeaderEpoch);
        }

        return isAssigned;
    }

    /// <returns>The timeout of the next poll, which ends when the next partition is due.</returns>
    private TimeSpan ResumeDuePartitions()
    {
        TimeSpan timeout = PollTime;
        foreach ((TopicPartition partition, long pausedAt) in _pausedAt)
        {
            TimeSpan left = RetryPause - Clock.GetElapsedTime(pausedAt);
            if (left > TimeSpan.Zero)
            {
                timeout = left < timeout ? left : timeout;
            }
            else if (_pausedAt.Remove(partition) && Consumer.Assigned.Contains(partition))
            {
                Consumer.Resume(partition);
            }
        }

        return timeout;
    }

    /// <returns>False if the record must be retried.</returns>
    private async ValueTask<bool> TryProcessAsync(ConsumerRecord record, CancellationToken stopping)
    {
        try
        {
            await ProcessAsync(record, stopping);
            return true;
        }
        catch (Exception error) when (!stopping.IsCancellationRequested)
        {
            (long offset, int attempts) = _failures.GetValueOrDefault(record.TopicPartition);
            int attempt = offset == record.Offset ? attempts + 1 : 1;
            _failures[record.TopicPartition] = (record.Offset, attempt);
            RecordErrorAction action = RecordErrorAction.Stop;
            try
            {
                action = await OnErrorAsync(record, error, attempt, stopping);
            }
            finally
            {
                ServiceLogMessages.RecordFailed(Logger, record.TopicPartition, record.Offset, attempt, action, error);
            }

            if (action == RecordErrorAction.Stop)
            {
                throw;
            }

            if (action == RecordErrorAction.Retry)
            {
                State.BeginWait(record.TopicPartition, record, error);
            }

            return action is RecordErrorAction.Skip or RecordErrorAction.Retry
                ? action == RecordErrorAction.Skip
                : throw new InvalidOperationException($"the action {action} needs a ResilientConsumerService", error);
        }
    }
}
