using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs handlers up to the concurrency limit and applies the action after an error. Thread-safe.</summary>
/// <remarks>A record has a slot only while the application's code runs, never while it waits or is copied.</remarks>
internal sealed class RecordRunner(
    RetryTopics topics, RecordCopier copier, Func<ConsumerRecord, CancellationToken, ValueTask> handle,
    Func<ConsumerRecord, Exception, int, CancellationToken, ValueTask<RecordErrorAction>> onError,
    TimeSpan retryPause, TimeProvider time, ILogger logger, CancellationToken stopping) : IDisposable
{
    private readonly SemaphoreSlim _slots = new(topics.Options.MaxConcurrency);
    private readonly CancellationTokenSource _halt = CancellationTokenSource.CreateLinkedTokenSource(stopping);
    private TaskCompletionSource? _pause;
    private ExceptionDispatchInfo? _failure;

    /// <summary>Cancelled when the service stops or fails.</summary>
    public CancellationToken Halted => _halt.Token;

    public void ThrowIfFailed() => Volatile.Read(ref _failure)?.Throw();

    /// <summary>Returns true if the record is finished and may be committed. Never throws.</summary>
    /// <param name="closed">Prevents further attempts.</param>
    /// <param name="aborted">Cancels the running attempt.</param>
    public async Task<bool> RunAsync(
        ConsumerRecord record, RetryStage stage, CancellationToken closed, CancellationToken aborted)
    {
        try
        {
            await FinishAsync(record, stage, closed, aborted);
            return true;
        }
        catch (Exception error)
        {
            if (!aborted.IsCancellationRequested
                && !(error is OperationCanceledException && closed.IsCancellationRequested))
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

                await _slots.WaitAsync(closed);
                while (Volatile.Read(ref _pause) is { } pause && pause != own)
                {
                    _slots.Release();
                    await pause.Task.WaitAsync(closed);
                    await _slots.WaitAsync(closed);
                }

                Failure? failure;
                try
                {
                    closed.ThrowIfCancellationRequested();
                    failure = await TryHandleAsync(record, attempt, aborted);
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
        }
    }

    private void EndPause(ref TaskCompletionSource? own)
    {
        if (own is not null && Interlocked.CompareExchange(ref _pause, null, own) == own)
        {
            ServiceLogMessages.PauseEnded(logger);
            own.SetResult();
        }

        own = null;
    }

    /// <returns>Null if the record is handled or skipped.</returns>
    private async ValueTask<Failure?> TryHandleAsync(ConsumerRecord record, int attempt, CancellationToken aborted)
    {
        try
        {
            await handle(record, aborted);
            return null;
        }
        catch (Exception error) when (!aborted.IsCancellationRequested)
        {
            RecordErrorAction action = await onError(record, error, attempt, aborted);
            if (action is not (RecordErrorAction.RetryLater or RecordErrorAction.DeadLetter))
            {
                ServiceLogMessages.RecordFailed(logger, record.TopicPartition, record.Offset, attempt, action, error);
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
                ServiceLogMessages.RetriedInPlace(logger, record.TopicPartition, record.Offset, attempt, topic, error);
                return (skipped, delay);
            }

            ServiceLogMessages.TooLarge(logger, record.TopicPartition, record.Offset, topic);
            await copier.ReferAsync(record, topic, error, attempt, aborted);
        }

        ServiceLogMessages.Forwarded(logger, record.TopicPartition, record.Offset, attempt, topic, error);
        return null;
    }

    private sealed record Failure(Exception Error, RecordErrorAction Action);
}
