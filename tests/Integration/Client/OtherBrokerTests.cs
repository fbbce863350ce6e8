using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>The client against brokers that throttle, lack APIs, or sit behind a gateway.</summary>
public sealed class OtherBrokerTests
{
    [Fact]
    public async Task Send_AfterAThrottleTime_WaitsOnTheSameConnection()
    {
        ConcurrentQueue<long> arrivals = new();
        await using HostileBroker broker = new((_, version, id) =>
        {
            arrivals.Enqueue(Environment.TickCount64);
            return HostileBroker.Encode(new MetadataResponse { ThrottleTimeMs = 300 }, version, id);
        });
        await using BrokerSocketChannel channel = new(broker.Address, new ClientOptions());

        await CallAsync(channel);
        await CallAsync(channel);

        Assert.InRange(arrivals.Last() - arrivals.First(), 300, long.MaxValue);
        Assert.Equal(1, broker.Connections);
    }

    [Fact]
    public async Task Connection_Idle_IsClosedWithoutFailingARequest()
    {
        await using HostileBroker broker = new(Respond);
        await using BrokerSocketChannel channel = new(broker.Address, AdminOptions.FromProperties(
            PropertyFile.Parse($"bootstrap.servers={broker.Address}\nconnections.max.idle.ms=1")));

        for (int i = 0; i < 40; i++)
        {
            await CallAsync(channel);
            await Task.Delay(i % 4);
        }

        await Wait.UntilAsync(() => broker.ClosedConnections == broker.Connections);
        await CallAsync(channel);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(0)]
    public async Task Handshake_GatewayClosesAtNewVersions_UsesAnOlderOne(short highest)
    {
        await using HostileBroker broker = new(Respond)
        {
            Handshake = (version, id) => version > highest ? null : HostileBroker.Versions(version, id),
        };
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = $"{broker.Address}" });

        Assert.NotEmpty(await admin.Cluster.DescribeApisAsync());
    }

    [Fact]
    public async Task Admin_BrokerLacksNewApis_UsesTheOlderOnes()
    {
        await using HostileBroker broker = new(Respond)
        {
            Handshake = (version, id) => HostileBroker.Versions(
                version, id, (ApiKey.DescribeCluster, -1), (ApiKey.DescribeTopicPartitions, -1),
                (ApiKey.DeleteTopics, 4)),
        };
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = $"plaintext://{broker.Address}/" });

        ClusterDescription cluster = await admin.Cluster.DescribeAsync(includeFenced: true);

        Assert.Equal(("other", 7), (cluster.ClusterId, Assert.Single(cluster.Brokers).Id));
        Assert.Single((await admin.Topics.DescribePartitionsAsync(["t"]))["t"].Value.Partitions);
        Assert.True((await admin.Topics.DeleteAsync(["t"]))["t"].IsOk);
    }

    [Fact]
    public async Task Admin_FirstBootstrapServerFailed_AsksTheOtherFirst()
    {
        await using HostileBroker dead = new(Respond) { Handshake = (_, _) => HostileBroker.Frame(-1) };
        await using HostileBroker live = new(Respond);
        await using KafkaAdmin admin = KafkaAdmin.Create(
            new() { BootstrapServers = $"{dead.Address},{live.Address}", ReconnectBackoff = TimeSpan.Zero });

        await admin.Topics.ListAsync();
        await admin.Topics.ListAsync();

        Assert.Equal(1, dead.Connections);
    }

    private static async Task CallAsync(BrokerSocketChannel channel)
    {
        using BrokerResponse response = await channel.SendAsync(new MetadataRequest(), VersionRange.All, Wait.Timeout);
        Assert.True(response.Status == ResponseStatus.Ok, response.Reason);
    }

    private static byte[] Respond(ApiKey api, short version, int id) => HostileBroker.Encode(
        api == ApiKey.DeleteTopics
            ? new DeleteTopicsResponse { Responses = [new() { Name = "t" }] }
            : new MetadataResponse
            {
                ClusterId = "other",
                Brokers = [new() { NodeId = 7 }],
                Topics = [new() { Name = "t", Partitions = [new()] }],
            },
        version, id);
}
