using System.Collections.Concurrent;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>Starts the requests of one connection and sends their responses, both in arrival order. A request waits
/// for all earlier ones, unless they <see cref="HandlerEntry.MayOverlap"/>.</summary>
/// <remarks>
/// <para>Kafka's protocol lets a client send many requests without waiting, and promises the responses in the same
/// order. Say a producer sends three Produce requests and then a Metadata request. The three start at once, and share a
/// write and a round of replication. If the second completes first, its response waits for that of the first. The
/// Metadata request starts only when all three are complete.</para>
/// <para>A frame is decoded only when it can start, and nothing starts while the sink is congested or the client is
/// throttled. When <see cref="LanePolicy"/> finds a request too expensive for the current thread, the
/// <see cref="NodeScheduler"/> continues the pipeline on another one.</para>
/// <para>The pipeline is thread-safe, because its state belongs to a strand. It knows no sockets, so the simulator uses
/// it too. See "Requests" in docs/internals/broker.md.</para>
/// </remarks>
public sealed class RequestPipeline
{
    private readonly RequestProcessor _processor;
    private readonly IResponseSink _sink;
    private readonly Strand _strand;
    private readonly ConcurrentQueue<ReceivedFrame> _incoming = new();
    private readonly Queue<PendingRequest> _inFlight = new();
    private readonly ReceiveBatch _batch = new();
    private readonly PipelineThrottle _throttle;
    private FairQueue.Member? _member;
    private ReceivedFrame _next;
    private DecodedRequest? _decodedNext;
    private bool _hasNext;
    private volatile PendingRequest? _oldest;
    private Lane? _scheduledLane;
    private Turn _turn;
    private bool _hasInputEnded;
    private int _running;
    private bool _onlyOverlappingRun;
    private int _postedCompletions;
    private bool _needsFlush;
    private bool _isClosed;
    private int _backlog;
    private long _backlogBytes;

    public RequestPipeline(RequestProcessor processor, ConnectionContext connection, IResponseSink sink)
    {
        _processor = processor;
        _sink = sink;
        Connection = connection;
        Watcher = processor.NewWatcher?.Invoke();
        _strand = new Strand { OnFatalError = processor.OnFatalError };
        _throttle = new PipelineThrottle(processor.Clock, () => _strand.Post(OnThrottleDue));
        connection.Post = Post;
        processor.Pipelines.Add(this);
    }

    public ConnectionContext Connection { get; }

    /// <summary>Null where there is only one thread, as in the simulator.</summary>
    internal NodeScheduler? Scheduler { get; init; }

    internal IRequestWatcher? Watcher { get; }

    internal TimeProvider Clock => _processor.Clock;

    internal RequestInterceptor Intercept => _processor.Intercept;

    /// <summary>The number of received requests whose responses have not reached the sink. Thread-safe.</summary>
    public int Backlog => Volatile.Read(ref _backlog);

    /// <summary>The total frame size of the backlog. Thread-safe.</summary>
    public long BacklogBytes => Volatile.Read(ref _backlogBytes);

    /// <summary>True while the client is throttled: no request starts and reads must pause. Thread-safe.</summary>
    public bool IsThrottled => _throttle.IsThrottled;

    /// <summary>The first request that has started and is not answered. Thread-safe.</summary>
    internal PendingRequest? Oldest => _oldest;

    /// <inheritdoc cref="Strand.RunningCallback"/>
    internal int? RunningCallback => _strand.RunningCallback;

    /// <summary>Queues one frame, given without its length prefix.</summary>
    /// <param name="frame">Valid until <paramref name="owner"/> is disposed.</param>
    /// <param name="owner">Disposed when the request's bytes are no longer needed.</param>
    /// <param name="moreFollow">True when another frame follows immediately. The requests start together with the last
    /// frame.</param>
    public void Receive(ReadOnlyMemory<byte> frame, IDisposable? owner = null, bool moreFollow = false)
    {
        Interlocked.Increment(ref _backlog);
        Interlocked.Add(ref _backlogBytes, frame.Length);
        _incoming.Enqueue(new ReceivedFrame(frame, owner, Clock.GetTimestamp()));
        if (!moreFollow)
        {
            Resume();
        }
    }

    /// <summary>Starts queued requests. The sink calls this when its congestion ends.</summary>
    public void Resume() => _strand.Post(static (pipeline, _) => ((RequestPipeline)pipeline!).Pump(), this, null);

    /// <summary>Discards pending responses and releases their buffers after the connection has closed.</summary>
    public void Close() => _strand.Post(static (pipeline, _) => ((RequestPipeline)pipeline!).OnClosed(), this, null);

    /// <summary>Closes the connection once every request that can start without waiting has started. A producer with
    /// acks=0 closes its socket right after its last request.</summary>
    internal void EndInput() => _strand.Post(() =>
    {
        _hasInputEnded = true;
        Pump();
    });

