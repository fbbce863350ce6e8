using System.Net;
using System.Net.Sockets;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Binds the socket of any listener as Java does: 0.0.0.0 and :: both serve IPv4 and IPv6.</summary>
internal static class ListeningSockets
{
    /// <param name="sharesPort">True if another listener has the same port, one for IPv4 and one for IPv6
    /// (KIP-797).</param>
    /// <exception cref="SocketException">The address cannot be bound.</exception>
    public static Socket Bind(IPEndPoint endpoint, bool sharesPort) => Bind(
        endpoint, sharesPort, Socket.OSSupportsIPv6 && !PrefersIPv4(Environment.GetEnvironmentVariable("KAFKA_OPTS")));

    internal static Socket Bind(IPEndPoint endpoint, bool sharesPort, bool hasIPv6)
    {
        bool servesBoth = !sharesPort || endpoint.Port == 0;
        if (endpoint.Address.Equals(IPAddress.Any) && servesBoth && hasIPv6)
        {
            try
            {
                return Create(new IPEndPoint(IPAddress.IPv6Any, endpoint.Port), isDual: true);
            }
            catch (SocketException error) when (error.SocketErrorCode != SocketError.AddressAlreadyInUse)
            {
                // Some systems create IPv6 sockets but cannot bind them, or have no sockets that serve both IPv4 and
                // IPv6. Bind only IPv4 then.
            }
        }

        return Create(endpoint, isDual: servesBoth && endpoint.Address.Equals(IPAddress.IPv6Any));
    }

    // Java's option to listen only on IPv4 is honored, because a node behind a firewall that has only IPv4 rules relies
    // on it.
    private static bool PrefersIPv4(string? javaOptions) =>
        javaOptions?.Contains("-Djava.net.preferIPv4Stack=true", StringComparison.Ordinal) == true;

    private static Socket Create(IPEndPoint endpoint, bool isDual)
    {
        Socket socket = new(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (isDual)
            {
                socket.DualMode = true;
            }

            LocalPorts.Bind(socket, endpoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
