using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>A channel to one node. It connects and reconnects on demand. Requests wait until the new connection has
/// negotiated versions.</summary>
/// <remarks>
/// <para>Responses arrive in the order of the requests. So when a request that was sent times out, the channel closes
/// the connection, and the requests behind it fail too.</para>
/// <para>The setup of a connection has a limit of its own (<see cref="ChannelSetup"/>). Say a DNS lookup takes 5 s, and
/// each request has a timeout of 2 s. If a request's deadline ended the setup, the two nodes would never connect. So
/// the request fails, and the setup continues for the next one. See "Connections to other nodes" in
/// docs/internals/broker.md.</para>
/// </remarks>
internal sealed class PeerSocketChannel : IRpcChannel
{
    private readonly string _purpose;
    private readonly string _clientId;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Strand _strand = new();
    private readonly Queue<OutgoingCall> _unsent = new();
    private readonly Queue<OutgoingCall> _sent = new();
    private readonly HashSet<ApiKey> _refused = [];
    private readonly ITimer _timer;
    private IChannelSession? _session;
    private long _timerDueMs = long.MaxValue;
    private int _lastCorrelationId;
    private volatile bool _awaitsRecords;
    private bool _isDisposed;

    public PeerSocketChannel(PeerEndpoint target, string purpose, string clientId, TimeProvider time, ILogger logger)
    {
        Target = target;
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

    public required ChannelSetup Setup { private get; init; }

    public required Func<PeerSocketChannel, SetupProgress, IChannelSession> NewSession { private get; init; }

    public required Action<Action> Defer { private get; init; }

    /// <summary>True if the last request was a fetch. Thread-safe.</summary>
    public bool AwaitsRecords => _awaitsRecords;

    /// <inheritdoc/>
    public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
    {
        short version = Math.Min(maxVersion, request.HighestVersion);
        int correlationId = Interlocked.Increment(ref _lastCorrelationId);
        OutgoingCall call = new(request.Key, correlationId, (long)timeout.TotalMilliseconds, completion);
        if (!call.TryEncode(request, version, _clientId))
        {
            _strand.Post(() => Refuse(call));
            return;
        }

        call.StartTimeout(_time.MonotonicMs());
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
    internal void OnWritable(IChannelSession session, bool isNew) => _strand.Post(() =>
    {
        if (ReferenceEquals(session, _session))
        {
            if (isNew)
            {
                BrokerLogMessages.Connected(_logger, _purpose, Target.Host, Target.Port);
                Setup.Succeeded();
                foreach (OutgoingCall call in _unsent)
                {
                    // Each waiting call gets its whole timeout again. With only the rest of its time, it could expire
                    // at once, and so close the connection that took so long to set up.
                    call.StartTimeout(_time.MonotonicMs());
                }
            }

            session.IsWritable = true;
            Transmit(isNew);
        }
    });

    internal void OnBroken(IChannelSession session, RpcStatus status, string reason) => _strand.Post(() =>
    {
        if (ReferenceEquals(session, _session))
        {
            BrokerLogMessages.ChannelFailed(_logger, _purpose, Target.Host, Target.Port, status, reason);
            Setup.Failed(reason, isSecured: Security is not null);
        }

        Break(session, status);
    });

    internal void OnFrame(IChannelSession session, ReadOnlyMemory<byte> frame, IDisposable owner) => _strand.Post(() =>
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
            call?.Fail(RpcStatus.Disconnected, Defer);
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
            call.Fail(RpcStatus.Disconnected, Defer);
            return;
        }

        _awaitsRecords = call.Key == ApiKey.Fetch;
        _unsent.Enqueue(call);
        ArmTimer(call.DeadlineMs);
        Transmit();
    }

    // Sends the waiting requests, and first opens a connection if there is none. When a SASL session is about to expire
    // (KIP-368), the channel sends no more requests on it. It waits for those in flight, and then opens a new
    // connection.
    private void Transmit(bool isNewSession = false)
    {
        bool isExpiring = !isNewSession && _session is { IsWritable: true, IsExpiring: true };
        if (_session is null || (isExpiring && _sent.Count == 0))
        {
            _session?.Dispose();
            _session = NewSession(this, Setup.Begin());
            WatchSetup();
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
                Refuse(call);
                continue;
            }

            _sent.Enqueue(call);
        }

        _ = _session!.FlushAsync();
    }

    private void Refuse(OutgoingCall call)
    {
        if (_refused.Add(call.Key))
        {
            string reason = call.Error ?? "There is no common version.";
            BrokerLogMessages.RequestUnsupported(_logger, _purpose, Target.Host, Target.Port, call.Key, reason);
        }

        call.Fail(RpcStatus.UnsupportedVersion, Defer);
    }

    private void Break(IChannelSession? session, RpcStatus status)
    {
        session?.Dispose();
        if (session is null || !ReferenceEquals(session, _session))
        {
            return;
        }

        _session = null;
        Setup.Cancel();
        FailAll(_sent, status);
        FailAll(_unsent, status);
    }

    private void FailAll(Queue<OutgoingCall> calls, RpcStatus status)
    {
        while (calls.TryDequeue(out OutgoingCall? call))
        {
            call.Fail(status, Defer);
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
        ExpireUnsent(nowMs);
        if (_sent.Any(call => call.DeadlineMs <= nowMs))
        {
            while (_sent.TryDequeue(out OutgoingCall? call))
            {
                call.Fail(call.DeadlineMs <= nowMs ? RpcStatus.TimedOut : RpcStatus.Disconnected, Defer);
            }

            // Responses arrive in order, so the late one blocks all that follow.
            Break(_session, RpcStatus.Disconnected);
        }
        else if (!Setup.HasTimeLeft())
        {
            Break(_session, RpcStatus.Disconnected);
        }

        WatchSetup();
        foreach (OutgoingCall call in _sent.Concat(_unsent))
        {
            ArmTimer(call.DeadlineMs);
        }
    });

    /// <summary>Fails the calls whose deadline has passed while they waited for the connection. The setup of the
    /// connection continues for later calls.</summary>
    private void ExpireUnsent(long nowMs)
    {
        for (int left = _unsent.Count; left > 0; left--)
        {
            OutgoingCall call = _unsent.Dequeue();
            if (call.DeadlineMs <= nowMs)
            {
                call.Fail(RpcStatus.TimedOut, Defer);
            }
            else
            {
                _unsent.Enqueue(call);
            }
        }
    }

    private void WatchSetup()
    {
        if (Setup.NextCheckInMs is { } delayMs)
        {
            ArmTimer(_time.MonotonicMs() + delayMs);
        }
    }
}
