using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Client.Hosting;

/// <summary>The poll loop of a queue worker. It acquires, calls and acknowledges jobs as its
/// <see cref="JobScheduler"/> decides.</summary>
internal sealed class QueuePump : IAsyncDisposable
{
    // Delays have no timers of their own: each step ends those that are over.
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(200);

    private readonly KafkaShareConsumer _consumer;
    private readonly QueueWorkerOptions _options;
    private readonly QueueServices _services;
    private readonly ServiceState _state;
    private readonly ProgressMonitor _monitor;
    private readonly WorkerMetrics _metrics;
    private readonly CallWatch _watch;
    private readonly LookAhead _lookAhead;
    private readonly long _began;
    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _aborted = new();
    private Task _monitoring = Task.CompletedTask;

    // Calls end on any thread. The lock guards the fields below.
    private readonly Lock _lock = new();
    private readonly JobScheduler _jobs;
    private (int Limit, CancellationTokenSource Interruption)? _poll;
    private Task _lookingAhead = Task.CompletedTask;
    private TaskCompletionSource? _drained;
    private ExceptionDispatchInfo? _failure;

    public QueuePump(KafkaShareConsumer consumer, QueueWorkerOptions options, QueueServices services)
    {
        (_consumer, _options, _services, _state) = (consumer, options, services, services.State);
        (_jobs, _began) = (new(options), services.Time.GetTimestamp());
        _monitor = new(consumer, services.Admin, options, _state);
        _metrics = new(options.ShareConsumer, options.ShareConsumer.GroupId);
        _watch = new(options.ShareConsumer.MaxPollInterval, TimeProvider.System, _state);
        _lookAhead = new(options.ShareConsumer, _state.Logger);
        consumer.OnAcknowledged = _monitor.OnAcknowledged;
    }

    private TimeSpan Now => _services.Time.GetElapsedTime(_began);

    public async ValueTask SubscribeAsync(CancellationToken stopping)
    {
        await _monitor.PrepareAsync(stopping);
        _consumer.Subscribe(_options.Topics);
        QueueLogMessages.Subscribed(_state.Logger, _options.Topics, _options.ShareConsumer.GroupId);
        _monitoring = _monitor.RunAsync(Review, _closing.Token);
    }

    public async Task StepAsync(CancellationToken stopping)
    {
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        IReadOnlyList<ConsumerRecord> acquired = [];
        int limit;
        lock (_lock)
        {
            _failure?.Throw();
            ShowObstacle();
            _poll = (limit = _jobs.Limit, interruption);
        }

        try
        {
            acquired = await _consumer.AcquireAsync(limit, StepTime, interruption.Token);
        }
        catch (KafkaException error) when (_state.Outlasts(error))
        {
            await _state.BackOffAfterPollAsync(error, JobScheduler.RetryPause, stopping);
        }
        catch (OperationCanceledException)
        {
            // The limit has changed, or the host stops.
        }
        finally
        {
            lock (_lock)
            {
                _poll = null;
                Add(acquired);
            }
        }
    }

    /// <summary>Runs the jobs that are acquired or on their way, and closes the consumer, which releases the rest.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        Task finishing = FinishJobsAsync();
        await _state.DrainAsync(finishing, _options.DrainTimeout);
        await Task.WhenAll(_aborted.CancelAsync(), finishing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            foreach (Job job in _jobs.Waiting)
            {
                GiveBack(job, AcknowledgeType.Release);
            }

            foreach (ConsumerRecord record in _jobs.Running.Select(job => job.Record))
            {
                _metrics.Count(WorkerMetrics.Abandoned, record);
                ServiceLogMessages.WorkAbandoned(
                    _state.Logger, record.TopicPartition, record.Offset, record.Offset, _options.DrainTimeout);
            }
        }

