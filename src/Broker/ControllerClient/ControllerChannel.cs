using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Responses;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.ControllerClient;

/// <summary>Sends requests to the active controller. Retries after a connection failure or NOT_CONTROLLER until the
/// request's deadline.</summary>
public sealed class ControllerChannel : IDisposable
{
    private const int BackoffStepMs = 2;
    private const int MaxBackoffMs = 20;
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(30);

    private readonly Func<PeerEndpoint?> _activeController;
    private readonly ITransport _transport;
    private readonly TimeProvider _time;
    private readonly string _purpose;
    private readonly Strand _strand;
    private readonly List<Call> _waiting = [];
    private readonly ITimer _timer;
    private IRpcChannel? _channel;
    private int _backoffMs = MaxBackoffMs;
    private bool _timerIsSet;
    private bool _isDisposed;

    /// <param name="activeController">Returns the endpoint of the active controller, or null if it is unknown.</param>
    /// <param name="purpose">The name of the connection. Each purpose has its own connection.</param>
    public ControllerChannel(
        Func<PeerEndpoint?> activeController, ITransport transport, TimeProvider time, string purpose,
        Action<Exception>? faulted = null)
    {
        _activeController = activeController;
        _transport = transport;
        _time = time;
        _purpose = purpose;
        _strand = new Strand { OnFatalError = faulted };
        _timer = time.CreateTimer(
            static channel => ((ControllerChannel)channel!).OnTimer(), this, Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Sends a request as soon as a controller is known. <paramref name="completion"/> is called exactly once, on any
    /// thread, with the status of the last attempt, and owns the response. The request must not change until then.
    /// </summary>
    public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
    {
        Call call = new(request, maxVersion, _time.MonotonicMs() + (long)timeout.TotalMilliseconds, completion);
        _strand.Post(() => Attempt(call));
    }

    /// <summary>Awaitable form of <see cref="Send"/>. The caller disposes the response.</summary>
    public Task<RpcResult> SendAsync(IApiMessage request, short maxVersion, TimeSpan timeout)
    {
        TaskCompletionSource<RpcResult> done = new();
        Send(request, maxVersion, timeout, done.SetResult);
        return done.Task;
    }

    /// <summary>Retries the waiting requests now, because the active controller may have changed.</summary>
    public void ControllerChanged() => _strand.Post(() =>
    {
        // The previous controller may never respond. Closing its connection retries the requests in flight.
        if (_activeController() is { } active && _channel is not null && _channel.Target != active)
        {
            _channel.Dispose();
            _channel = null;
        }

        // Start again with the shortest backoff. A new controller rejects requests until its first record is committed,
        // but that takes only a few milliseconds.
        (_backoffMs, _timerIsSet) = (0, false);
        RetryWaiting();
    });

    public void Dispose() => _strand.Post(() =>
    {
        _isDisposed = true;
        _timer.Dispose();
        _channel?.Dispose();
        _channel = null;
        foreach (Call call in _waiting)
        {
            call.Completion(new RpcResult(RpcStatus.Disconnected, null, 0, null));
        }

        _waiting.Clear();
    });

    private void Attempt(Call call)
    {
        long leftMs = call.DeadlineMs - _time.MonotonicMs();
        if (_isDisposed || leftMs <= 0)
        {
            call.Completion(new RpcResult(_isDisposed ? RpcStatus.Disconnected : call.LastStatus, null, 0, null));
            return;
        }

        if (_activeController() is not { } target)
        {
            Wait(call);
            return;
        }

        if (_channel is null || _channel.Target != target)
        {
            _channel?.Dispose();
            _channel = _transport.Open(target, _purpose);
        }

        TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Min(leftMs, AttemptTimeout.TotalMilliseconds));
        _channel.Send(
            call.Request, call.MaxVersion, timeout, response => _strand.Post(() => OnResponse(call, response)));
    }

    private void OnResponse(Call call, RpcResult response)
    {
        call.LastStatus = response.Status;
        bool isFinal = response.Status switch
        {
            RpcStatus.Ok => ResponseResults.Of(response.Response)
                is not [{ Place.IsItem: false, Error: ErrorCode.NotController }, ..],
            RpcStatus.UnsupportedVersion => true,
            _ => false,
        };
        if (isFinal || _isDisposed)
        {
            call.Completion(response);
            return;
        }

        response.Dispose();
        Wait(call);
    }

    private void Wait(Call call)
    {
        _waiting.Add(call);
        if (!_timerIsSet)
        {
            _timerIsSet = true;
            _backoffMs = Math.Min(_backoffMs + BackoffStepMs, MaxBackoffMs);
            _timer.Change(TimeSpan.FromMilliseconds(_backoffMs), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer() => _strand.Post(() =>
    {
        _timerIsSet = false;
        RetryWaiting();
    });

    private void RetryWaiting()
    {
        Call[] calls = [.. _waiting];
        _waiting.Clear();
        foreach (Call call in calls)
        {
            Attempt(call);
        }
    }

    private sealed class Call(IApiMessage request, short maxVersion, long deadlineMs, Action<RpcResult> completion)
    {
        public IApiMessage Request => request;

        public short MaxVersion => maxVersion;

        public long DeadlineMs => deadlineMs;

        public Action<RpcResult> Completion => completion;

        public RpcStatus LastStatus { get; set; } = RpcStatus.TimedOut;
    }
}
