using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Logins;
using KRaftSharp.Broker.Network.Streams;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Listeners;

/// <summary>Accepts and tracks the connections of one listener.</summary>
internal sealed class SocketListener : IAsyncDisposable
{
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(50);

    public static readonly ConditionKind NotAccepting = new(
        "accept-failing", "A listener cannot accept connections", "Raise the limit of open files (ulimit -n).")
    {
        PatienceMs = ConditionKind.RefusalMs,
        LapseMs = ConditionKind.RefusalMs,
    };

    private readonly NodeListener _listener;
    private readonly ListenerServices _services;
    private readonly ListenerLogins? _logins;
    private readonly Socket _socket;
    private readonly ConcurrentDictionary<long, (SocketConnection Connection, Task Run)> _connections = new();
    private readonly ITimer _idleTimer;
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _accepting = Task.CompletedTask;
    private volatile bool _isStopped;

    /// <param name="socket">A listening socket. This object disposes it.</param>
    /// <param name="security">Null for plaintext.</param>
    public SocketListener(
        NodeListener listener, Socket socket, ListenerServices services, IListenerSecurity? security = null)
    {
        _logins = security is null ? null : new ListenerLogins(security, services, Authentications);
        _listener = listener;
        _services = services;
        _socket = socket;
        TimeSpan sweep = services.Limits.IdleMs < 0
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(Math.Clamp(services.Limits.IdleMs / 4, 10, 30_000));
        _idleTimer = services.Time.CreateTimer(_ => CloseIdle(), null, sweep, sweep);
        services.Quota.Register(listener.Name, CloseOldest);
    }

    /// <summary>The bound port. The system chooses it when the configured port is 0.</summary>
    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    public string Name => _listener.Name;

    public AuthenticationCounts Authentications { get; } = new();

    public bool AcceptsUnsignedTokens => _logins?.Security.AcceptsUnsignedTokens == true;

    public int ConnectionCount => _connections.Count;

    /// <summary>Snapshots of the open connections. Thread-safe.</summary>
    public IEnumerable<ConnectionView> Connections => _connections.Values.Select(entry => entry.Connection.View);

    /// <summary>A listening socket for the same port on another address. This object disposes it.</summary>
    public Socket? SecondSocket { get; init; }

    /// <summary>The call that accepts a connection. Tests replace it to fail as other systems do.</summary>
    internal Func<Socket, Task<Socket>> Accept { get; init; } = static listening => listening.AcceptAsync();

    /// <summary>The open connections. Thread-safe.</summary>
    public IEnumerable<SocketConnection> OpenConnections =>
        _connections.Values.Select(static entry => entry.Connection);

    /// <summary>Returns the connections that are logged in as a principal, or with a token that it has requested.
    /// Thread-safe.</summary>
    public IEnumerable<SocketConnection> ConnectionsOf(string principal) =>
        OpenConnections.Where(one => one.Context.Principal == principal || one.Context.TokenRequester == principal);

    public void Start() =>
        _accepting = Task.WhenAll(new[] { _socket, SecondSocket }.OfType<Socket>().Select(AcceptAsync));

    /// <summary>Stops accepting, closes all connections and waits for them to end.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        _stopped.TrySetResult();
        _socket.Dispose();
        SecondSocket?.Dispose();
        await _idleTimer.DisposeAsync();
        await _accepting;
        foreach ((SocketConnection connection, _) in _connections.Values)
        {
            connection.CloseConnection();
        }

