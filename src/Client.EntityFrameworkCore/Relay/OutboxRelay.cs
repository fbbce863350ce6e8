using System.Diagnostics;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The relay of one outbox in one instance of the application. It competes with the other instances for the
/// lease (see <c>RelayLease</c>), sends the outbox's rows to Kafka while it holds the lease, and watches the
/// backlog.</summary>
internal sealed class OutboxRelay
{
    private const double MaxSetUpSeconds = 30;

    private static readonly TimeSpan ErrorPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyPoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KafkaTimeout = TimeSpan.FromSeconds(20);

    // How long a new producer waits for the previous transaction of its transactional id to end, before the relay
    // changes to a new id. The first limit is for a transaction of this relay, and the second for one of the relay that
    // held the lease before.
    private static readonly TimeSpan OwnEndTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ForeignEndTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _wakes = new(0);
    private readonly SemaphoreSlim _commits = new(0);
    private readonly OutboxOptions _options;
    private readonly ProducerOptions _producer;
    private readonly string _name;
    private readonly RelayLease _lease;
    private readonly BacklogWatch _backlog;
    private readonly OutboxTable _table;
    private readonly PausedPartitions _partitions;
    private readonly RepeatedWork _leasing;
    private readonly RepeatedWork _sending;
    private readonly RepeatedWork _watching;
    private volatile RelaySession? _session;
    private volatile bool _hasOwnRows;
    private TimeSpan _setUpPause;

    /// <param name="tables">Returns the tables of all relays that this instance runs for the context.</param>
    public OutboxRelay(
        ContextSource contexts, OutboxOptions options, ProducerOptions producer, Func<IEnumerable<TenantTable>> tables)
    {
        (Contexts, _options, _producer) = (contexts, options, producer);
        _name = $"the outbox of {contexts.Name}";
        _lease = new(contexts, options.LeaseDuration);
        Table = new(contexts, _lease, tables);
        _backlog = new(contexts);
        _table = new(contexts, options);
        _partitions = new(options.RetryInterval, _name, contexts.Logger);
        _leasing = new(_name, "use its lease", contexts.Logger);
        _sending = new(_name, "send", contexts.Logger);
        _watching = new(_name, "measure its backlog", contexts.Logger);
    }

    public ContextSource Contexts { get; }

    public TenantTable Table { get; }

    public IEnumerable<string> Problems => new[] { _backlog.Problem, _session?.WaitReason }.OfType<string>()
        .Select(reason => $"{_name} waits: {reason}")
        .Append(_leasing.Problem ?? _sending.Problem ?? _watching.Problem).OfType<string>();

    public bool IsWoken => _wakes.CurrentCount > 0;

    /// <summary>Starts the next round at once, because this instance has committed events. Any thread.</summary>
    public void OnCommitted()
    {
        _hasOwnRows = true;
        Signal(_commits);
        Signal(_wakes);
    }

    /// <param name="stopping">Lets the relay send what is saved, for a few seconds, and then end.</param>
    /// <param name="ended">Ends it at once.</param>
    public async Task RunAsync(CancellationToken stopping, CancellationToken ended)
    {
        using IDisposable metrics = _backlog.PublishMetrics();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(ended);
        await using CancellationTokenRegistration onStop = stopping.Register(() => over.CancelAfter(StopTimeout));
        Task upkeep = Task.WhenAll(
            _leasing.RunAsync(KeepLeaseAsync, _lease.RenewalInterval, over.Token),
            _watching.RunAsync(MeasureBacklogAsync, BacklogWatch.Interval, stopping));
        await _sending.RunAsync(_ => SendWhileHolderAsync(stopping, over.Token), ErrorPause, stopping, runsOnce: true);
        await over.CancelAsync();
        await upkeep;
        if (_lease.IsHeld)
        {
            await _lease.ReleaseAsync();
        }
    }

    private static void Signal(SemaphoreSlim signal)
    {
        if (signal.CurrentCount == 0)
        {
            signal.Release();
        }
    }

    private Task MeasureBacklogAsync(CancellationToken cancellation) =>
        _leasing.Problem is null ? _backlog.MeasureAsync(cancellation) : Task.CompletedTask;

