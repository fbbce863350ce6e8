using System.Text;
using System.Text.Json;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The health that node 1 gives of node 2, in a cluster without admin endpoints.</summary>
public sealed class PeerHealthTests
{
    [Fact]
    public async Task Health_AnotherBrokerReportsABadDiskOrNothingUseful_IsNotGreen()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(nodes: 2);
        KafkaNode asked = cluster.Nodes[0].Node!, other = cluster.Nodes[1].Node!;
        await ExpectAsync("\"Green\"");

        NodeSample sample = new NodeSampler(other, [], TimeProvider.System).Take();
        Report(JsonSerializer.Serialize(
            sample with { Disks = [new DiskState("/data", false, 0, 0)] }, AdminJson.Default.NodeSample));
        await ExpectAsync("The disk of /data on node 2 has failed");

        Report("{");
        await ExpectAsync("Node 2 runs, but did not report");

        // Apache Kafka responds without the field.
        Report(null);
        await ExpectAsync("\"Green\"");

        void Report(string? json) => other.OwnHandlers.Serve(
            ListenerKind.Broker, OwnMessages.NodeSample,
            (_, _) => Task.FromResult(json is null ? null : Encoding.UTF8.GetBytes(json)));

        async Task ExpectAsync(string text)
        {
            string health = "";
            await Wait.UntilAsync(
                async () => (health = await HealthOfAsync(asked)).Contains(text, StringComparison.Ordinal),
                () => health);
        }
    }

    [Fact]
    public async Task Health_DiskOfADedicatedControllerIsFull_ABrokerSaysSo()
    {
        int port = TestServer.FreePort();
        (string, string) voters = ("controller.quorum.voters", $"1@127.0.0.1:{port}");
        await using TestServer controller = await TestServer.StartAsync(
            ("process.roles", "controller"), ("listeners", $"CONTROLLER://127.0.0.1:{port}"), voters,
            (OwnConfigs.DiskReserve, $"{1L << 60}"));
        await using TestServer broker = await TestServer.StartBrokerAsync(
            2, controller, voters, ("kraftsharp.admin.listeners", "http://127.0.0.1:0"));
        using HttpClient http = new() { BaseAddress = broker.AdminAddress };

        string health = "";
        await Wait.UntilAsync(
            async () => (health = await http.GetStringAsync("/v1/health")).Contains("metadata-disk-full"),
            () => health);
        Assert.Contains("[\"1:", health);
    }

    private static async Task<string> HealthOfAsync(KafkaNode node)
    {
        DescribeClusterRequest request = new() { UnknownTags = OwnMessages.Health.ToFields([]) };
        using RpcResult result = await node.Peers.ChannelTo(node.Config.NodeId, "test")!
            .SendAsync(request, short.MaxValue, TimeSpan.FromMinutes(1));
        return Encoding.UTF8.GetString(OwnMessages.Health.Response.Read(result.Response?.UnknownTags) ?? []);
    }
}
