using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Client.Network;

/// <summary>A channel over TCP that connects at the first request. During the reconnect backoff, requests fail
/// immediately instead of waiting for an unreachable broker.</summary>
/// <remarks>One lock guards the queues and the state; nothing is awaited or called back under it.</remarks>
internal sealed class BrokerSocketChannel : IAbortableChannel
{
    // The fraction of a SASL session's lifetime after which new requests wait for a new connection. The remaining time
    // lets the requests in flight complete.
    private const double RenewedAfter = 0.85;

    private readonly ClientOptions _options;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly CallQueue _calls;
    private readonly Dialer _dialer;
    private readonly ConnectBackoff _backoff;
    private readonly Timer _timer;
    private readonly ConnectionTelemetry _telemetry;
    private readonly long _maxIdleMs;
    private CancellationTokenSource _aborting = new();
    private Task _connection = Task.CompletedTask;
    private ChannelState _state;
    private ChannelConnection? _current;
    private TaskCompletionSource? _writerIdle;
    private long _renewAtMs = long.MaxValue;
    private long _idleAtMs = long.MaxValue;
    private long _armedForMs = long.MaxValue;
    private int _correlationId;
    private int _responseThreadId;
    private bool _isWriting;
    private bool _timedOut;
    private bool _hasUnconfirmed;
    private Exception? _writeError;

    public BrokerSocketChannel(BrokerAddress address, ClientOptions options)
    {
        Address = address;
        _options = options;
        _calls = new CallQueue((long)options.ApiTimeout.TotalMilliseconds);
        _dialer = SocketLink.NewDialer(address, options);
        _backoff = new ConnectBackoff(options);
        _maxIdleMs = (long)options.ConnectionsMaxIdle.TotalMilliseconds;
        _telemetry = new ConnectionTelemetry(address, options);
        _timer = new Timer(static state => ((BrokerSocketChannel)state!).OnTimer(), this, -1, -1);
    }

    public BrokerAddress Address { get; }

    /// <summary>The addresses that have responded to this client on any channel.</summary>
    public ConcurrentDictionary<BrokerAddress, bool> Responders { get; init; } = new();

    /// <summary>Called when a connection is lost that has carried requests which expect no response (<c>acks=0</c>). No
    /// request fails then, but closing the connection is a broker's only way to tell such a producer that it is not the
    /// leader.</summary>
    public Action? OnUnconfirmedLoss { get; set; }

    public int InFlight => Read(static calls => calls.Count);

    public long OverdueMs => Read(static calls => calls.OverdueMs(NowMs));

    /// <summary>True while the broker is throttling or unreachable. A hint, read without the lock.</summary>
    public bool IsDegraded => _backoff.Failures > 0 || NowMs < _calls.ThrottledUntilMs;

    private static long NowMs => Environment.TickCount64;

    private bool IsClosed => _closing.IsCancellationRequested;

    public Task<BrokerResponse> SendAsync(
        IApiMessage request, VersionRange versions, TimeSpan timeout, bool expectsResponse = true,
        bool endsInline = false)
    {
        PendingCall call = new(request, versions, (long)timeout.TotalMilliseconds, expectsResponse, endsInline);
        ChannelConnection? writeOn = null;
        lock (_gate)
        {
            long nowMs = NowMs;
            BrokerResponse? failure = _state switch
            {
                _ when IsClosed => BrokerResponse.Failed(ResponseStatus.Unreachable, "the client is closed"),
                ChannelState.Idle => _backoff.BackoffResultAt(nowMs),
                _ => null,
            };
            if (failure is not null)
            {
                return Task.FromResult(failure);
            }

            RetireIfDue(nowMs); // the timer is late in a process that was suspended
            _calls.Add(call, nowMs);
            Arm(call.DeadlineMs);
            if (_state == ChannelState.Idle)
            {
                Connect();
            }
            else if (_responseThreadId != Environment.CurrentManagedThreadId)
            {
                writeOn = StartWriting();
            }
        }

        _ = WriteAsync(writeOn); // EndAsync waits for the writer
        return call.Task;
    }

