using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Broker.Watching;

/// <summary>A node reports a peer whose release is too old. The versions are those that each release announces.
/// </summary>
public sealed class PeerReleaseTests
{
    private const int Controller = 0;
    private const int Broker = 1;

    [Theory]
    [InlineData(Broker, "0.8.0-node", "0.8")]
    [InlineData(Controller, "0.4.0-node", "0.4")]
    [InlineData(Controller, "0.1.0", "0.1")]
    public void Peer_OfAnOldRelease_IsReportedWithTheReleaseToGoThrough(int node, string version, string shown)
    {
        using RecordingLoggers log = new();
        ManualCluster cluster = new(log, []);

        Connect(cluster.As("node-7", node), "kraftsharp", version);

        Condition condition = Assert.Single(cluster.Nodes[node].Conditions.Read());
        Assert.Equal("peer-too-old", condition.Code);
        Assert.Contains($"node-7 runs release {shown},", condition.Cause);
        Assert.Contains("through each release up to 0.9", condition.Remedy);
        Assert.Single(log.Messages, line => line.Contains(condition.Cause) && line.Contains(condition.Remedy));
    }

    [Theory]
    [InlineData(Broker, "node-7", "kraftsharp", "0.9.0-node")]
    [InlineData(Controller, "node-7", "kraftsharp", "0.9.0-node")]
    [InlineData(Controller, "node-7", "kraftsharp", "1.10.0-node")]
    [InlineData(Controller, "node-7", "kraftsharp", "1")]
    [InlineData(Controller, "raft-client-7", "apache-kafka-java", "3.9.0")]
    [InlineData(Controller, "node-7", "librdkafka", "0.8.0")]
    [InlineData(Controller, "shop", "kraftsharp", "0.8.0")]
    [InlineData(Broker, "node-7", "kraftsharp", "0.8.0")]
    public void Sender_IsARecentNodeOrKafkaOrAClient_IsNotReported(int node, string id, string software, string version)
    {
        ManualCluster cluster = new();

        Connect(cluster.As(id, node), software, version);

        Assert.Empty(cluster.Nodes[node].Conditions.Read());
    }

    [Fact]
    public void Condition_PeerKeepsCallingAndThenStops_LastsOnlyAsLong()
    {
        ManualCluster cluster = new();
        ManualConnection peer = Connect(cluster.As("node-7"), "kraftsharp", "0.8.0-node");

        cluster.Advance(20_000);
        peer.Call(new DescribeClusterRequest());
        cluster.Advance(20_000);
        Assert.Single(cluster.Nodes[Broker].Conditions.Read());

        cluster.Advance(20_000);
        Assert.Empty(cluster.Nodes[Broker].Conditions.Read());
    }

    [Fact]
    public void Condition_OneOfTwoPeersIsUpgraded_EndsForThatPeerAtOnce()
    {
        ManualCluster cluster = new();
        Connect(cluster.As("node-7"), "kraftsharp", "0.8.0-node");
        Connect(cluster.As("node-8"), "kraftsharp", "0.8.0-node");

        Connect(cluster.As("node-7"), "kraftsharp", "0.9.0-node");

        Assert.Equal("node-8", Assert.Single(cluster.Nodes[Broker].Conditions.Read()).Subject);
    }

    private static ManualConnection Connect(ManualConnection connection, string software, string version)
    {
        connection.Call(new ApiVersionsRequest { ClientSoftwareName = software, ClientSoftwareVersion = version });
        connection.Call(new DescribeClusterRequest());
        return connection;
    }
}
