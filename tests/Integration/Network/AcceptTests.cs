using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Network;

public sealed class AcceptTests
{
    [Fact]
    public async Task Listener_ResetsAsMacOSReportsThem_ReleasesTheSocketAndServesTheNextClient()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        using TcpListener port = new(IPAddress.Loopback, 0);
        port.Start();
        using Socket reset = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp); // has no TCP options
        reset.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await reset.ConnectAsync(reset.LocalEndPoint!);
        ConnectionQuota quota = new(new ConnectionRates(QuotaWindows.OfSeconds(11, 1), null), null);
        ListenerServices services = new(
            new ListenerLimits(), new RequestMemory(ListenerKind.Broker, TimeProvider.System), quota,
            TimeProvider.System, NullLogger.Instance);
        int accepts = 0;
        await using SocketListener listener = new(cluster.Nodes[0].Node!.Listeners[0], port.Server, services)
        {
            Accept = listening => ++accepts switch
            {
                1 => throw new ArgumentException("the supplied address is invalid"),
                2 => Task.FromResult(reset),
                _ => listening.AcceptAsync(),
            },
        };
        listener.Start();

        using RawConnection client = await RawConnection.OpenAsync(listener.Port);
        ApiVersionsResponse response = await client.CallAsync<ApiVersionsResponse>(new ApiVersionsRequest(), 0);

        Assert.Equal((ErrorCode.None, true), (response.ErrorCode, reset.SafeHandle.IsClosed));
    }
}