    public async ValueTask DisposeAsync()
    {
        _closing.Cancel();
        Task connection;
        lock (_gate)
        {
            connection = _connection;
        }

        await connection.NoContext();
        await _timer.DisposeAsync().NoContext();
    }

    public void Abort() => Interlocked.Exchange(ref _aborting, new()).Cancel();

    /// <summary>Closes the connection. The next request goes to the host's next address.</summary>
    public void SkipAddress()
    {
        _dialer.SkipAddress();
        Abort();
    }

    private T Read<T>(Func<CallQueue, T> read)
    {
        lock (_gate)
        {
            return read(_calls);
        }
    }

    private void Connect() => (_state, _connection) = (ChannelState.Connecting, Task.Run(RunConnectionAsync));

    /// <summary>Runs one connection from its handshake to its end.</summary>
    private async Task RunConnectionAsync()
    {
        TimeSpan timeout = _backoff.Timeout;
        bool hasResponded = false;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, _aborting.Token);
        try
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(ending.Token);
            limit.CancelAfter(timeout);
            _options.Observer?.OnConnecting(Address);
            ChannelConnection connection = await ChannelConnection.OpenAsync(
                _dialer, Address, _options, _telemetry.BeginSetup(), limit.Token).NoContext();
            using SocketLink link = connection.Link;
            using CancellationTokenRegistration abort = ending.Token.Register(link.Dispose);
            lock (_gate)
            {
                (_current, _state, _isWriting) = (connection, ChannelState.Ready, true);
                _backoff.Connected();
                _calls.RestartTimeouts(NowMs);
                _renewAtMs = connection.LifetimeMs > 0
                    ? NowMs + (long)(connection.LifetimeMs * RenewedAfter)
                    : long.MaxValue;
            }

            _telemetry.Made();
            _ = WriteAsync(connection);
            while (await link.ReceiveAsync().NoContext() is { } frame)
            {
                if (!hasResponded)
                {
                    Responders[Address] = hasResponded = true;
                }

                OnResponse(frame, link.HasFrame);
            }

