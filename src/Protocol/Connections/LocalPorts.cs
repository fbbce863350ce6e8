using System.Net;
using System.Net.Sockets;

namespace KRaftSharp.Protocol.Connections;

/// <summary>The rule for a free port: it can be bound, and no other program accepts connections on it.</summary>
/// <remarks>Only on Linux does a successful bind prove that no other program listens. Windows and macOS let one program
/// bind 127.0.0.1 while another listens on all addresses. They then give the first program the local connections that
/// were meant for the other.</remarks>
public static class LocalPorts
{
    private const int SetInitialTimeout = unchecked((int)0x98000011); // SIO_TCP_INITIAL_RTO

    // A short timeout is enough: the kernel completes a local connection at once, even if the listener is busy.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>True if a node can listen on this port of 127.0.0.1.</summary>
    public static bool IsFree(int port) => TryFind(port) is not null;

    /// <summary>Returns the port if it is free on 127.0.0.1, otherwise null. For 0, the system chooses one.</summary>
    public static int? TryFind(int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            Bind(socket, new IPEndPoint(IPAddress.Loopback, port));
            return ((IPEndPoint)socket.LocalEndPoint!).Port;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Binds a socket that will listen.</summary>
    /// <exception cref="SocketException">The address cannot be bound, or its port is in use.</exception>
    public static void Bind(Socket socket, IPEndPoint endpoint)
    {
        // Probe before the bind, because on macOS a bound socket would hide the other program's listener.
        if (!OperatingSystem.IsLinux() && HasListener(endpoint, socket.DualMode))
        {
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
        }

        socket.Bind(endpoint);
    }

    /// <summary>True if a program accepts connections that a listener on this address would expect.</summary>
    internal static bool HasListener(IPEndPoint endpoint, bool isDual)
    {
        IPAddress[] addresses = endpoint.Address switch
        {
            _ when endpoint.Port == 0 => [],
            _ when isDual => [IPAddress.Loopback, IPAddress.IPv6Loopback],
            var any when any.Equals(IPAddress.Any) => [IPAddress.Loopback],
            var any when any.Equals(IPAddress.IPv6Any) => [IPAddress.IPv6Loopback],
            var own => IsOfThisMachine(own) ? [own] : [], // an address of another machine is never contacted
        };
        return Array.Exists(addresses, address => Accepts(new IPEndPoint(address, endpoint.Port)));
    }

    /// <summary>Makes the socket's connect fail at the first refusal, which Windows otherwise repeats for two seconds.
    /// It also fails at the first lost packet.</summary>
    internal static void SkipRetransmissions(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                socket.IOControl(SetInitialTimeout, [0xFF, 0xFF, 0xFE, 0], null); // the default timeout, no repeats
            }
        }
        catch (SocketException)
        {
            // An older system, or Wine. The caller's timeout applies.
        }
    }

    public static bool IsOfThisMachine(IPAddress address)
    {
        try
        {
            using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static bool Accepts(IPEndPoint target)
    {
        try
        {
            using Socket probe = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            probe.LingerState = new LingerOption(enable: true, seconds: 0); // leaves no TIME_WAIT on the port
            SkipRetransmissions(probe);
            try
            {
                probe.Connect(target);
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.WouldBlock)
            {
                // The connection is in progress.
            }

            List<Socket> connected = [probe];
            List<Socket> failed = [probe];
            Socket.Select(null, connected, failed, ProbeTimeout);

            // Read the socket's error before its local address, because reading the address clears the error. The
            // address is compared because a socket connects to itself if the system gives it the target's port.
            return connected.Count > 0 && probe.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is 0
                && !target.Equals(probe.LocalEndPoint);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