        await _consumer.DisposeAsync();
        await Task.WhenAll(_monitoring, _lookingAhead).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _watch.Dispose();
        _closing.Dispose();
        _aborted.Dispose();
    }

    private async Task FinishJobsAsync()
    {
        lock (_lock)
        {
            _jobs.BeginDrain();
        }

        IReadOnlyList<ConsumerRecord> remaining = [];
        try
        {
            remaining = await _consumer.AcquireRemainingAsync(_aborted.Token);
        }
        catch (KafkaException error)
        {
            ServiceLogMessages.PollFailed(_state.Logger, error.Message);
        }

        lock (_lock)
        {
            _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
            Add(remaining);
        }

        await _drained.Task.WaitAsync(_aborted.Token);
    }

    private ProgressHistory Review(List<ShareProgress> progress)
    {
        lock (_lock)
        {
            _jobs.Review(progress);
            return _jobs.Progress;
        }
    }

    private void Add(IReadOnlyList<ConsumerRecord> records)
    {
        _jobs.Group = _monitor.Settings;
        foreach (ConsumerRecord record in records)
        {
            Job job = new(record);
            if (_lookAhead.TakeHandled(job))
            {
                GiveBack(job, AcknowledgeType.Accept);
            }
            else
            {
                _jobs.Add(job);
            }
        }

        Advance();
    }

    private async Task LookAheadAsync(UndeliveredJobs jobs)
    {
        Job? job = await _lookAhead.ReadAsync(jobs, _closing.Token);
        lock (_lock)
        {
            if (job is not null && _jobs.IsOutage(Now) && !_closing.IsCancellationRequested)
            {
                _jobs.Add(job);
                Advance();
            }
        }
    }

    /// <summary>Does all that the scheduler wants now. The caller holds the lock.</summary>
    private void Advance()
    {
        if (_aborted.IsCancellationRequested)
        {
            return;
        }

        TimeSpan now = Now;
        IReadOnlyList<Job> released = _jobs.EndWaits(now);
        while (_jobs.StartNext(now) is { } job)
        {
            // A job that was kept through a change of leader comes again, and would otherwise be handled twice.
            if (job.Calls > 1 && _consumer.ForgetIfLost(job.Record))
            {
                _jobs.Remove(job);
                continue;
            }

            CancellationToken aborted = _aborted.Token;
            _ = Task.Run(() => CallAsync(job, aborted), CancellationToken.None);
        }

        if (_lookingAhead.IsCompleted && _jobs.TakeLookAhead() is { } undelivered)
        {
            _lookingAhead = Task.Run(() => LookAheadAsync(undelivered), CancellationToken.None);
        }

        if (_poll is var (limit, interruption) && limit != _jobs.Limit)
        {
            interruption.Cancel();
        }

        foreach (Job job in released)
        {
            GiveBack(job, AcknowledgeType.Release);
        }

        if (_jobs.Running.Count == 0)
        {
            _drained?.TrySetResult();
        }
    }

    private async Task CallAsync(Job job, CancellationToken aborted)
    {
        try
        {
            Exception? error = await TryHandleAsync(job, aborted);
            RecordErrorAction? chosen = error is null || job.IsLookAhead
                ? null
                : await _services.OnError(job.Record, error, job.Attempt, aborted);
            lock (_lock)
            {
                aborted.ThrowIfCancellationRequested();
                AcknowledgeType? result = error is null ? Succeed(job) : Fail(job, error, chosen);

                // The acknowledgement makes room in the running poll, which must first get its new limit.
                Advance();
                if (result is { } type)
                {
                    GiveBack(job, type);
                }
            }
        }
        catch (Exception error)
        {
            lock (_lock)
            {
                if (!aborted.IsCancellationRequested)
                {
                    _failure ??= ExceptionDispatchInfo.Capture(error);
                    _jobs.Remove(job);
                    _jobs.BeginDrain();
                    Advance();
                }
            }
        }
    }

    private async ValueTask<Exception?> TryHandleAsync(Job job, CancellationToken aborted)
    {
        using CallWatch.Entry watched = _watch.Begin(job.Record);
        try
        {
            job.IsDuplicate = !await _services.Handle(job.Record, aborted);
            _metrics.RecordCall(watched);
            return null;
        }
        catch (Exception error) when (!aborted.IsCancellationRequested)
        {
            _metrics.RecordCall(watched, error);
            return error;
        }
    }

    /// <returns>The acknowledgement to send now; null if the broker has not delivered the job.</returns>
    private AcknowledgeType? Succeed(Job job)
    {
        _jobs.Succeed(job, Now);
        _metrics.Count(WorkerMetrics.Handled, job.Record);
        if (!job.IsLookAhead)
        {
            return AcknowledgeType.Accept;
        }

        _lookAhead.OnHandled(job);
        if (!job.IsDuplicate)
        {
            QueueLogMessages.HandledAhead(_state.Logger, job.Record.TopicPartition, job.Record.Offset);
        }

        return null;
    }

    /// <returns>The acknowledgement to send now; null if the job waits.</returns>
    private AcknowledgeType? Fail(Job job, Exception error, RecordErrorAction? chosen)
    {
        if (job.IsLookAhead)
        {
            _jobs.Fail(job, Now);
            return null;
        }

        // Without the handler's word, any exception can be from an outage. Some are typical of one.
        RecordErrorAction action = chosen ?? Outages.ActionFor(error, isOfBatch: false);
        job.HasErrorOfOutage = action == RecordErrorAction.WaitOrRetryLater;
        job.Action = chosen is null && action == RecordErrorAction.RetryLater
            ? RecordErrorAction.WaitOrRetryLater
            : action;
        job.Error = error;
        (TopicPartition partition, long offset) = (job.Record.TopicPartition, job.Record.Offset);
        bool isRepetition = job.Calls > 1 || _jobs.IsOpen;
        if (job.Calls > 1)
        {
            _metrics.Count(WorkerMetrics.RetriedInPlace, job.Record);
        }

        switch (action)
        {
            case RecordErrorAction.DeadLetter:
                _jobs.Remove(job);
                return AcknowledgeType.Reject;
            case RecordErrorAction.Skip:
                ServiceLogMessages.RecordFailed(_state.Logger, partition, offset, job.Attempt, action, error);
                _metrics.Count(WorkerMetrics.Skipped, job.Record);
                _jobs.Remove(job);
                return AcknowledgeType.Accept;
            case RecordErrorAction.Stop:
                ServiceLogMessages.RecordFailed(_state.Logger, partition, offset, job.Attempt, action, error);
                ExceptionDispatchInfo.Throw(error);
                break;
            case RecordErrorAction.RetryLater or RecordErrorAction.WaitOrRetryLater when !isRepetition:
                TimeSpan delay = _jobs.DelayAfter(job.Attempt);
                QueueLogMessages.JobFailed(_state.Logger, partition, offset, job.Attempt, delay, error);
                break;
            case RecordErrorAction.Retry or RecordErrorAction.Pause when !isRepetition:
                ServiceLogMessages.RecordFailed(_state.Logger, partition, offset, job.Attempt, action, error);
                break;
        }

        _jobs.Fail(job, Now);
        return null;
    }

    private void GiveBack(Job job, AcknowledgeType type)
    {
        ConsumerRecord record = job.Record;
        if (type == AcknowledgeType.Reject || (type == AcknowledgeType.Release && job.Attempt >= _jobs.Group.Attempts))
        {
            _metrics.Count(WorkerMetrics.DeadLetter, record);
            QueueLogMessages.GivenUp(
                _state.Logger, record.TopicPartition, record.Offset, job.Attempt, _jobs.Group.Fate, job.Error);
        }
        else if (type == AcknowledgeType.Release)
        {
            _metrics.Count(WorkerMetrics.RetriedLater, record);
        }

        try
        {
            _consumer.Acknowledge(record, type);
        }
        catch (InvalidOperationException)
        {
            // The topic was created again, and has another record at this offset.
        }
    }

    private void ShowObstacle()
    {
        TimeSpan now = Now;
        (bool wasOutage, bool isOutage) = (_monitor.IsOutage, _jobs.IsOutage(now));
        _monitor.IsOutage = isOutage;
        if (_jobs.FindObstacle(now) is { Record: var record, Error: { } error })
        {
            _state.BeginWait(this, record, error);
            if (isOutage && !wasOutage)
            {
                QueueLogMessages.JobsWait(_state.Logger, record.TopicPartition, record.Offset, error);
            }
        }
        else
        {
            _state.EndWait(this);
        }

        if (wasOutage && !isOutage)
        {
            ServiceLogMessages.OutageEnded(_state.Logger);
        }
    }
}