            throw hasResponded || _options.UsesSasl
                ? new IOException("the broker closed the connection")
                : new EarlyCloseException(ChannelConnection.MayRequireSasl);
        }
        catch (Exception error)
        {
            string reason = error switch
            {
                _ when IsClosed => "the client is closed",
                _ when ending.IsCancellationRequested => $"{Address} does not respond, and the cluster has fenced it",
                _ when _timedOut => $"{Address} did not respond in time",
                EarlyCloseException when Responders.ContainsKey(Address) =>
                    $"{Address}: the connection was closed before the first response",
                _ => ConnectionErrors.Describe(_writeError ?? error, Address, timeout, _telemetry.SlowestStep),
            };
            await EndAsync(reason, error, hasResponded).NoContext();
        }
    }

    private void OnResponse(FrameBytes frame, bool hasNextFrame)
    {
        PendingCall? call;
        bool hasNext;
        lock (_gate)
        {
            _calls.Sent.TryPeek(out call);
        }

        if (call is null
            || ResponseFrame.Decode(frame.Memory, call.Request.Key, call.Version, call.CorrelationId) is not { } body)
        {
            frame.Dispose();
            throw new InvalidDataException(call is null
                ? "a response arrived without a request"
                : $"the response to {call.Request.Key} v{call.Version} is malformed");
        }

        _options.Observer?.OnResponse(_options, call.Request, body);
        lock (_gate)
        {
            _calls.Sent.Dequeue();
            _calls.RespondedAtMs = NowMs;
            hasNext = hasNextFrame && _calls.Sent.TryPeek(out PendingCall? next) && next.EndsInline;
            _responseThreadId = Environment.CurrentManagedThreadId;
            RestartIdleTime();
            if (body is IThrottledResponse { ThrottleTimeMs: > 0 } throttled)
            {
                _calls.Throttle(throttled.ThrottleTimeMs, NowMs);
                Arm(_calls.ThrottledUntilMs);
            }
        }

        call.End(new BrokerResponse(ResponseStatus.Ok, body, call.Version, null, frame) { HasNextResponse = hasNext });
        if (!hasNextFrame)
        {
            // The handlers of the responses may have queued new requests. Send them in one write after the last
            // buffered response, so that the broker is woken only once.
            ChannelConnection? writeOn;
            lock (_gate)
            {
                (_responseThreadId, writeOn) = (0, StartWriting());
            }

            _ = WriteAsync(writeOn);
        }
    }

    /// <summary>Makes the caller the only writer, if there is something to write. Under the lock.</summary>
    private ChannelConnection? StartWriting()
    {
        bool starts = _state == ChannelState.Ready && !_isWriting && _calls.Unsent.Count > 0;
        _isWriting |= starts;
        return starts ? _current : null;
    }

    private void StopWriting()
    {
        _writerIdle?.SetResult();
        (_isWriting, _writerIdle) = (false, null);
    }

    // Runs on the caller's thread until the socket buffer is full.
    private async Task WriteAsync(ChannelConnection? connection)
    {
        List<PendingCall>? oneWay = null;
        try
        {
            while (connection is not null && EncodeUnsent(connection, out oneWay))
            {
                await connection.Link.FlushAsync().NoContext();
                oneWay?.ForEach(call => call.End(new(ResponseStatus.Ok, null, call.Version, null, null)));
            }
        }
        catch (Exception error)
        {
            _writeError = error is ObjectDisposedException ? null : error;
            connection!.Link.Dispose(); // the reader notices and ends the connection
            oneWay?.ForEach(call => call.Fail(ResponseStatus.Disconnected, $"{Address}: {error.Message}"));
            lock (_gate)
            {
                StopWriting();
            }
        }
    }

    /// <summary>Encodes the requests that may leave now. Returns false, and stops writing, if there are none.</summary>
    private bool EncodeUnsent(ChannelConnection connection, out List<PendingCall>? oneWay)
    {
        List<(PendingCall Call, string Reason)>? unsupported = null;
        bool hasEncoded;
        oneWay = null;
        lock (_gate)
        {
            long nowMs = NowMs;
            bool maySend = _state == ChannelState.Ready && nowMs < _renewAtMs && nowMs >= _calls.ThrottledUntilMs;
            while (maySend && _calls.Unsent.TryPeek(out PendingCall? call))
            {
                call.CorrelationId = _correlationId++;
                string? reason = connection.TryEncode(call, _options.ClientId);
                _calls.Unsent.Dequeue(); // only now, so that after an exception it fails with the connection
                if (reason is not null)
                {
                    (unsupported ??= []).Add((call, $"{Address}: {reason}"));
                }
                else if (call.ExpectsResponse)
                {
                    _calls.Sent.Enqueue(call);
                }
                else
                {
                    (oneWay ??= []).Add(call);
                    _hasUnconfirmed = true;
                }
            }

            hasEncoded = !connection.Link.Requests.IsEmpty;
            if (!hasEncoded)
            {
                StopWriting(); // under the same lock, so that the next request starts a writer
                RestartIdleTime();
                RetireIfDue(nowMs);
            }
        }

        unsupported?.ForEach(one => one.Call.Fail(ResponseStatus.UnsupportedVersion, one.Reason));
        return hasEncoded;
    }

    private void RestartIdleTime() => Arm(_idleAtMs = _maxIdleMs > 0 ? NowMs + _maxIdleMs : long.MaxValue);

    /// <summary>Closes a connection without requests in flight that is idle, or whose SASL session is about to end
    /// (KIP-368). Unsent requests move to the next connection. Under the lock.</summary>
    private void RetireIfDue(long nowMs)
    {
        if (_state == ChannelState.Ready && !_isWriting && _calls.Sent.Count == 0
            && nowMs >= (_calls.Unsent.Count > 0 ? _renewAtMs : _idleAtMs))
        {
            _state = ChannelState.Retiring;
            _current!.Link.Dispose();
        }
    }

    private async Task EndAsync(string reason, Exception error, bool hasResponded)
    {
        Task writing = Task.CompletedTask;
        ChannelState before;
        lock (_gate)
        {
            (before, _state, _responseThreadId) = (_state, ChannelState.Ending, 0);
            if (_isWriting)
            {
                writing = (_writerIdle = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }
        }

        await writing.NoContext(); // from now on nothing refers to the requests' memory
        List<PendingCall> sent = [], unsent = [];
        bool timedOut, hadUnconfirmed;
        BrokerResponse failure = BrokerResponse.Failed(ResponseStatus.Unreachable, reason);
        lock (_gate)
        {
            (_current, _state, timedOut, _timedOut) = (null, ChannelState.Idle, _timedOut, false);
            (hadUnconfirmed, _hasUnconfirmed, _writeError) = (_hasUnconfirmed, false, null);
            if (before == ChannelState.Connecting)
            {
                _dialer.SkipAddress();
                failure = _backoff.Failed(reason, error, NowMs);
            }

            if (before == ChannelState.Retiring && _calls.Count > 0 && !IsClosed)
            {
                Connect();
            }
            else
            {
                (sent, unsent) = ([.. _calls.Sent], [.. _calls.Unsent]);
                _calls.Sent.Clear();
                _calls.Unsent.Clear();
            }
        }

        if (before == ChannelState.Connecting)
        {
            _options.Observer?.OnConnectFailed(Address, IsClosed ? null : reason);
        }

        if (!IsClosed)
        {
            _telemetry.Ended(before, _backoff.Failures, sent, timedOut, reason, error);
        }

        foreach (PendingCall call in sent)
        {
            call.End(timedOut && call.DeadlineMs <= NowMs
                ? BrokerResponse.Failed(ResponseStatus.TimedOut, $"{Address} did not respond in time")
                : new(ResponseStatus.Disconnected, null, -1, reason, null)
                {
                    IsConnectError = !hasResponded && !timedOut,
                });
        }

        unsent.ForEach(call => call.End(failure));
        if (hadUnconfirmed && before == ChannelState.Ready && !IsClosed)
        {
            OnUnconfirmedLoss?.Invoke();
        }
    }

    private void Arm(long dueMs)
    {
        if (dueMs < _armedForMs && !IsClosed)
        {
            _armedForMs = dueMs;
            _timer.Change(Math.Clamp(dueMs - NowMs, 0, int.MaxValue) + 1, Timeout.Infinite);
        }
    }

    private void OnTimer()
    {
        List<PendingCall> expired;
        ChannelConnection? writeOn;
        long throttleMs;
        lock (_gate)
        {
            long nowMs = NowMs;
            if (_calls.Sent.Any(call => call.DeadlineMs <= nowMs))
            {
                _timedOut = true;
                _current?.Link.Dispose(); // responses come in order, so none can follow the late one
            }

            (expired, throttleMs) = (_calls.TakeExpired(nowMs), _calls.ThrottledUntilMs - nowMs);
            RetireIfDue(nowMs);
            _armedForMs = long.MaxValue;
            Arm(Math.Min(_calls.NextDueMs(nowMs), _idleAtMs > nowMs ? _idleAtMs : long.MaxValue));
            writeOn = StartWriting();
        }

        _ = WriteAsync(writeOn);
        expired.ForEach(call => call.Fail(ResponseStatus.TimedOut, throttleMs > 0
            ? $"{Address} throttles this client for another {throttleMs} ms because it exceeded a quota"
            : $"no connection to {Address} was ready in time; the slowest step was {_telemetry.SlowestStep}"));
    }
}