    /// <summary>Closes the connection without its strand, which may be blocked. Any thread.</summary>
    internal void Abort() => _sink.CloseConnection();

    internal void Post(Action callback) => _strand.Post(callback);

    internal void Completed(PendingRequest request)
    {
        Interlocked.Increment(ref _postedCompletions);

        // A post to an idle strand would encode and send the response on this thread, which may be running a
        // coordinator's shard, for example. So another thread makes the post, if this one should not do that work. The
        // strand is not claimed until that thread runs, because RunTurn would otherwise spin while the work waits in
        // the pool's queue.
        if (_processor.Spread is { } spread && !_strand.IsBusy && !Strand.TryCompleteInline())
        {
            spread(request.PostCompletion);
        }
        else
        {
            PostCompletion(request);
        }
    }

    internal void PostCompletion(PendingRequest request) => _strand.Post(
        static (pipeline, request) => ((RequestPipeline)pipeline!).OnCompleted((PendingRequest)request!),
        this, request);

    private void Pump() => Pump(NodeScheduler.CurrentLane);

    private void Pump(Lane current)
    {
        _turn = _turn with { Lane = current };
        SendCompleted();
        _batch.Open();
        Lane? needed = _scheduledLane is null ? StartRequests() : null;
        _batch.Complete();
        if (!_inFlight.TryPeek(out PendingRequest? next) || next.IsDone || next.Context.Work?.IsCompleting != true)
        {
            Flush();
        }

        for (; _isClosed && HasNext(); ForgetNext())
        {
            _next.Owner?.Dispose();
        }

        if (needed is { } lane)
        {
            _scheduledLane = lane;
            Scheduler!.Schedule(lane, _member ??= new FairQueue.Member(RunTurn));
        }
        else if (_hasInputEnded && _scheduledLane is null)
        {
            CloseConnection();
        }
    }

    private void RunTurn()
    {
        // Take the strand on this thread, which belongs to the chosen lane. A post could instead be run by the thread
        // that has just scheduled the turn. The spin is short, because that thread is about to leave the strand: no
        // request starts while a turn is scheduled.
        SpinWait wait = default;
        while (!_strand.TryRun(static (pipeline, _) => ((RequestPipeline)pipeline!).OnTurn(), this, null))
        {
            wait.SpinOnce();
        }
    }

    private void OnTurn()
    {
        Lane lane = _scheduledLane!.Value;
        (_scheduledLane, _turn) = (null, _turn with { Cost = 0 });
        Pump(lane);
    }

    // Takes the next frame out of the queue, and keeps it in a field. ConcurrentQueue.TryPeek would stop the queue from
    // clearing its slots, which would keep every frame in them alive.
    private bool HasNext() => _hasNext = _hasNext || _incoming.TryDequeue(out _next);

    private void ForgetNext() => (_hasNext, _next, _decodedNext) = (false, default, null);

    /// <summary>Returns the lane in which the next request has to start; null when none can start now.</summary>
    private Lane? StartRequests()
    {
        while (HasNext())
        {
            var key = (ApiKey)RequestProcessor.KeyOf(_next.Bytes);
            if (_isClosed || _sink.IsCongested || IsThrottled || !MayStart(key))
            {
                if (_oldest is { IsDone: false, Context.GiveWay: { } giveWay } parked && parked.Entry.Key != key)
                {
                    parked.Context.GiveWay = null;
                    giveWay();
                }

                return null;
            }

            try
            {
                if (Start(_next) is { } needed)
                {
                    return needed;
                }
            }
            catch (OutOfMemoryException error)
            {
                CloseConnection();
                _processor.LogOutOfMemory(Connection, $"{key} failed: {error.Message}");
            }
        }

        _turn = _turn with { Cost = 0 };
        return null;
    }

    // A Produce overlaps only with other Produce requests. A client that sends a write and then a commit of offsets
    // relies on their order.
    private bool MayStart(ApiKey key) =>
        _running == 0 || (_onlyOverlappingRun && _processor.Table.Find((short)key) is { MayOverlap: true }
            && (key == ApiKey.Produce) == (_oldest?.Entry.Key == ApiKey.Produce));

    /// <summary>Returns a function that says how many topics and partitions a request may name before it must go to the
    /// paced lane, or null without a scheduler. It is a function because only a large request needs the
    /// number.</summary>
    private Func<int>? CountUnpacedElements(ReadOnlySpan<byte> frame) =>
        Scheduler is not null && BrokerCalls.Include(frame) ? CountElementsOfBrokerCall : Scheduler?.CountElements;

    private int CountElementsOfBrokerCall() =>
        _processor.MayActAsBroker(Connection) ? int.MaxValue : Scheduler!.CountElements();