    private async Task KeepLeaseAsync(CancellationToken cancellation)
    {
        // A tenant can be listed long before its tables exist, and EF Core logs each statement that fails. So the
        // attempts become rarer until one succeeds, or until this instance has saved an event there.
        if (_lease.LastRead is null && _leasing.Problem is not null)
        {
            _setUpPause = TimeSpan.FromSeconds(Math.Min(MaxSetUpSeconds, (2 * _setUpPause.TotalSeconds) + 0.1));
            await ((Task)_commits.WaitAsync(_setUpPause, cancellation))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Table.TryLocate();
        try
        {
            if (_lease.IsHeld)
            {
                await _lease.TryRenewAsync(cancellation);
            }
            else if (await _lease.TryAcquireAsync(cancellation))
            {
                Signal(_wakes);
            }
            else if (_lease.IsHeldByAnother)
            {
                _sending.Succeed();
                Signal(_wakes);
            }
        }
        finally
        {
            Table.OnLeaseChecked();
        }
    }

    private async Task SendWhileHolderAsync(CancellationToken stopping, CancellationToken over)
    {
        // The database must confirm the lease before a producer is created. If another instance holds the lease by now,
        // a new producer here would fence that instance's producer.
        while (!_lease.IsHeld || !await _lease.TryRenewAsync(over))
        {
            // An instance that stops with unsent events of its own waits for the lease, unless another one relays.
            bool isStopping = stopping.IsCancellationRequested;
            if (isStopping && (!_hasOwnRows || _lease.IsHeldByAnother))
            {
                return;
            }

            await ((Task)_wakes.WaitAsync(isStopping ? over : stopping))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            over.ThrowIfCancellationRequested();
        }

        try
        {
            bool isFirst = true;
            while (await RunProducerAsync(isFirst, stopping, over) && await _lease.TryRenewAsync(over))
            {
                isFirst = false;
            }
        }
        catch (KafkaException)
        {
            // The relay gives up the lease, because another instance may be able to reach Kafka. If another one has
            // already taken the lease, the error is only its fencing of this producer, and is not reported.
            _table.Size.OnFailed();
            _partitions.RetryAll();
            if (await _lease.TryRenewAsync(over))
            {
                await _lease.ReleaseAsync();
                throw;
            }
        }
        finally
        {
            _session = null;
        }
    }

    /// <param name="isFirst">False if this relay has already fenced its predecessor.</param>
    /// <returns>True if the relay goes on with a new producer.</returns>
    private async Task<bool> RunProducerAsync(bool isFirst, CancellationToken stopping, CancellationToken over)
    {
        if (await _lease.ReadOutboxIdAsync(over) is not { } outboxId)
        {
            return false;
        }

        await Table.FindSharersAsync(over);
        KafkaProducer producer = CreateProducer(outboxId);
        try
        {
            // Initializing the producer also aborts the open transaction of the previous producer with this id. No row
            // may be read before that.
            if (!await TryInitAsync(producer, isFirst ? ForeignEndTimeout : OwnEndTimeout, stopping, over))
            {
                return !IsFreeToStop(stopping) && await _lease.TryReplaceOutboxIdAsync(over);
            }

            if (isFirst)
            {
                DatabaseLogMessages.Relaying(Contexts.Logger, _name, producer.Options.TransactionalId!);
            }

            _session = new(producer, _table, _partitions, _options.RetryInterval, () => Table.OnlyTenant);
            await RunRoundsAsync(_session, stopping, over);
            return false;
        }
        catch (StalledTransactionException)
        {
            return true;
        }
        finally
        {
            await producer.CloseAsync(ErrorPause);
        }
    }

    private bool IsFreeToStop(CancellationToken stopping) => stopping.IsCancellationRequested && !_hasOwnRows;

    /// <summary>Returns false if the transactional id is blocked, or if a stop makes the wait pointless.</summary>
    /// <remarks>A transaction ends only when all its partitions have written its marker. If one of them takes no
    /// writes, the id can begin no other transaction. The relay then goes on under a new id.</remarks>
    private async Task<bool> TryInitAsync(
        KafkaProducer producer, TimeSpan patience, CancellationToken stopping, CancellationToken over)
    {
        bool canChangeId = _options.TransactionalId is null || Contexts.Tenant is not null;
        Task init = producer.InitTransactionsAsync(over);
        for (Stopwatch waited = Stopwatch.StartNew(); !await init.EndsWithinAsync();)
        {
            if (IsFreeToStop(stopping))
            {
                return false;
            }

            if (producer.CoordinatorError == ErrorCode.ConcurrentTransactions)
            {
                if (canChangeId && waited.Elapsed > patience)
                {
                    return false;
                }
            }
            else if (producer.CoordinatorError != ErrorCode.None)
            {
                // The transaction coordinator is unavailable too, which points to an outage of the whole cluster. The
                // partitions that were paused meanwhile are then not at fault, so they are all tried again.
                _partitions.RetryAll();
            }
        }

        await init;
        return true;
    }

    private async Task RunRoundsAsync(RelaySession session, CancellationToken stopping, CancellationToken over)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(over);
        try
        {
            for (Stopwatch idle = Stopwatch.StartNew(); _lease.IsHeld;)
            {
                // The last round begins after the stop, so it finds all that this instance has saved.
                bool isLast = stopping.IsCancellationRequested;
                (bool hadRows, bool hasMore) = await session.RunRoundAsync(ended.Token);
                _sending.Succeed();
                if (isLast && !hasMore)
                {
                    return;
                }

                if (hadRows)
                {
                    idle.Restart();
                }

                // The saves of other instances cannot wake this relay, so it polls often while rows keep coming.
                long pollTicks = Math.Clamp(idle.Elapsed.Ticks / 2, BusyPoll.Ticks, _options.PollInterval.Ticks);
                await ((Task)_wakes.WaitAsync(new TimeSpan(hasMore ? 0 : pollTicks), stopping))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    // The relay keeps the application's login, partitioner and compression, but not any weaker guarantee.
    private KafkaProducer CreateProducer(Guid outboxId) => KafkaProducer.Create(_producer with
    {
        TransactionalId = TransactionalId(outboxId),
        Acks = Acks.All,
        EnableIdempotence = true,
        IgnoreKeys = false,
        Retries = int.MaxValue,
        MaxInFlight = Math.Min(_producer.MaxInFlight, 5),
        MaxBlock = KafkaTimeout,
        Loggers = new RelayLoggers(_producer.Loggers),
    });

    // The databases of tenants are often copies of one template, with the same id. Their relays must not fence each
    // other, so their ids include the tenant.
    private string TransactionalId(Guid outboxId) => Contexts.Tenant is null
        ? _options.TransactionalId ?? $"outbox-{outboxId}"
        : $"{_options.TransactionalId ?? "outbox"}-{outboxId}{(Table.OnlyTenant is { } name ? $"-{name}" : "")}";
}
