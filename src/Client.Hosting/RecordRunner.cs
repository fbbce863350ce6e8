using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs handlers up to the concurrency limit and applies the action after an error. Thread-safe.</summary>
/// <remarks>A record has a slot only while the application's code runs, never while it waits or is copied.</remarks>
internal sealed class RecordRunner(
    RetryTopics topics, RecordCopier copier, Func<ConsumerRecord, CancellationToken, ValueTask> handle,
    Func<ConsumerRecord, Exception, int, CancellationToken, ValueTask<RecordErrorAction>> onError,
    TimeSpan retryPause, TimeProvider time, ServiceState state, CancellationToken stopping) : IDisposable
{
    private readonly SemaphoreSlim _slots = new(topics.Options.MaxConcurrency);
    private readonly CancellationTokenSource _halt = CancellationTokenSource.CreateLinkedTokenSource(stopping);
    private readonly ILogger _logger = state.Logger;
    private TaskCompletionSource? _pause;
    private ExceptionDispatchInfo? _failure;

    /// <summary>Cancelled when the service stops or fails.</summary>
    public CancellationToken Halted => _halt.Token;

    /// <summary>Null for a handler of single records.</summary>
    public Batching? Batching { get; init; }

    public void ThrowIfFailed() => Volatile.Read(ref _failure)?.Throw();

    /// <summary>Returns true if all records are finished. Never throws.</summary>
    /// <param name="release">Receives the records that may be committed, in order.</param>
    /// <param name="closed">Prevents further attempts.</param>
    /// <param name="aborted">Cancels the running attempt.</param>
    public async Task<bool> RunAsync(
        ConsumerRecord[] records, RetryStage stage, Action<ArraySegment<ConsumerRecord>> release,
        CancellationToken closed, CancellationToken aborted)
    {
        try
        {
            List<ArraySegment<ConsumerRecord>> parts = [records];
            while (parts is [var part, ..])
            {
                parts.RemoveAt(0);
                if (part is [var record])
                {
                    await FinishAsync(record, stage, closed, aborted);
                }
                else if (await TryHandleBatchAsync(part, closed, aborted) is { } error)
                {
                    if (part.Count == records.Length)
                    {
                        ServiceLogMessages.BatchFailed(
                            _logger, part.Count, part[0].TopicPartition, part[0].Offset, error);
                    }

                    parts.InsertRange(0, Batching.Split(part, error));
                    continue;
                }

                aborted.ThrowIfCancellationRequested();
                release(part);
            }

            return true;
        }
        catch (Exception error)
        {
            if (!IsInterruption(error, closed, aborted))
            {
                Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
                await _halt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return false;
        }
    }

    public void Dispose()
    {
        _halt.Dispose();
        _slots.Dispose();
    }

    private async Task FinishAsync(
        ConsumerRecord record, RetryStage stage, CancellationToken closed, CancellationToken aborted)
    {
        // Only the record that began a pause probes the dependency. The others wait for it.
        TaskCompletionSource? own = null;
        TimeSpan delay = stage.RemainingDelay(record, time);
        try
        {
            for (int attempt = stage.EarlierAttempts(record) + 1; ;)
            {
                if (delay > TimeSpan.Zero)
                {
                    await Task.Delay(delay, time, closed);
                }

                await TakeSlotAsync(own, closed);
                Failure? failure;
                try
                {
                    closed.ThrowIfCancellationRequested();
                    failure = await TryHandleAsync(record, attempt, isPaused: own is not null, aborted);
                    if (failure?.Action == RecordErrorAction.Pause)
                    {
                        own ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
                        Interlocked.CompareExchange(ref _pause, own, null);
                        delay = retryPause;
                        continue;
                    }
                }
                finally
                {
                    _slots.Release();
                }

                EndPause(ref own);
                if (failure is null || await ApplyAsync(record, stage, failure, attempt++, aborted) is not { } next)
                {
                    return;
                }

                (stage, delay) = next;
            }
        }
        finally
        {
            EndPause(ref own);
            state.EndWait(record);
        }
    }

    private async ValueTask TakeSlotAsync(TaskCompletionSource? ownPause, CancellationToken closed)
    {
        await _slots.WaitAsync(closed);
        while (Volatile.Read(ref _pause) is { } pause && pause != ownPause)
        {
            _slots.Release();
            await pause.Task.WaitAsync(closed);
            await _slots.WaitAsync(closed);
        }
    }

    /// <returns>Null if the batch is handled.</returns>
    private async Task<Exception?> TryHandleBatchAsync(
        ArraySegment<ConsumerRecord> batch, CancellationToken closed, CancellationToken aborted)
    {
        await TakeSlotAsync(ownPause: null, closed);
        try
        {
            closed.ThrowIfCancellationRequested();
            await Batching!.Handle(batch, aborted);
            return null;
        }
        catch (Exception error) when (!IsInterruption(error, closed, aborted))
        {
            return error;
        }
        finally
        {
            _slots.Release();
        }
    }

    private static bool IsInterruption(Exception error, CancellationToken closed, CancellationToken aborted) =>
        aborted.IsCancellationRequested || (error is OperationCanceledException && closed.IsCancellationRequested);

    private void EndPause(ref TaskCompletionSource? own)
    {
        if (own is not null && Interlocked.CompareExchange(ref _pause, null, own) == own)
        {
            ServiceLogMessages.PauseEnded(_logger);
            own.SetResult();
        }

        own = null;
    }

    /// <returns>Null if the record is handled or skipped.</returns>
    private async ValueTask<Failure?> TryHandleAsync(
        ConsumerRecord record, int attempt, bool isPaused, CancellationToken aborted)
    {
        try
        {
            await handle(record, aborted);
            return null;
        }
        catch (Exception error) when (!aborted.IsCancellationRequested)
        {
            RecordErrorAction action = await onError(record, error, attempt, aborted);
            if (action is RecordErrorAction.Pause or RecordErrorAction.Retry)
            {
                state.BeginWait(record, record, error);
            }

            if (action is not (RecordErrorAction.RetryLater or RecordErrorAction.DeadLetter)
                && !(isPaused && action == RecordErrorAction.Pause))
            {
                ServiceLogMessages.RecordFailed(_logger, record.TopicPartition, record.Offset, attempt, action, error);
            }

            if (action == RecordErrorAction.Stop)
            {
                throw;
            }

            return action == RecordErrorAction.Skip ? null : new(error, action);
        }
    }

    /// <param name="stage">The record's topic, or the retry topic whose delay it has last waited for in place.</param>
    /// <returns>The stage and the delay of the next attempt; null if the record has moved to another topic.</returns>
    private async Task<(RetryStage Stage, TimeSpan Delay)?> ApplyAsync(
        ConsumerRecord record, RetryStage stage, Failure failure, int attempt, CancellationToken aborted)
    {
        (Exception error, RecordErrorAction action) = failure;
        if (action is not (RecordErrorAction.RetryLater or RecordErrorAction.DeadLetter))
        {
            return (stage, retryPause);
        }

        string topic = action == RecordErrorAction.DeadLetter ? stage.DeadLetters : stage.Next;
        if (!await copier.TryCopyAsync(record, topic, error, attempt, aborted))
        {
            if (topics.Stages.GetValueOrDefault(topic) is { Delay: { } delay } skipped)
            {
                ServiceLogMessages.RetriedInPlace(_logger, record.TopicPartition, record.Offset, attempt, topic, error);
                return (skipped, delay);
            }

            ServiceLogMessages.TooLarge(_logger, record.TopicPartition, record.Offset, topic);
            await copier.ReferAsync(record, topic, error, attempt, aborted);
        }

        ServiceLogMessages.Forwarded(_logger, record.TopicPartition, record.Offset, attempt, topic, error);
        return null;
    }

    private sealed record Failure(Exception Error, RecordErrorAction Action);
}