    /// <summary>Starts a request, or returns the lane that it needs. It is decoded again there, so that a waiting
    /// request holds only its frame. A wide fetch is the exception: a consumer sends one for each record, and its
    /// objects are hardly larger than its frame.</summary>
    private Lane? Start(ReceivedFrame frame)
    {
        Func<int>? unpaced = CountUnpacedElements(frame.Bytes.Span);
        long limit = unpaced is null ? long.MaxValue : LanePolicy.MaxElementBytes(_turn, unpaced);
        DecodedRequest decoded = _decodedNext ?? _processor.Decode(Connection, frame.Bytes, limit);
        if (decoded.Entry is null)
        {
            CloseConnection();
            return null;
        }

        (Lane? lane, long cost) = unpaced is null
            ? default
            : LanePolicy.For(decoded.Body, decoded.Bytes, decoded.ElementBytes, _turn, unpaced);
        if (lane is not null)
        {
            _decodedNext = lane == Lane.Shared && decoded.Body?.Key == ApiKey.Fetch ? decoded : null;
            return lane;
        }

        RequestContext context = new(
            Connection, decoded.Header, decoded.Version, Clock.MonotonicMs(frame.ReceivedAt), _batch);
        context.Charge(decoded.Bytes);
        if (Connection.Memory is { IsClosed: true })
        {
            CloseConnection();
            return null;
        }

        PendingRequest request = new(this, context, decoded.Body!, decoded.Entry)
        {
            FrameBytes = frame.Bytes.Length,
            ReceivedAt = frame.ReceivedAt,
        };
        _inFlight.Enqueue(request);
        _oldest ??= request;
        context.Hold(frame.Owner);
        ForgetNext();
        _turn = _turn with { Cost = _turn.Cost + cost };
        _onlyOverlappingRun = decoded.Entry.MayOverlap;
        _running++;
        Scheduler?.OnRequest(_turn.Lane);
        bool isDone = request.Start();
        _onlyOverlappingRun &= !context.RunsAlone;
        if (isDone)
        {
            Finish(request);
            SendCompleted();
        }

        return null;
    }

    private void Flush()
    {
        if (_needsFlush)
        {
            _needsFlush = false;
            _sink.Flush();
        }
    }

    private void CloseConnection()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            Flush();
            _sink.CloseConnection();
        }
    }

    private void OnCompleted(PendingRequest request)
    {
        // Only the last of the queued completions sends, so that their responses share one send.
        bool isLast = Interlocked.Decrement(ref _postedCompletions) == 0;
        Finish(request);
        if (isLast)
        {
            Pump();
        }
    }

    private void Finish(PendingRequest request)
    {
        _running--;
        RequestContext context = request.Context;
        if (!_processor.TryEncodeResponse(request, out OutgoingResponse? response) || context.ClosesConnection)
        {
            CloseConnection();
        }

        _turn = LanePolicy.AfterResponse(_turn, request.Entry.Key, response?.Frame.Length ?? 0);
        _throttle.Extend(request.ThrottleMs);
        context.ReleaseRequest();
        if (response is null)
        {
            context.ReturnBuffers();
        }

        if (_isClosed)
        {
            response?.Dispose();
            response = null;
        }

        request.Finish(response);
    }

    private void SendCompleted()
    {
        while (!_isClosed && _inFlight.TryPeek(out PendingRequest? first) && first.IsDone)
        {
            _inFlight.Dequeue();
            _oldest = _inFlight.TryPeek(out PendingRequest? second) ? second : null;
            Interlocked.Add(ref _backlogBytes, -first.FrameBytes);
            first.Context.ReleaseCharge();
            _needsFlush = true; // also without a response: the sink may be waiting for the backlog to shrink
            if (first.Response is { } response)
            {
                _sink.Send(response);
            }

            // Decrement only after Send. A re-authentication waits until both the backlog and the unsent bytes are
            // zero, and must not see both at zero while this response is on its way to the sink.
            Interlocked.Decrement(ref _backlog);
            first.Sent();
        }
    }

    private void OnThrottleDue()
    {
        if (_throttle.TryEnd())
        {
            _sink.Flush(); // also resumes reading
            Pump();
        }
    }

    private void OnClosed()
    {
        _isClosed = true;
        _processor.Pipelines.Remove(this);
        _throttle.Dispose();
        while (_inFlight.TryDequeue(out PendingRequest? request))
        {
            if (request.IsDone)
            {
                request.Response?.Dispose();
            }
            else
            {
                request.Context.OnAbandoned?.Invoke();
            }
        }

        Pump();
        Watcher?.OnClosed();
        Connection.OnClosed();
        _processor.ConnectionClosed?.Invoke(Connection);
    }

    private readonly record struct ReceivedFrame(ReadOnlyMemory<byte> Bytes, IDisposable? Owner, long ReceivedAt);
}
