using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Network;

/// <summary>A channel to one node. It connects and reconnects on demand. Requests wait until the new connection has
/// negotiated versions.</summary>
internal sealed class PeerSocketChannel : IRpcChannel
{
    private readonly string _purpose;
    private readonly string _clientId;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Strand _strand = new();
    private readonly Queue<OutgoingCall> _unsent = new();
    private readonly Queue<OutgoingCall> _sent = new();
    private readonly Dialer _dialer;
    private readonly ITimer _timer;
    private ChannelSession? _session;
    private long _timerDueMs = long.MaxValue;
    private int _lastCorrelationId;
    private volatile bool _awaitsRecords;
    private bool _isDisposed;

    public PeerSocketChannel(PeerEndpoint target, string purpose, string clientId, TimeProvider time, ILogger logger)
    {
        Target = target;
        _dialer = new Dialer(target.Host, target.Port);
        _purpose = purpose;
        _clientId = clientId;
        _time = time;
        _logger = logger;
        _timer = time.CreateTimer(
            static channel => ((PeerSocketChannel)channel!).OnTimer(), this, Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public PeerEndpoint Target { get; }

    public IPeerSecurity? Security { get; init; }

    public SocketWatch? Watch { get; init; }

    /// <summary>True if the last request was a fetch. Thread-safe.</summary>
    public bool AwaitsRecords => _awaitsRecords;

    /// <inheritdoc/>
    public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
    {
        short version = Math.Min(maxVersion, request.HighestVersion);
        int correlationId = Interlocked.Increment(ref _lastCorrelationId);
        OutgoingCall call = new(
            request.Key, correlationId, _time.MonotonicMs() + (long)timeout.TotalMilliseconds, completion)
        {
            Version = version,
            Frame = RequestFrame.Encode(request, version, correlationId, _clientId),
        };
        _strand.Post(static (channel, call) => ((PeerSocketChannel)channel!).OnSend((OutgoingCall)call!), this, call);
    }

    /// <inheritdoc/>
    public void Disconnect() => _strand.Post(() => Break(_session, RpcStatus.Disconnected));

    public void Dispose() => _strand.Post(() =>
    {
        _isDisposed = true;
        Break(_session, RpcStatus.Disconnected);
        _timer.Dispose();
    });

    /// <summary>Resumes sending after the handshake of a new session, or after a write that had to wait.</summary>
    internal void OnWritable(ChannelSession session, bool isNew) => _strand.Post(() =>
    {
        if (ReferenceEquals(session, _session))
        {
            if (isNew)
            {
                BrokerLogMessages.Connected(_logger, _purpose, Target.Host, Target.Port);
            }

            session.IsWritable = true;
            Transmit(isNew);
        }
    });

    internal void OnBroken(ChannelSession session, RpcStatus status, string reason) => _strand.Post(() =>
    {
        if (ReferenceEquals(session, _session))
        {
            BrokerLogMessages.ChannelFailed(_logger, _purpose, Target.Host, Target.Port, status, reason);
        }

        Break(session, status);
    });

    internal void OnFrame(ChannelSession session, ReadOnlyMemory<byte> frame, IDisposable owner) => _strand.Post(() =>
    {
        if (!ReferenceEquals(session, _session))
        {
            owner.Dispose();
            return;
        }

        if (!_sent.TryDequeue(out OutgoingCall? call)
            || ResponseFrame.Decode(frame, call.Key, call.Version, call.CorrelationId) is not { } body)
        {
            owner.Dispose();
            call?.Fail(RpcStatus.Disconnected);
            Break(session, RpcStatus.Disconnected);
            return;
        }

        call.Complete(new RpcResult(RpcStatus.Ok, body, call.Version, owner));
        if (_unsent.Count > 0)
        {
            Transmit();
        }
    });

    private void OnSend(OutgoingCall call)
    {
        if (_isDisposed)
        {
            call.Fail(RpcStatus.Disconnected);
            return;
        }

        _awaitsRecords = call.Key == ApiKey.Fetch;
        _unsent.Enqueue(call);
        ArmTimer(call.DeadlineMs);
        Transmit();
    }

    // Before a SASL session ends (KIP-368), its requests complete and a new connection takes over.
    private void Transmit(bool isNewSession = false)
    {
        bool isExpiring = !isNewSession && _session is { IsWritable: true, IsExpiring: true };
        if (_session is null || (isExpiring && _sent.Count == 0))
        {
            _session?.Dispose();
            _session = new ChannelSession(this, _dialer, _clientId, _time);
            _ = _session.RunAsync();
        }
        else if (_session.IsWritable && !isExpiring)
        {
            TransmitUnsent();
        }
    }

    private void TransmitUnsent()
    {
        while (_unsent.TryDequeue(out OutgoingCall? call))
        {
            if (!_session!.TryAdd(call))
            {
                call.Fail(RpcStatus.UnsupportedVersion);
                continue;
            }

            _sent.Enqueue(call);
        }

        _ = _session!.FlushAsync();
    }

    private void Break(ChannelSession? session, RpcStatus status)
    {
        session?.Dispose();
        if (session is null || !ReferenceEquals(session, _session))
        {
            return;
        }

        _session = null;
        FailAll(_sent, status);
        FailAll(_unsent, status);
    }

    private static void FailAll(Queue<OutgoingCall> calls, RpcStatus status)
    {
        while (calls.TryDequeue(out OutgoingCall? call))
        {
            call.Fail(status);
        }
    }

    private void ArmTimer(long dueMs)
    {
        if (dueMs < _timerDueMs)
        {
            _timerDueMs = dueMs;
            _timer.Change(
                TimeSpan.FromMilliseconds(Math.Max(1, dueMs - _time.MonotonicMs())), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer() => _strand.Post(() =>
    {
        _timerDueMs = long.MaxValue;
        if (_isDisposed)
        {
            return;
        }

        long nowMs = _time.MonotonicMs();
        long nextMs = long.MaxValue;
        bool anyLate = false;
        foreach (OutgoingCall call in _sent.Concat(_unsent))
        {
            if (call.DeadlineMs <= nowMs)
            {
                anyLate = true;
                call.Fail(RpcStatus.TimedOut);
            }
            else
            {
                nextMs = Math.Min(nextMs, call.DeadlineMs);
            }
        }

        if (anyLate)
        {
            // Responses arrive in order, so the late one blocks all that follow.
            Break(_session, RpcStatus.Disconnected);
        }
        else if (nextMs != long.MaxValue)
        {
            ArmTimer(nextMs);
        }
    });
}
