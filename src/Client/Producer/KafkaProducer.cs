using System.Diagnostics;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>Sends records to a cluster. Thread-safe; one instance per process is usually enough.</summary>
/// <remarks>
/// <code>
/// await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = "127.0.0.1:19092" });
/// RecordMetadata where = await producer.SendAsync(new() { Topic = "flights", Key = key, Value = value });
/// </code>
/// With the defaults (acks=all, idempotent) a record is written exactly once, in the order of the sends for its
/// partition, and an acknowledged one survives as long as one replica in sync does.
/// </remarks>
public sealed class KafkaProducer : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan MaxTimerDelay = TimeSpan.FromMilliseconds(int.MaxValue);

    private readonly ProducerOptions _options;
    private readonly ClientRuntime _runtime;
    private readonly ClusterClient _cluster;
    private readonly Accumulator _accumulator;
    private readonly Sender _sender;
    private readonly Task _loop;
    private readonly RecordAppender _appender;
    private readonly Interceptors _interceptors;
    private readonly PendingSends _pending;
    private readonly MessagingTelemetry _telemetry;

    // Null in a transactional producer, whose commit fails for a record that was not written.
    private readonly FailedPosts? _failedPosts;
    private readonly TaskCompletionSource _closeTimedOut = new();
    private TaskCompletionSource<Task>? _closing;

    private KafkaProducer(ProducerOptions options, ClientRuntime runtime)
    {
        _options = options;
        _runtime = runtime;
        _cluster = new ClusterClient(options, runtime) { AllowAutoTopicCreation = true };
        _accumulator = new Accumulator(options, runtime, new MemoryBudget(options.BufferMemory, runtime));
        _telemetry = new MessagingTelemetry(options.TelemetryId, options.ParseBootstrap()[0]);
        _interceptors = new Interceptors(
            options.Interceptors, options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory));
        _sender = new Sender(_cluster, options, _accumulator);
        _appender = new RecordAppender(_cluster, options, _accumulator, _sender.Transactions?.State);
        Failures = new SendFailures(options, runtime, _interceptors, _sender.Transactions?.State);
        _pending = new PendingSends(_appender, Failures, runtime, Unobserved);
        Unserialized = new UnserializedSends(runtime);
        _failedPosts = options.TransactionalId is null ? new FailedPosts(Unobserved) : null;
        runtime.Continuations.Attach();
        _loop = runtime.Start(_sender.RunAsync);
    }

    /// <summary>The buffer memory that pending batches use, in bytes.</summary>
    public long BufferedBytes => _accumulator.Memory.Used;

    /// <summary>The options that the producer was created with.</summary>
    public ProducerOptions Options => _options;

    /// <summary>The clock of the producer's timeouts and timestamps.</summary>
    internal TimeProvider Time => _runtime.Time;

    internal SendFailures Failures { get; }

    internal UnserializedSends Unserialized { get; }

    internal UnobservedSends? Unobserved => _accumulator.Unobserved;

    internal ClusterClient Cluster => _cluster;

    internal IEnumerable<PartitionQueue> Queues => _accumulator.Queues;

    /// <summary>The result of the last request to the transaction coordinator.</summary>
    internal ErrorCode CoordinatorError => Flow.CoordinatorError;

    /// <summary>The partition or the producer id for which batches wait, with the error; null if none do.</summary>
    public string? WaitReason => _cluster.Waits.Reason;

    /// <summary>Creates a producer. It connects on first use.</summary>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static KafkaProducer Create(ProducerOptions options) => Create(options, SocketRuntime.Create(options));

    internal static KafkaProducer Create(ProducerOptions options, ClientRuntime runtime)
    {
        options.Validate();
        options.RequirePartitioner();
        return new KafkaProducer(options, runtime);
    }

    /// <summary>Sends a record and completes when it is acknowledged.</summary>
    /// <remarks>
    /// Sends that start in order keep that order within a partition. Cancellation ends the wait within half a second,
    /// but a record that is already in a batch is still sent. Await the task only once, or convert it with
    /// <see cref="ValueTask{TResult}.AsTask"/>.
    /// </remarks>
    /// <exception cref="KafkaException">The record was not written, or its result is unknown.</exception>
    public ValueTask<RecordMetadata> SendAsync(ProducerRecord record, CancellationToken cancellation = default) =>
        CancellableSend.Wrap(StartSend(record, cancellation), Time, cancellation);

    private ValueTask<RecordMetadata> StartSend(in ProducerRecord record, CancellationToken cancellation) =>
        KafkaTracing.Source.HasListeners()
            ? Watched(record.Topic, SendTracedAsync(record, cancellation))
            : SendUntracedAsync(record, cancellation);

    /// <summary>Sends a record. Unlike with AsTask, the error is reported if the task is never awaited.</summary>
    internal Task<RecordMetadata> SendAsTask(in ProducerRecord record, CancellationToken cancellation)
    {
        if (Unobserved is null || _interceptors.Any || KafkaTracing.Source.HasListeners())
        {
            return StartSend(record, cancellation).AsTask();
        }

        if (_accumulator.Schedule.Rounds.IsSerial)
        {
            // The caller awaits each record before it sends the next. The task that is created below would resume it on
            // the thread pool, whose threads would then spin between the sends.
            return Unobserved.Wrap(record.Topic, StartSend(record, cancellation).AsTask());
        }

        TaskCompletionSource<RecordMetadata> completion = new(_runtime.Completion);
        return TryAppend(record, new AppendRequest(WantsTask: false, Callback: null, completion), out _)
            ? completion.Task
            : _pending.Add(record, new AppendRequest(WantsTask: true, Callback: null), DeadlineMs(), cancellation);
    }

    private ValueTask<RecordMetadata> Watched(string topic, ValueTask<RecordMetadata> send) =>
        Unobserved is null || send.IsCompletedSuccessfully ? send : new(Unobserved.Wrap(topic, send.AsTask()));

    private ValueTask<RecordMetadata> SendUntracedAsync(in ProducerRecord record, CancellationToken cancellation) =>
        _interceptors.Any
            ? SendNowAsync(
                _interceptors.OnSend(record), new AppendRequest(WantsTask: true, _interceptors.OnAcknowledged),
                cancellation)
            : SendNowAsync(record, new AppendRequest(WantsTask: true, Callback: null), cancellation);

    private ValueTask<RecordMetadata> SendNowAsync(
        in ProducerRecord record, AppendRequest request, CancellationToken cancellation) =>
        TryAppend(record, request, out AppendedRecord added)
            ? added.Acknowledgement!.Of(added.Index)
            : new(_pending.Add(record, request, DeadlineMs(), cancellation));

    /// <summary>Queues a record and completes when it is in a batch, usually immediately.</summary>
    /// <param name="record">The record. Its bytes are copied.</param>
    /// <param name="onDone">An optional callback, called once on acknowledgement or failure. It runs on the sender's
    /// thread and must be quick. Its exceptions are logged. Without a callback, the next flush or the close throws if
    /// the record has failed.</param>
    /// <param name="cancellation">Cancels the wait for memory or metadata.</param>
    /// <exception cref="KafkaException">Metadata or memory was not available within <c>max.block.ms</c>.</exception>
    public ValueTask PostAsync(
        ProducerRecord record,
        Action<RecordMetadata, KafkaException?>? onDone = null,
        CancellationToken cancellation = default)
    {
        onDone ??= _failedPosts?.Callback;
        return KafkaTracing.Source.HasListeners() || _interceptors.Any
            ? PostObservedAsync(record, onDone, cancellation)
            : PostNowAsync(record, new AppendRequest(WantsTask: false, onDone), cancellation);
    }

    /// <summary>Sends a record and blocks until it is acknowledged. Servers should use
    /// <see cref="SendAsync"/>.</summary>
    /// <exception cref="KafkaException">The record was not written, or its result is unknown.</exception>
    /// <exception cref="InvalidOperationException">It is called within a delivery callback.</exception>
    public RecordMetadata Send(ProducerRecord record, CancellationToken cancellation = default)
    {
        ThrowIfInCallback(nameof(Send));
        return SendAsync(record, cancellation).AsTask().GetAwaiter().GetResult();
    }

    /// <summary>Like <see cref="FlushAsync"/>, but blocks.</summary>
    /// <exception cref="InvalidOperationException">It is called within a delivery callback.</exception>
    public void Flush(CancellationToken cancellation = default)
    {
        ThrowIfInCallback(nameof(Flush));
        FlushAsync(cancellation).AsTask().GetAwaiter().GetResult();
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks.</summary>
    /// <exception cref="InvalidOperationException">It is called within a delivery callback.</exception>
    public void Dispose()
    {
        ThrowIfInCallback(nameof(Dispose));
        DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    /// <summary>Obtains the producer id for <c>transactional.id</c>, fences earlier producers and ends their open
    /// transaction. Call it once, before the first transaction.</summary>
    /// <exception cref="KafkaException">The request was rejected or exceeded <c>max.block.ms</c>.</exception>
    public Task InitTransactionsAsync(CancellationToken cancellation = default) => Flow.InitAsync(cancellation);

    /// <summary>Begins a transaction. <c>read_committed</c> consumers see all of its records or none.</summary>
    public void BeginTransaction() => Flow.State.BeginTransaction();

    /// <summary>Adds a group's offsets to the transaction, so that they commit with its records.</summary>
    /// <param name="offsets">The offset of the next record to read in each partition.</param>
    /// <param name="group">The consumer's group metadata. A stale member is rejected.</param>
    /// <param name="cancellation">Cancels the call. The transaction stays open, and the call can be repeated.</param>
    /// <exception cref="KafkaException">See <see cref="KafkaException.IsAbortable"/> and
    /// <see cref="KafkaException.IsFatal"/>.</exception>
    public Task SendOffsetsToTransactionAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group,
        CancellationToken cancellation = default) => Flow.SendOffsetsAsync(offsets, group, cancellation);

    /// <summary>Waits for every record of the transaction, then commits it.</summary>
    /// <remarks>After a timeout or cancellation the result is unknown. Call this method again.</remarks>
    /// <exception cref="KafkaException">A record failed (<see cref="KafkaException.IsAbortable"/>), the producer is
    /// fenced (<see cref="KafkaException.IsFatal"/>), or the call exceeded <c>max.block.ms</c>.</exception>
    public async Task CommitTransactionAsync(CancellationToken cancellation = default)
    {
        Flow.State.Require(TransactionPhase.InTransaction, TransactionPhase.Committing);
        long deadlineMs = DeadlineMs();
        await FlushWithinAsync(deadlineMs, cancellation).NoContext();
        Flow.State.BeginCommit();
        await Flow.EndAsync(commit: true, deadlineMs, cancellation).NoContext();
    }

    /// <summary>Fails the unsent records, waits for those in flight, and aborts the transaction.</summary>
    /// <remarks>After a timeout or cancellation, call this method again.</remarks>
    /// <exception cref="KafkaException">The producer is fenced, or the call timed out.</exception>
    public async Task AbortTransactionAsync(CancellationToken cancellation = default)
    {
        Flow.State.BeginAbort();
        Unserialized.Abandon(Flow.State.SendError!);
        _pending.Abandon(Flow.State.SendError!);
        long deadlineMs = DeadlineMs();
        await FlushWithinAsync(deadlineMs, cancellation).NoContext();
        await Flow.EndAsync(commit: false, deadlineMs, cancellation).NoContext();
    }

    /// <summary>Waits until all earlier records are acknowledged or have failed, and their callbacks have
    /// returned.</summary>
    /// <exception cref="KafkaException">A record that was posted without a callback has failed since the last flush.
    /// </exception>
    public async ValueTask FlushAsync(CancellationToken cancellation = default)
    {
        await Unserialized.FlushAsync().WaitAsync(cancellation).NoContext();
        await _pending.FlushAsync(cancellation).NoContext();
        Task end = _accumulator.BeginFlush();
        try
        {
            await end.WaitAsync(cancellation).NoContext();
        }
        finally
        {
            _accumulator.Schedule.EndFlush();
        }

        _failedPosts?.ThrowIfAny();
    }

    /// <summary>Returns the metadata of a topic, cached for up to <c>metadata.max.age.ms</c>.</summary>
    public async ValueTask<TopicView> TopicAsync(string topic, CancellationToken cancellation = default) =>
        _runtime.NowMs - _cluster.RefreshedAtMs < _options.MetadataMaxAge.TotalMilliseconds
            ? await _cluster.TopicAsync(topic, DeadlineMs(), cancellation).NoContext()
            : await _cluster.CurrentTopicAsync(topic, DeadlineMs(), cancellation).NoContext();

    /// <summary>Waits until every record, awaited or not, is acknowledged or has failed, then closes.</summary>
    /// <inheritdoc cref="FlushAsync" path="/exception"/>
    public ValueTask DisposeAsync() =>
        CloseAsync(_options.MaxBlock + _options.DeliveryTimeout + _options.RequestTimeout);

    /// <summary>Closes like <see cref="DisposeAsync"/>, but fails and logs the records that are still pending after
    /// the timeout. An open transaction is aborted.</summary>
    /// <inheritdoc cref="FlushAsync" path="/exception"/>
    public async ValueTask CloseAsync(TimeSpan timeout)
    {
        if (timeout <= TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan)
        {
            timeout = TimeSpan.Zero;
            _closeTimedOut.TrySetResult();
        }

        if (Interlocked.CompareExchange(ref _closing, new(), null) is null)
        {
            _closing.SetResult(CloseOnceAsync());
        }

        Task closed = await _closing.Task.NoContext();
        try
        {
            await closed.WaitAsync(timeout < MaxTimerDelay ? timeout : MaxTimerDelay, _runtime.Time).NoContext();
        }
        catch (TimeoutException)
        {
            _closeTimedOut.TrySetResult();
            await closed.NoContext();
        }

        _failedPosts?.ThrowIfAny();
    }

    /// <summary>Returns the task of a typed send that has failed before it was queued.</summary>
    /// <param name="isSerialized">True if this producer has thrown the error, and so has reported it.</param>
    internal Task<RecordMetadata> FailedSend(string topic, Exception error, bool isSerialized)
    {
        if (!isSerialized)
        {
            Failures.ReportUnserialized(topic, error);
        }

        Unobserved?.Watch(topic, error);
        return Task.FromException<RecordMetadata>(error);
    }

    /// <summary>Throws unless the producer takes a new send.</summary>
    internal void RequireOpen()
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _closing) is not null, this);
        _sender.Transactions?.State.Require(TransactionPhase.InTransaction);
    }

    private async Task FlushWithinAsync(long deadlineMs, CancellationToken cancellation)
    {
        try
        {
            await _cluster.WithinAsync(FlushAsync(cancellation).AsTask(), deadlineMs, address: null, cancellation)
                .NoContext();
        }
        catch (KafkaException late)
        {
            throw new KafkaException(
                late.Code,
                "records of the transaction are still pending after max.block.ms, so repeat this call: "
                + (WaitReason ?? late.Message));
        }
    }

    private async Task CloseOnceAsync()
    {
        using CancellationTokenSource abandon = new();
        Task drained = _closeTimedOut.Task.IsCompleted ? Task.CompletedTask : DrainAsync(abandon.Token);
        try
        {
            await Task.WhenAny(drained, _closeTimedOut.Task).NoContext();
            KafkaException closed = new(ErrorCode.NetworkException, "the producer was closed");
            Unserialized.Abandon(closed);
            _pending.Close(closed);
            _sender.Close(abandon: true);
            abandon.Cancel();
            await _cluster.DisposeAsync().NoContext(); // fails the requests in flight
            await Task.WhenAll(drained, _loop, Unserialized.FlushAsync(), _pending.FlushAsync(CancellationToken.None))
                .NoContext();
        }
        finally
        {
            Failures.LogRepeats();
            _accumulator.Dispose();
            _runtime.Continuations.Detach();
        }
    }

    private async Task DrainAsync(CancellationToken abandon)
    {
        if (_sender.Transactions is { State.IsOpen: true })
        {
            await AbortForCloseAsync(abandon).NoContext();
        }

        // Begin a flush that never ends, so that no batch lingers while a send to another topic waits for metadata.
        _ = _accumulator.BeginFlush();
        await Unserialized.FlushAsync().NoContext();
        await _pending.FlushAsync(CancellationToken.None).NoContext();
        _sender.Close(abandon: false);
        await _loop.NoContext();
    }

    // Aborts the open transaction. Consumers with read_committed would otherwise wait for the transaction timeout.
    private async ValueTask AbortForCloseAsync(CancellationToken abandon)
    {
        ILogger logger = _options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory);
        ProducerLogMessages.AbortedOnClose(logger, _options.TransactionalId);
        try
        {
            await AbortTransactionAsync(abandon).NoContext();
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            // The coordinator aborts the transaction at its timeout.
        }
    }

    private ValueTask PostNowAsync(in ProducerRecord record, AppendRequest request, CancellationToken cancellation) =>
        TryAppend(record, request, out _)
            ? ValueTask.CompletedTask
            : new(_pending.Add(record, request, DeadlineMs(), cancellation));

    // A separate method, so that the path without observers does not copy the record.
    private ValueTask PostObservedAsync(
        ProducerRecord record, Action<RecordMetadata, KafkaException?>? onDone, CancellationToken cancellation)
    {
        Activity? span = KafkaTracing.Source.HasListeners() ? SendSpan.Start(ref record, _telemetry) : null;
        if (span is not null)
        {
            onDone = SendSpan.WrapCallback(span, onDone);
            Activity.Current = span.Parent; // the span outlives this call
        }

        if (_interceptors.Any)
        {
            record = _interceptors.OnSend(record);
            onDone = _interceptors.WrapCallback(onDone);
        }

        AppendRequest request = new(WantsTask: false, onDone);
        return span is null
            ? PostNowAsync(record, request, cancellation)
            : new(Watched(record.Topic, PostTracedAsync(record, request, span, cancellation)).AsTask());
    }

    private async ValueTask<RecordMetadata> PostTracedAsync(
        ProducerRecord record, AppendRequest request, Activity span, CancellationToken cancellation)
    {
        try
        {
            await PostNowAsync(record, request, cancellation).NoContext();
            return default;
        }
        catch (Exception error)
        {
            SendSpan.Fail(span, error); // the callback is not called
            throw;
        }
    }

    private async ValueTask<RecordMetadata> SendTracedAsync(ProducerRecord record, CancellationToken cancellation)
    {
        Activity? span = SendSpan.Start(ref record, _telemetry);
        try
        {
            RecordMetadata where = await SendUntracedAsync(record, cancellation).NoContext();
            SendSpan.Succeed(span, where);
            return where;
        }
        catch (Exception error)
        {
            SendSpan.Fail(span, error);
            throw;
        }
    }

    private bool TryAppend(in ProducerRecord record, in AppendRequest request, out AppendedRecord added)
    {
        try
        {
            ThrowIfClosed();
            _sender.Transactions?.State.Require(TransactionPhase.InTransaction);
            added = default;
            return !_pending.Blocks(record) && _appender.TryAppend(record, request, out added);
        }
        catch (Exception error)
        {
            Failures.Report(record.Topic, record.Partition, error);
            throw;
        }
    }

    private TransactionFlow Flow => _sender.Transactions
        ?? throw new InvalidOperationException("transactions need ProducerOptions.TransactionalId");

    private long DeadlineMs() => _runtime.NowMs + (long)_options.MaxBlock.TotalMilliseconds;

    private void ThrowIfInCallback(string call)
    {
        if (_accumulator.IsInCallback)
        {
            throw new InvalidOperationException(
                $"{call} would wait forever in a delivery callback, because the producer waits for that callback; "
                + $"call {call}Async, and do not wait for it there");
        }
    }

    private void ThrowIfClosed()
    {
        // A send that began before the close may still wait for its serializer, and arrives here later. So keep
        // accepting records until no such send is left.
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _closing) is not null && Unserialized.IsEmpty, this);
        if (_loop.IsFaulted)
        {
            throw new InvalidOperationException("the producer has stopped", _loop.Exception!.InnerException);
        }
    }
}
