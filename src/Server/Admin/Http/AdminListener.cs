using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Accepts connections on one admin address. The first connection starts the web server.</summary>
internal sealed class AdminListener : IAsyncDisposable
{
    private const int Backlog = 128;

    // Further connections wait in the socket's backlog.
    private const int MaxWaiting = 16;
    private static readonly TimeSpan AcceptBackoff = TimeSpan.FromMilliseconds(100);

    private static readonly ConditionKind NotStarted = new(
        "web-server-down", "The admin endpoint or the schema registry of a node does not serve",
        "Remove the cause, and restart the node.")
    {
        PatienceMs = 0,
    };

    private readonly Socket _socket;
    private readonly Channel<Socket> _accepted = Channel.CreateBounded<Socket>(MaxWaiting);
    private readonly CancellationTokenSource _stop = new();
    private Task _loop = Task.CompletedTask;

    private AdminListener(Socket socket, AdminEndpoint endpoint)
    {
        _socket = socket;
        IsHttps = endpoint.IsHttps;
        LocalEndPoint = new IPEndPoint(endpoint.Address, ((IPEndPoint)socket.LocalEndPoint!).Port);
    }

    public bool IsHttps { get; }

    public IPEndPoint LocalEndPoint { get; }

    public string Url => $"{(IsHttps ? "https" : "http")}://{LocalEndPoint}";

    /// <summary>The connections that Kestrel has not taken yet. Completes when the listener stops.</summary>
    public ChannelReader<Socket> Accepted => _accepted.Reader;

    /// <exception cref="NodeConfigException">The address cannot be bound.</exception>
    public static AdminListener Bind(AdminEndpoint endpoint)
    {
        Socket? socket = null;
        try
        {
            socket = endpoint.Bind();
            socket.Listen(Backlog);
            return new AdminListener(socket, endpoint);
        }
        catch (SocketException error)
        {
            socket?.Dispose();
            throw new NodeConfigException(
                $"Invalid value for configuration {endpoint.Key}: Failed to bind to address {endpoint}: "
                + error.Message,
                error);
        }
    }

    /// <param name="ensureStarted">Starts the web server if needed.</param>
    public void Start(Func<Task> ensureStarted, ConditionBoard conditions) =>
        _loop = AcceptAsync(() => TryStartAsync(ensureStarted, conditions), conditions);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _socket.Dispose();
        await _loop;
        while (_accepted.Reader.TryRead(out Socket? left))
        {
            left.Dispose();
        }

        _stop.Dispose();
    }

    /// <returns>False if the web server failed to start and the connection must be closed.</returns>
    private async Task<bool> TryStartAsync(Func<Task> ensureStarted, ConditionBoard conditions)
    {
        try
        {
            await ensureStarted();
            return true;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            conditions.Raise(
                NotStarted, Url, new($"The web server at {Url} failed to start: {error.Message}") { Error = error });
            return false;
        }
    }

    private async Task AcceptAsync(Func<Task<bool>> ensureStarted, ConditionBoard conditions)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                Socket accepted = await _socket.AcceptAsync(_stop.Token);
                conditions.Clear(SocketListener.NotAccepting, Url);
                await HandOverAsync(accepted, ensureStarted);
            }
            catch (OperationCanceledException)
            {
            }
            catch (ObjectDisposedException)
            {
            }
            catch (Exception error) when (error is SocketException or ArgumentException)
            {
                // The peer has disconnected, or no file descriptor is free. On macOS, a socket that listens for both
                // IPv4 and IPv6 reports the disconnect with an ArgumentException.
                conditions.Raise(
                    SocketListener.NotAccepting, Url, new($"{Url}: failed to accept a connection: {error.Message}"));
                await Task.Delay(AcceptBackoff);
            }
        }

        _accepted.Writer.TryComplete();
    }

    private async Task HandOverAsync(Socket accepted, Func<Task<bool>> ensureStarted)
    {
        try
        {
            accepted.NoDelay = true;

            // Read both addresses now, so that the socket caches them. Otherwise the web server could be the first to
            // ask after the peer has reset the connection, and the error would stop it from accepting connections.
            _ = (accepted.LocalEndPoint, accepted.RemoteEndPoint);

            // Start the web server on the thread pool. Its start is slow, and the current thread can be the one that
            // serves the sockets of Kafka clients.
            if (await Task.Run(ensureStarted))
            {
                await _accepted.Writer.WriteAsync(accepted, _stop.Token);
                return;
            }

            accepted.Dispose();
        }
        catch
        {
            accepted.Dispose();
            throw;
        }
    }
}
