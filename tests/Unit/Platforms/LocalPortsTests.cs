using System.Net;
using System.Net.Sockets;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Platforms;

public sealed class LocalPortsTests
{
    [Theory]
    [InlineData("0.0.0.0", "127.0.0.1")]
    [InlineData("127.0.0.1", "0.0.0.0")]
    [InlineData("127.0.0.1", "127.0.0.1")]
    public void Port_AnotherProgramListens_IsInUseOnEverySystem(string others, string own)
    {
        using TcpListener other = new(IPAddress.Parse(others), 0);
        other.Start();
        IPEndPoint endpoint = new(IPAddress.Parse(own), ((IPEndPoint)other.LocalEndpoint).Port);

        Assert.True(LocalPorts.HasListener(endpoint, isDual: false));
        Assert.False(LocalPorts.IsFree(endpoint.Port));
        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.Throws<SocketException>(
            () => ListeningSockets.Bind(endpoint, sharesPort: false)).SocketErrorCode);
    }

    [Fact]
    public void HasListener_PortIsOnlyBound_IsFalse()
    {
        using Socket bound = ListeningSockets.Bind(new IPEndPoint(IPAddress.Loopback, 0), sharesPort: false);

        Assert.False(LocalPorts.HasListener((IPEndPoint)bound.LocalEndPoint!, isDual: false));
    }

    [Fact]
    public void TryFind_Zero_ReturnsAPort() => Assert.InRange(LocalPorts.TryFind(0) ?? 0, 1, ushort.MaxValue);

    [Theory]
    [InlineData(80, false, "below 1024")]
    [InlineData(9092, false, "security policy")]
    [InlineData(9092, true, "Hyper-V")]
    [InlineData(80, true, "Hyper-V")]
    public void Denial_NamesTheCauseOnThatSystem(int port, bool isWindows, string cause) =>
        Assert.Contains(cause, ListenerSockets.DescribeDenial(port, isWindows));
}