        foreach ((_, Task run) in _connections.Values)
        {
            await run;
        }
    }

    private async Task AcceptAsync(Socket listening)
    {
        await Task.WhenAny(_listener.MayServe, _stopped.Task);

        // Move to the thread pool, so that the accept loop does not hold up the code that has completed MayServe.
        await Task.Yield();
        while (!_isStopped)
        {
            await Task.WhenAny(_services.Quota.WaitForSlotAsync(_listener.Name), _stopped.Task);
            try
            {
                await AcceptOneAsync(listening);
                _services.Conditions.Clear(NotAccepting, _listener.Name);
            }
            catch (SocketException error) when (!_isStopped)
            {
                // Too many open files, or the peer went away before it was accepted.
                _services.Conditions.Raise(
                    NotAccepting, _listener.Name,
                    new($"{_listener.Name}: failed to accept a connection: {error.SocketErrorCode}"));
                await Task.Delay(AcceptPause, _services.Time);
            }
            catch (Exception error) when (_isStopped && error is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    /// <summary>Accepts one connection. On macOS, the calls on a new socket can fail if the peer has already reset it.
    /// So they are made before the connection is counted against the limits, and a failure leaves nothing to
    /// undo.</summary>
    private async Task AcceptOneAsync(Socket listening)
    {
        Socket? socket = null;
        IPEndPoint remote;
        try
        {
            socket = await Accept(listening);
            Configure(socket, _services.Limits);
            remote = socket.RemoteEndPoint as IPEndPoint ?? throw new SocketException((int)SocketError.NotConnected);
        }
        catch (ArgumentException) when (socket is null)
        {
            // A socket that listens for both IPv4 and IPv6 throws this exception if the peer has reset the connection
            // before it was accepted.
            return;
        }
        catch
        {
            socket?.Dispose();
            throw;
        }

        await AdmitAsync(socket, remote);
    }

    /// <summary>Serves a connection unless its address exceeds the connection limit or creation rate
    /// (KIP-612).</summary>
    private async ValueTask AdmitAsync(Socket socket, IPEndPoint remote)
    {
        ConnectionQuota quota = _services.Quota;
        IPAddress address = remote.Address.IsIPv4MappedToIPv6 ? remote.Address.MapToIPv4() : remote.Address;
        long waitMs = quota.Rates.Admit(quota.Limits, _listener.Name, _services.Time.MonotonicMs());
        long closeAfterMs = quota.Rates.AdmitAddress(
            quota.Limits, _listener.Name, address.ToString(), _services.Time.MonotonicMs());
        if (closeAfterMs > 0)
        {
            BrokerLogMessages.ConnectionRateExceeded(_services.Logger, _listener.Name, address, closeAfterMs);
            _ = CloseLaterAsync(socket, closeAfterMs);
            return;
        }

        if (waitMs > 0)
        {
            BrokerLogMessages.AcceptThrottled(_services.Logger, _listener.Name, waitMs);
            await Task.WhenAny(
                Task.Delay(TimeSpan.FromMilliseconds(waitMs), _services.Time), _stopped.Task);
        }

        if (_isStopped || !quota.TryAdd(_listener.Name, address))
        {
            BrokerLogMessages.TooManyConnections(_services.Logger, _listener.Name, address);
            socket.Dispose();
            return;
        }

        Serve(socket, address, remote.Port);
    }

    /// <summary>Closes after a delay, because the client would otherwise reconnect immediately.</summary>
    private async Task CloseLaterAsync(Socket socket, long afterMs)
    {
        await Task.WhenAny(Task.Delay(TimeSpan.FromMilliseconds(afterMs), _services.Time), _stopped.Task);
        socket.Dispose();
    }

    internal static void Configure(Socket socket, ListenerLimits limits)
    {
        socket.NoDelay = true;

        // Detects a peer that vanished without closing, also with connections.max.idle.ms=-1.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        if (limits.SendBufferBytes is { } send)
        {
            socket.SendBufferSize = send;
        }
        else if (OperatingSystem.IsLinux())
        {
            LimitUnsentBytes(socket);
        }

        if (limits.ReceiveBufferBytes is { } receive)
        {
            socket.ReceiveBufferSize = receive;
        }
    }

    /// <summary>Sets Linux's <c>TCP_NOTSENT_LOWAT</c>, so that the socket accepts only about 128 KiB that it cannot
    /// send yet. A client that stops reading then holds little kernel memory. For a client with a short round trip, the
    /// bytes are sent while they are still in the CPU's caches.</summary>
    private static void LimitUnsentBytes(Socket socket)
    {
        const int NotSentLowWatermark = 25;
        const int UnsentBytes = 128 * 1024;
        try
        {
            socket.SetRawSocketOption((int)ProtocolType.Tcp, NotSentLowWatermark, BitConverter.GetBytes(UnsentBytes));
        }
        catch (SocketException)
        {
            // Some sandboxes lack the option. The system's limit for all sockets still holds.
        }
    }

    private void Serve(Socket socket, IPAddress address, int port)
    {
        ConnectionContext context = new(
            _services.NextConnectionId(), _listener.Name, _listener.Kind, address.ToString())
        {
            ClientPort = port,
        };
        IConnectionStream stream = _services.WrapStream(new SocketStream(socket));
        SocketConnection connection = new(stream, _listener.Processor, context, _services, _logins);
        _connections[context.Id] = (connection, Task.CompletedTask);
        Task run = RunAsync(connection, address);
        if (!run.IsCompleted)
        {
            _connections.TryUpdate(context.Id, (connection, run), (connection, Task.CompletedTask));
        }
    }

    private async Task RunAsync(SocketConnection connection, IPAddress address)
    {
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            _connections.TryRemove(connection.Context.Id, out _);
            _services.Quota.Remove(_listener.Name, address);
        }
    }

    /// <summary>Closes the least recently used connection to admit a broker. Returns false if there is none.</summary>
    private bool CloseOldest()
    {
        SocketConnection? oldest = _connections.Values.Select(static one => one.Connection)
            .MinBy(static connection => connection.LastActiveMs);
        if (oldest is null)
        {
            return false;
        }

        BrokerLogMessages.ConnectionEvicted(_services.Logger, oldest.Context.Id, oldest.Context.ClientHost);
        oldest.CloseConnection();
        return true;
    }

    private void CloseIdle()
    {
        long beforeMs = _services.Time.MonotonicMs() - _services.Limits.IdleMs;
        foreach ((SocketConnection connection, _) in _connections.Values)
        {
            if (connection.IsIdleSince(beforeMs))
            {
                BrokerLogMessages.ConnectionIdle(
                    _services.Logger, connection.Context.Id, connection.Context.ClientHost);
                connection.CloseConnection();
            }
        }
    }
}
