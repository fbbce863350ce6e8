using System.Net;
using System.Net.Sockets;

namespace KRaftSharp.Tests.Integration.Network;

/// <summary>An address of this machine other than 127.0.0.1.</summary>
internal static class SecondLoopback
{
    /// <summary>macOS lacks 127.0.0.2, and many containers lack IPv6.</summary>
    public static IPAddress Address { get; } =
        Record.Exception(() => new UdpClient(new IPEndPoint(IPAddress.IPv6Loopback, 0)).Dispose()) is null
            ? IPAddress.IPv6Loopback
            : IPAddress.Parse("127.0.0.2");
}
