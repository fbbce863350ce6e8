using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A mock broker that handles ApiVersions correctly. For other requests it sends scripted bytes, stays silent
/// or closes the connection.</summary>
internal sealed class HostileBroker : IAsyncDisposable
{
    // Below the ephemeral range, and each only once: a client of another test can still dial a port that the system
    // gives out again, and would count as a connection.
    private static int _lastPort = 10_500;

    private readonly TcpListener _listener = Listen();
    private readonly Func<ApiKey, short, int, byte[]?> _respond;
    private readonly Task _serving;
    private readonly List<Socket> _sockets = [];
    private int _connections;
    private int _closed;

    /// <param name="response">Maps a correlation id to response bytes. Null closes; empty sends nothing.</param>
    public HostileBroker(Func<int, byte[]?> response)
        : this((_, _, correlationId) => response(correlationId))
    {
    }

    /// <param name="response">The same callback, with the API key and version.</param>
    public HostileBroker(Func<ApiKey, short, int, byte[]?> response)
    {
        _respond = response;
        _serving = ServeAsync();
    }

    public BrokerAddress Address => new("127.0.0.1", ((IPEndPoint)_listener.LocalEndpoint).Port);

    /// <summary>Replaces the response to ApiVersions, given its version and correlation id.</summary>
    public Func<short, int, byte[]?> Handshake { get; init; } = (version, id) => Versions(version, id);

    public int ClosedConnections => Volatile.Read(ref _closed);

    /// <summary>The connections that have carried a request. A client sometimes closes a new connection unused, because
    /// the system gave it the port of a local cluster (see <c>Dialer</c>).</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Builds a frame with the given length prefix.</summary>
    public static byte[] Frame(int length, params byte[] bytes)
    {
        byte[] frame = new byte[sizeof(int) + bytes.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, length);
        bytes.CopyTo(frame, sizeof(int));
        return frame;
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        lock (_sockets)
        {
            _sockets.ForEach(socket => socket.Dispose());
        }

        await _serving;
    }

    private static TcpListener Listen()
    {
        while (true)
        {
            TcpListener listener = new(IPAddress.Loopback, Interlocked.Increment(ref _lastPort));
            try
            {
                listener.Start();
                return listener;
            }
            catch (SocketException error) when (
                error.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                listener.Dispose();
            }
        }
    }

    private async Task ServeAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                Socket socket = await _listener.AcceptSocketAsync();
                lock (_sockets)
                {
                    _sockets.Add(socket);
                }

                connections.Add(ServeAsync(socket));
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The listener was stopped during or before the accept.
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using NetworkStream stream = new(socket, ownsSocket: true);
        bool isUsed = false;
        try
        {
            while (true)
            {
                byte[] length = new byte[sizeof(int)];
                await stream.ReadExactlyAsync(length);
                Interlocked.Add(ref _connections, isUsed ? 0 : 1);
                isUsed = true;
                byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
                await stream.ReadExactlyAsync(frame);
                ApiKey key = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame);
                int correlationId = BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4));
                byte[]? response = key == ApiKey.ApiVersions
                    ? Handshake(BinaryPrimitives.ReadInt16BigEndian(frame.AsSpan(2)), correlationId)
                    : _respond(key, BinaryPrimitives.ReadInt16BigEndian(frame.AsSpan(2)), correlationId);
                if (response is null)
                {
                    return;
                }

                await stream.WriteAsync(response);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            Interlocked.Add(ref _closed, isUsed ? 1 : 0);
        }
    }

    public static byte[] Versions(short version, int correlationId, params (ApiKey Api, short Highest)[] limits)
    {
        ApiVersionsResponse response = new();
        foreach (ApiInfo api in ApiTable.All)
        {
            response.ApiKeys.Add(new ApiVersionsResponse.ApiVersion
            {
                ApiKey = (short)api.Key,
                MinVersion = api.LowestVersion,
                MaxVersion = limits.FirstOrDefault(one => one.Item1 == api.Key, (api.Key, api.HighestVersion)).Item2,
            });
        }

        response.ApiKeys.RemoveAll(api => api.MaxVersion < 0);
        return Encode(response, version, correlationId);
    }

    public static byte[] Encode(IApiMessage response, short version, int correlationId)
    {
        using EncodedFrame frame = ResponseFrame.Encode(response, version, correlationId);
        return frame.ToArray();
    }
}
