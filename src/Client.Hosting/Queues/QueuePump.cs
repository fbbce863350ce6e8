using System.Runtime.ExceptionServices;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Sharing;

namespace KRaftSharp.Client.Hosting;

/// <summary>The poll loop of a queue worker. It acquires as many jobs as there are free slots, gives them to the
/// <see cref="JobRunner"/>, and acknowledges them. It also starts and ends the worker's other loops.</summary>
internal sealed class QueuePump : IAsyncDisposable
{
    private const int MaxFailedJobs = 2000;
    private const long MaxFailedBytes = 64 * 1024 * 1024;
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FirstCheckTimeout = TimeSpan.FromSeconds(5);

    // The time for the copies of interrupted jobs. HostStart keeps five seconds of the host's stop for the close.
    private static readonly TimeSpan PutBackTimeout = TimeSpan.FromSeconds(3);

    private readonly KafkaShareConsumer _consumer;
    private readonly QueueWorkerOptions _options;
    private readonly QueueServices _services;
    private readonly JobSlots _slots;
    private readonly JobRunner _runner;
    private readonly ProgressMonitor _monitor;

    // The three steps of a stop, as the tokens of a Job describe them.
    private readonly CancellationTokenSource _closed = new();
    private readonly CancellationTokenSource _aborted = new();
    private readonly CancellationTokenSource _expired = new();
    private Task _checks = Task.CompletedTask;
    private Task _monitoring = Task.CompletedTask;
    private Task _retries = Task.CompletedTask;

    // Jobs end on any thread. The lock guards the fields below.
    private readonly Lock _lock = new();
    private readonly HashSet<Job> _fresh = [];
    private readonly HashSet<Job> _failed = [];
    private readonly LateJobs _late;
    private readonly ProgressHistory _progress = new();
    private long _failedBytes;
    private (int Limit, CancellationTokenSource Interruption)? _poll;
    private TaskCompletionSource? _drained;
    private ExceptionDispatchInfo? _failure;

    public QueuePump(KafkaShareConsumer consumer, QueueWorkerOptions options, QueueServices services)
    {
        _consumer = consumer;
        _options = options;
        _services = services;
        _slots = new(options.MaxConcurrency, TimeProvider.System);
        _late = new(options, services.Time);
        _runner = new(options, services, _slots);
        _monitor = new(consumer, options, services);
        consumer.OnAcknowledged = _monitor.OnAcknowledged;
    }

    private ServiceState State => _services.State;

    private int Held => _fresh.Count + _failed.Count;

    /// <summary>The most unacknowledged jobs that the worker may have, including the present ones; zero if it must not
    /// acquire any, even after an acknowledgement.</summary>
    private int Limit
    {
        get
        {
            int slots = _slots.ForNewJobs;
            bool isFull = _failed.Count >= MaxFailedJobs || _failedBytes >= MaxFailedBytes;
            bool isBlocked = _late.Any || State.Solo.IsClosed || _services.Setup.MustWait;
            if (slots <= 0 || isFull || _failure is not null || isBlocked)
            {
                return 0;
            }

            int fresh = _late.AreExpected ? Math.Min(slots, _fresh.Count + 1) : slots;
            return int.CreateSaturating((long)_failed.Count + fresh);
        }
    }

