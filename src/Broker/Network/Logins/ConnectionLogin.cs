using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Broker.Network.Streams;

namespace KRaftSharp.Broker.Network.Logins;

/// <summary>Runs the TLS handshake and the SASL exchanges of one accepted connection, within the listener's limits. The
/// work runs on the login threads, so it does not delay the requests of other clients.</summary>
/// <remarks>Anybody who reaches the port can start a login, and a handshake costs CPU time and memory. So a connection
/// that has not logged in has a deadline, a limit for its input, and a place among the <see cref="PendingLogins"/>,
/// which it can lose to a newer connection. See "Authentication" in docs/internals/broker.md.</remarks>
internal sealed class ConnectionLogin : IDisposable
{
    private readonly ListenerLogins _logins;
    private readonly ConnectionContext _connection;
    private readonly RequestProcessor _processor;
    private readonly ISaslSession? _session;
    private readonly TlsStream? _tls;
    private readonly ThreadSwitch _loginThread;
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LinkedListNode<PendingLogins.Entry>? _place;
    private LinkedListNode<PendingLogins.Entry>? _largePlace;
    private ITimer? _timeout;
    private long _receivedBytes;
    private bool _hasFailed;

    public ConnectionLogin(
        ListenerLogins logins, IConnectionStream socket, ConnectionContext connection, RequestProcessor processor)
    {
        (_logins, _connection, _processor) = (logins, connection, processor);
        _session = logins.Security.NewSession(connection, processor, logins.Counts);
        _loginThread = logins.Services.Scheduler.NewLoginSwitch();
        if (logins.Security.Protocol is ListenerProtocol.Ssl or ListenerProtocol.SaslSsl)
        {
            _tls = new TlsStream(socket, isServer: true);
            _tls.Transport.AfterReceive = total =>
            {
                CheckInput(0, total);
                return _loginThread;
            };
        }

        Stream = _tls ?? socket;
    }

    /// <summary>The stream of requests and responses.</summary>
    public IConnectionStream Stream { get; }

    /// <summary>True until the first login is complete.</summary>
    public bool IsPending { get; private set; } = true;

    private LoginLimits Limits => _logins.Security.Limits;

    /// <summary>Starts the limits and runs the TLS handshake. Returns false if the connection must be closed.</summary>
    public async Task<bool> StartAsync()
    {
        _place = _logins.Pending.Add(_connection.ClientHost, Displace);
        _timeout = _logins.Services.Time.CreateTimer(
            _ => Abort($"no authentication within kraftsharp.authentication.timeout.ms ({Limits.TimeoutMs} ms)"),
            null, TimeSpan.FromMilliseconds(Limits.TimeoutMs), Timeout.InfiniteTimeSpan);
        if (_tls is null)
        {
            return true;
        }

        try
        {
            await _loginThread;
            await _logins.Security.AcceptTlsAsync(_tls.Ssl, _connection);
        }
        catch (Exception error) when (error is AuthenticationException or CryptographicException
            or InvalidOperationException || (error is IOException or SocketException && _receivedBytes > 0))
        {
            Task delay = FailAsync($"SSL handshake failed: {error.GetBaseException().Message}");
            if (error is AuthenticationException)
            {
                await _tls.Transport.EndHandshakeAsync(isAccepted: false);
            }

            await delay;
            return false;
        }

        await _tls.Transport.EndHandshakeAsync(isAccepted: true);
        if (_session is null)
        {
            Complete();
            await Task.Yield();
        }

        return true;
    }

    /// <summary>Closes a connection that sends too much before its login is complete. A connection that has sent more
    /// than the ordinary amount must also take one of the few places for large logins.</summary>
    /// <param name="frameBytes">The declared length of the next frame.</param>
    /// <exception cref="IOException">The connection was closed.</exception>
    public void CheckInput(int frameBytes, long receivedBytes)
    {
        _receivedBytes = Math.Max(_receivedBytes, receivedBytes);
        if (frameBytes > Limits.MaxFrameBytes
            || receivedBytes > (2L * Limits.MaxFrameBytes) + ListenerLogins.OrdinaryBytes)
        {
            Abort($"the input exceeds sasl.server.max.receive.size ({Limits.MaxFrameBytes} bytes)");
            throw new IOException("too many bytes before authentication");
        }

        int weight = _logins.WeightOf(Math.Max(frameBytes, receivedBytes));
        if (receivedBytes >= ListenerLogins.OrdinaryBytes
            && (_largePlace is null || (weight > _largePlace.Value.Weight && _logins.Large.Remove(_largePlace))))
        {
            _largePlace = _logins.Large.Add(_connection.ClientHost, Displace, weight);
        }
    }

    public bool Intercepts(ReadOnlyMemory<byte> frame) => _session is not null && _session.Intercepts(frame);

    /// <summary>Responds to an intercepted frame, while nothing else is sent. Returns false if the connection must be
    /// closed.</summary>
    public async Task<bool> HandleAsync(ReadOnlyMemory<byte> frame)
    {
        CheckInput(_session!.IsOpen ? 0 : frame.Length, 0);
        await _loginThread;
        if (_closed.Task.IsCompleted)
        {
            return false;
        }

        LoginStep step = await _session.HandleAsync(frame);
        if (step.IsExpired)
        {
            Interlocked.Increment(ref _logins.Counts.Expired);
            return false;
        }

        if (step.Error is { } error)
        {
            await FailAsync(error);
        }
        else if (_session.IsOpen)
        {
            Complete();
        }

        if (step.Response is { } response)
        {
            await Stream.SendAsync([response]);
        }

        if (_session.IsOpen)
        {
            await Task.Yield(); // requests do not belong on a login thread
        }

        return step.Error is null;
    }

    /// <summary>Ends the waits of the login. Any thread.</summary>
    public void OnClosed() => _closed.TrySetResult();

    public void Dispose()
    {
        EndLimits();
        _session?.Dispose();
        _tls?.Dispose();
    }

    private void Complete()
    {
        Interlocked.Increment(ref IsPending ? ref _logins.Counts.Successful : ref _logins.Counts.Reauthenticated);
        IsPending = false;
        EndLimits();
    }

    private void EndLimits()
    {
        _timeout?.Dispose();
        _logins.Pending.Remove(_place);
        _logins.Large.Remove(_largePlace);
        _tls?.Transport.AfterReceive = null;
    }

    private void Displace() =>
        Abort("too many connections wait for authentication (kraftsharp.authentication.max.pending)");

    private void Abort(string reason)
    {
        Report(reason);
        OnClosed();
        Stream.Abort();
    }

    // Reports a failed login, and then waits before the client learns of it. The delay slows down clients that retry at
    // once (KIP-306).
    private Task FailAsync(string reason)
    {
        Report(reason);
        return Task.WhenAny(
            _closed.Task, Task.Delay(TimeSpan.FromMilliseconds(Limits.FailureDelayMs), _logins.Services.Time));
    }

    private void Report(string reason)
    {
        if (!Interlocked.Exchange(ref _hasFailed, true))
        {
            AuthenticationCounts counts = _logins.Counts;
            Interlocked.Increment(ref IsPending ? ref counts.Failed : ref counts.FailedReauthentications);
            _logins.LogFailure(_connection, IsPending ? "authentication" : "re-authentication", reason);
            _processor.LoginFailed?.Invoke(_connection, reason);
        }
    }
}
