using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>Calls the handler for a job, and applies the action after an error. Thread-safe.</summary>
/// <remarks>The broker delivers only about 2,000 offsets beyond an unfinished job, so a failed job cannot wait there
/// for the end of an outage. It is copied to a retry topic instead, and only then accepted. What becomes of a job
/// depends only on its own calls.</remarks>
internal sealed class JobRunner(QueueWorkerOptions options, QueueServices services, JobSlots slots) : IDisposable
{
    /// <summary>The delay of <see cref="RecordErrorAction.Retry"/> and <see cref="RecordErrorAction.Pause"/>.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private const int FailuresToReport = 10;
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(30);

    private readonly CallWatch _watch = new(options.ShareConsumer.MaxPollInterval, TimeProvider.System, services.State);
    private readonly CallTimeLimit _limit = new(options.HandlerTimeout, services.Time);
    private readonly CallPermits _permits =
        new(options.RateLimiter, services.State.Solo, options.ShareConsumer.MaxPollInterval, TimeProvider.System);

    // Another instance may finish the failed jobs, so this one may have no further call that could end the report.
    // It ends by itself soon after the last failed job was due again.
    private readonly ITimer _reportEnd = services.Time.CreateTimer(
        _ => services.State.EndWait(slots), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private int _failuresInRow;

    public WorkerMetrics Metrics { get; } = new(options.ShareConsumer, options.ShareConsumer.GroupId);

    private QueueSetup Setup => services.Setup;

    private ILogger Logger => services.State.Logger;

    /// <returns>The acknowledgement for the share group; null if the broker has taken the job back.</returns>
    /// <exception cref="OperationCanceledException">A token of the job was cancelled.</exception>
    public async Task<AcknowledgeType?> FinishAsync(Job job)
    {
        if (await TryAvoidCallAsync(job))
        {
            return AcknowledgeType.Accept;
        }

        if (job.IsSuspect)
        {
            ServiceLogMessages.RunsAlone(Logger, job.Record.TopicPartition, job.Record.Offset, job.Crashes);
        }

        try
        {
            while (await TryHandleAsync(job) is { } failure)
            {
                job.StepAside();
                if (await ApplyAsync(job, failure) is { } result)
                {
                    return result;
                }

                if (job.IsLost?.Invoke(job.Record) == true)
                {
                    return null;
                }
            }

            return AcknowledgeType.Accept;
        }
        finally
        {
            if (job.Failures > 0)
            {
                services.State.EndWait(job);
            }
        }
    }

    /// <summary>Saves a job from the share group that a stop has interrupted. A release would use up one of its
    /// deliveries.</summary>
    public async Task<AcknowledgeType> PutBackAsync(Job job)
    {
        ConsumerRecord record = job.Record;
        Metrics.Count(WorkerMetrics.Abandoned, record);
        string topic = await Setup.FindTargetAsync(job, number: 1, job.Expired);
        OperationCanceledException reason = new("the worker has stopped before the job was finished");
        FailureNote note = new(reason, job.Attempt - 1, job.FailingSinceMs) { FailuresInPlace = job.FailuresInPlace };
        if (!await services.Copier.TryCopyAsync(record, topic, note, job.Expired))
        {
            return AcknowledgeType.Release;
        }

        QueueLogMessages.PutBack(Logger, record.TopicPartition, record.Offset, topic);
        return AcknowledgeType.Accept;
    }

    public void Dispose()
    {
        _watch.Dispose();
        _reportEnd.Dispose();
    }

    /// <summary>Returns true if a job was copied to another topic because of its crashes.</summary>
    private async Task<bool> TryAvoidCallAsync(Job job)
    {
        if (job is { IsSuspect: true, IsNew: true } && !MayRunInPlace(job) && await TrySetAsideAsync(job))
        {
            return true;
        }

        // A new job that cannot be set aside has had its calls alone here. After one more crash, the broker would give
        // it up itself, and drop it or its headers.
        int unproven = job.IsNew ? 0 : job.UnprovenCrashes;
        if (Setup.Group.Crashes.FindVerdict(job.Crashes, unproven) is not { } verdict)
        {
            return false;
        }

        await GiveUpAsync(job, verdict);
        return true;
    }

    /// <summary>Returns true if a suspect new job can run alone now. That spares it the wait for the group of the
    /// retries, which may still wait for the instance that has crashed.</summary>
    private bool MayRunInPlace(Job job) =>
        !job.BlocksLateJobs && services.State.Solo.IsIdle && Setup.Group.Crashes.HasSpareCall(job.Crashes);

    /// <summary>Copies a suspect new job to the first retry topic, where it is due at once, and where a crash counts
    /// only while its call runs. The broker would count each crash against it, also while it waits to be alone.
    /// </summary>
    private async Task<bool> TrySetAsideAsync(Job job)
    {
        InvalidOperationException reason = new("the job may have ended its process, and must run alone");
        FailureNote note = new(reason, Attempts: 0) { Crashes = job.Crashes };
        string topic = await Setup.FindTargetAsync(job, number: 1, job.Closed);
        return await services.Copier.TryCopyAsync(job.Record, topic, note, job.Expired);
    }

    /// <returns>Null if the job is handled.</returns>
    private async Task<Failure?> TryHandleAsync(Job job)
    {
        bool isNew = job.IsNew;
        await slots.EnterAsync(job, job.Waits);
        try
        {
            while (true)
            {
                Failure? failure = await CallWhenPermittedAsync(job);
                job.Aborted.ThrowIfCancellationRequested();
                Report(job, failure);
                if (failure?.Action != RecordErrorAction.Pause || !slots.TryPause(job))
                {
                    return failure;
                }

                job.StepAside();
                await HoldAsync(job, failure, RetryPause);
            }
        }
        finally
        {
            if (slots.Leave(job, isNew))
            {
                ServiceLogMessages.PauseEnded(Logger);
            }
        }
    }

    private async Task<Failure?> CallWhenPermittedAsync(Job job)
    {
        using CallPermits.Permit permit = await _permits.TakeAsync(job.IsSuspect, job.Waits);
        try
        {
            await (job.Retry?.BeginAsync(job.IsSuspect, job.Closed) ?? Task.CompletedTask);

            // The wait ends at a stop even if the handler blocks, or ignores its token.
            return await Task.Run(() => CallAsync(job), job.Aborted).WaitAsync(job.Aborted);
        }
        finally
        {
            await (job.Retry?.EndAsync(job.IsSuspect, job.Closed) ?? Task.CompletedTask);
        }
    }

    private async Task<Failure?> CallAsync(Job job)
    {
        int attempt = job.Attempt + job.FailuresInPlace;
        ConsumerRecord record = job.OfAttempt;
        record.Call = _limit.Describe(attempt);
        using CallWatch.Entry watched = _watch.Begin(job.Record);
        try
        {
            await _limit.RunAsync(services.Handle, record, job.Aborted);
            Metrics.RecordCall(watched);
            return null;
        }
        catch (Exception error) when (!job.Aborted.IsCancellationRequested)
        {
            Metrics.RecordCall(watched, error);
            RecordErrorAction? chosen = await services.OnError(record, error, attempt, job.Aborted);
            chosen = chosen == RecordErrorAction.RetryInOrder ? RecordErrorAction.RetryLater : chosen;
            return new(error, chosen ?? DefaultAction(error), IsChosen: chosen is not null);
        }
    }

    // A handler's transient error does not pause the worker. It can concern its job alone, as with a reply topic that
    // does not exist.
    private static RecordErrorAction DefaultAction(Exception error) => error is RecordDeserializationException
        ? Outages.ActionFor(error, isOfBatch: false)
        : RecordErrorAction.WaitOrRetryLater;

    private void Report(Job job, Failure? failure)
    {
        if (failure is null)
        {
            Metrics.Count(WorkerMetrics.Handled, job.Record);
            _failuresInRow = 0;
            services.State.EndWait(slots);
            return;
        }

        job.Failures++;
        job.IsSuspect = false;
        job.FailingSinceMs ??= services.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (Interlocked.Increment(ref _failuresInRow) >= FailuresToReport)
        {
            services.State.BeginWait(slots, $"its last {FailuresToReport} calls have failed: {failure.Error.Message}");
            _reportEnd.Change(options.DelayAfter(job.Attempt) + ReportTime, Timeout.InfiniteTimeSpan);
        }
    }

    /// <returns>The acknowledgement; null if the job has waited in its place, and is called again now.</returns>
    private async Task<AcknowledgeType?> ApplyAsync(Job job, Failure failure)
    {
        switch (failure.Action)
        {
            case RecordErrorAction.Stop:
                LogAction(job, failure);
                ExceptionDispatchInfo.Throw(failure.Error);
                return null;
            case RecordErrorAction.Skip:
                LogAction(job, failure);
                Metrics.Count(WorkerMetrics.Skipped, job.Record);
                return AcknowledgeType.Accept;
            case RecordErrorAction.Retry or RecordErrorAction.Pause:
                await HoldAsync(job, failure, RetryPause);
                return null;
        }

        bool hasAttempts = job.Attempt < Setup.Group.Attempts;
        bool isGivenUp = failure.Action switch
        {
            RecordErrorAction.DeadLetter => true,
            RecordErrorAction.RetryLater => !hasAttempts,
            _ => IsOverdue(job),
        };
        if (!isGivenUp)
        {
            return await RetryLaterAsync(job, failure, hasAttempts);
        }

        await GiveUpAsync(job, failure.Error);
        return AcknowledgeType.Accept;
    }

    /// <inheritdoc cref="ApplyAsync"/>
    private async Task<AcknowledgeType?> RetryLaterAsync(Job job, Failure failure, bool hasAttempts)
    {
        int number = options.RetryTopicAfter(job.Attempt, hasAttempts);
        string topic = await Setup.FindTargetAsync(job, number, job.Closed);

        // The topic that replaces a missing one can have no delay at all, and the job would then fail in a busy loop.
        if (topic != Setup.RetryTopicOf(job, number))
        {
            await Task.Delay(RetryPause, services.Time, job.Closed);
        }

        FailureNote note = new(failure.Error, job.Attempt, job.FailingSinceMs)
        {
            LastCallMs = failure.Action == RecordErrorAction.RetryLater ? null : RetryEndMs(job),
            FailuresInPlace = job.FailuresInPlace,
        };
        if (await services.Copier.MoveAsync(job.Record, topic, note, job.Expired) is null)
        {
            Metrics.Count(WorkerMetrics.RetriedLater, job.Record);
            return AcknowledgeType.Accept;
        }

        // The job is too large for the retry topic, and stops its partition while it waits in its place. So it gets
        // only its attempts, unless the handler has asked to wait.
        if (!hasAttempts && !failure.IsChosen)
        {
            await GiveUpAsync(job, failure.Error);
            return AcknowledgeType.Accept;
        }

        await WaitInPlaceAsync(job, failure, options.DelayInPlace(job.Attempt) + RetryPause);
        job.Attempt++;
        return null;
    }

    /// <summary>Returns the time at which <c>RetryFor</c> ends for a job that has failed.</summary>
    private long? RetryEndMs(Job job) => job.FailingSinceMs + (long)options.RetryTime.TotalMilliseconds;

    private bool IsOverdue(Job job) => services.Time.GetUtcNow().ToUnixTimeMilliseconds() >= RetryEndMs(job);

    /// <summary>Makes the job a dead letter. The job waits in its place until the worker has a topic for that.
    /// </summary>
    private async Task GiveUpAsync(Job job, Exception error)
    {
        string topic = await Setup.FindTargetAsync(job, number: null, job.Closed);
        ConsumerRecord record = job.Record;
        try
        {
            await services.Copier.MoveAsync(record, topic, new(error, job.Attempt, job.FailingSinceMs), job.Expired);
        }
        catch (KafkaException) when (topic != Setup.OwnDeadLetterTopicOf(job))
        {
            await Setup.AvoidAsync(topic, job);
            await GiveUpAsync(job, error);
            return;
        }

        Metrics.Count(WorkerMetrics.DeadLetter, record);
        QueueLogMessages.GivenUp(Logger, record.TopicPartition, record.Offset, job.Attempt, topic, error);
    }

    /// <summary>Waits for a further call that uses up no attempt.</summary>
    private Task HoldAsync(Job job, Failure failure, TimeSpan delay)
    {
        job.FailuresInPlace++;
        return WaitInPlaceAsync(job, failure, delay);
    }

    private Task WaitInPlaceAsync(Job job, Failure failure, TimeSpan delay)
    {
        if (job.Failures == 1)
        {
            LogAction(job, failure);
        }

        Metrics.Count(WorkerMetrics.RetriedInPlace, job.Record);
        services.State.BeginWait(job, job.Record, failure.Error);
        return Task.Delay(RetryAfterException.Extend(delay, failure.Error), services.Time, job.Closed);
    }

    private void LogAction(Job job, Failure failure) => ServiceLogMessages.RecordFailed(
        Logger, job.Record.TopicPartition, job.Record.Offset, job.Attempt, failure.Action, failure.Error);

    /// <param name="IsChosen">False if the handler has left the action to the worker.</param>
    private sealed record Failure(Exception Error, RecordErrorAction Action, bool IsChosen);
}