    public async ValueTask SubscribeAsync(CancellationToken stopping)
    {
        // The first check runs before the worker joins, while it can still see that the group is new.
        _checks = _services.Setup.RunAsync(_expired.Token);
        await _services.Setup.FirstCheck.WaitAsync(FirstCheckTimeout, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopping.ThrowIfCancellationRequested();
        _consumer.Subscribe(_options.Topics);
        QueueLogMessages.Subscribed(State.Logger, _options.Topics, _options.ShareConsumer.GroupId);
        _monitoring = _monitor.RunAsync(Review, _closed.Token);
        _retries = RetryReader.RunAsync(_runner, _services, _closed.Token);
    }

    public async Task StepAsync(CancellationToken stopping)
    {
        if (_retries.IsFaulted || _checks.IsFaulted)
        {
            await (_retries.IsFaulted ? _retries : _checks);
        }

        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        IReadOnlyList<ConsumerRecord> acquired = [];
        int limit;
        lock (_lock)
        {
            _failure?.Throw();
            limit = Limit;
            _poll = (limit, interruption);
        }

        try
        {
            acquired = await _consumer.AcquireAsync(limit, StepTime, interruption.Token);
            _slots.OnPolled(hasBacklog: acquired.Count > 0 || limit <= Held);
        }
        catch (KafkaException error) when (State.Outlasts(error))
        {
            _slots.OnPolled(hasBacklog: false);
            await State.BackOffAfterPollAsync(error, JobRunner.RetryPause, stopping);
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

    /// <summary>Runs the jobs that are acquired or on their way, puts back those that outlast the drain, and closes the
    /// consumer.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        Task finishing = FinishJobsAsync();
        await State.DrainAsync(finishing, _options.DrainTimeout);
        _expired.CancelAfter(PutBackTimeout);
        await Task.WhenAll(_aborted.CancelAsync(), finishing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _expired.CancelAsync();
        await _consumer.DisposeAsync();
        await Task.WhenAll(_checks, _monitoring, _retries).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _runner.Dispose();
        _closed.Dispose();
        _aborted.Dispose();
        _expired.Dispose();
    }

    private async Task FinishJobsAsync()
    {
        IReadOnlyList<ConsumerRecord> remaining = [];
        try
        {
            remaining = await _consumer.AcquireRemainingAsync(_expired.Token);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            ServiceLogMessages.PollFailed(State.Logger, error.Message);
        }

        lock (_lock)
        {
            Add(remaining);
            _drained = Held == 0 ? null : new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        await (_drained?.Task ?? Task.CompletedTask);
    }

    private ProgressHistory Review(List<ShareProgress> progress)
    {
        lock (_lock)
        {
            // A new group has no offset before its first acknowledgement. This worker's oldest job stands in for it.
            _progress.Update(
                [.. progress.Select(it => it.Start >= 0 ? it : it with { Start = OldestIn(it.Partition) ?? it.End })],
                _services.Setup.Group.Window, hasRoom: Limit > Held);
            return _progress;
        }

        long? OldestIn(TopicPartition partition) => _fresh.Concat(_failed)
            .Where(job => job.Record.TopicPartition == partition).Min(job => (long?)job.Record.Offset);
    }

    private void Add(IReadOnlyList<ConsumerRecord> records)
    {
        foreach (ConsumerRecord record in records)
        {
            Job job = new(record, StepAside)
            {
                Closed = _closed.Token,
                Aborted = _aborted.Token,
                Expired = _expired.Token,
                IsLost = _consumer.ForgetIfLost,
            };
            _fresh.Add(job);
            _progress.OnNewJob(record.TopicPartition);
            if (!_late.TryAdd(job, _services.Setup.Group))
            {
                _ = RunAsync(job);
            }
        }

        Advance();
    }

    /// <summary>Follows a change of the jobs. The caller holds the lock.</summary>
    private void Advance()
    {
        if (_late.StartNext() is { } late)
        {
            _ = RunAsync(late);
        }

        if (_poll is var (limit, interruption) && limit != Limit)
        {
            interruption.Cancel();
        }
    }

    private void StepAside(Job job)
    {
        lock (_lock)
        {
            if (_fresh.Remove(job))
            {
                _failed.Add(job);
                _failedBytes += PendingLimit.SizeOf(job.Record);
            }

            _late.OnEnded(job);
            Advance();
        }
    }

    private async Task RunAsync(Job job)
    {
        AcknowledgeType? result = AcknowledgeType.Release;
        try
        {
            try
            {
                result = await _runner.FinishAsync(job);
            }
            catch when (job.Closed.IsCancellationRequested)
            {
                result = await _runner.PutBackAsync(job);
            }
        }
        catch (Exception error)
        {
            Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
        }

        lock (_lock)
        {
            if (!_fresh.Remove(job))
            {
                _failed.Remove(job);
                _failedBytes -= PendingLimit.SizeOf(job.Record);
            }

            _late.OnEnded(job);

            // The acknowledgement makes room in the running poll, which must first get its new limit.
            Advance();
            Acknowledge(job, result);
            if (Held == 0)
            {
                _drained?.TrySetResult();
            }
        }
    }

    private void Acknowledge(Job job, AcknowledgeType? result)
    {
        ConsumerRecord record = job.Record;
        if (result == AcknowledgeType.Release && job.Closed.IsCancellationRequested)
        {
            QueueLogMessages.Released(
                State.Logger, record.TopicPartition, record.Offset, job.Attempt, _services.Setup.Group.Attempts);
        }

        try
        {
            if (result is { } type)
            {
                _consumer.Acknowledge(record, type);
            }
        }
        catch (InvalidOperationException)
        {
            // The topic was created again or truncated, and has another record at this offset.
        }
    }
}
