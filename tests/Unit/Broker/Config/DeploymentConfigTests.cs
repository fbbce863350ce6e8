using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Server;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Testing.Storage;
using MetaProperties = KRaftSharp.Log.Checkpoints.MetaProperties;

namespace KRaftSharp.Tests.Unit.Broker.Config;

/// <summary>Configs in the shape that Kafka's distribution, its image, Strimzi and Aspire produce.</summary>
public sealed class DeploymentConfigTests
{
    private const string ThreeVoters = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";

    private const string Distribution = """
        process.roles=broker,controller
        node.id=1
        controller.quorum.bootstrap.servers=localhost:9093
        listeners=PLAINTEXT://:9092,CONTROLLER://:9093
        inter.broker.listener.name=PLAINTEXT
        advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
        num.network.threads=3
        num.io.threads=8
        socket.send.buffer.bytes=102400
        log.dirs=/tmp/kraft-combined-logs
        num.recovery.threads.per.data.dir=2
        offsets.topic.replication.factor=1
        log.retention.hours=168
        """;

    private const string Strimzi = """
        node.id=0
        process.roles=broker
        controller.listener.names=CONTROLPLANE-9090
        controller.quorum.voters=3@c-3.c-kafka-brokers.ns.svc:9090
        listeners=REPLICATION-9091://0.0.0.0:9091,PLAIN-9092://0.0.0.0:9092
        advertised.listeners=REPLICATION-9091://b-0.ns.svc:9091,PLAIN-9092://b-0.ns.svc:9092
        listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,PLAIN-9092:PLAINTEXT
        inter.broker.listener.name=REPLICATION-9091
        listener.name.replication-9091.ssl.client.auth=required
        sasl.enabled.mechanisms=
        ssl.endpoint.identification.algorithm=HTTPS
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        """;

    [Fact]
    public void Distribution_UnusedSecuredProtocols_WarnsOnlyOfThreadCounts() => Assert.Equal(
        ["num.network.threads", "num.io.threads"],
        ConfigWarnings.Of(NodeConfig.Parse(PropertyText.Parse(Distribution))).Select(line => line.Split(' ')[1]));

    [Fact]
    public void Strimzi_Secured_IsAccepted() => Assert.Equal(
        "SSL", NodeConfig.Parse(PropertyText.Parse(Strimzi)).SecurityProtocols["REPLICATION-9091"]);

    [Theory]
    [InlineData("", "1@127.0.0.1:9093", 1)]
    [InlineData("broker.id=4~listeners=PLAINTEXT://:1,CONTROLLER://0.0.0.0:2", "4@127.0.0.1:2", 1)]
    [InlineData("listeners=PLAINTEXT://localhost:9093,CONTROLLER://localhost:29093", "1@localhost:29093", 1)]
    [InlineData("controller.quorum.bootstrap.servers=localhost:9093", "1@127.0.0.1:9093", 1)]
    [InlineData("controller.quorum.bootstrap.servers=other:9093", "", 3)]
    [InlineData("process.roles=broker~controller.quorum.bootstrap.servers=localhost:9093", "", 3)]
    [InlineData("process.roles=broker~controller.quorum.voters=9@a:1", "9@a:1", 3)]
    [InlineData(ThreeVoters, "1@a:9093,2@b:9093,3@c:9093", 3)]
    public void Defaults_WithoutFile_FollowTheGivenKeys(string given, string voters, int replicas)
    {
        NodeConfig config = WithDefaults(given);
        Assert.Equal(voters, string.Join(',', config.Voters.Select(one => $"{one.NodeId}@{one.Host}:{one.Port}")));
        Assert.Equal(replicas, config.GetInt("offsets.topic.replication.factor"));
        Assert.Equal(Math.Min(replicas, 2), config.GetInt("transaction.state.log.min.isr"));
    }

    [Theory]
    [InlineData("iso-8859-1", false)]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    public void File_SavedOnWindows_KeepsItsText(string name, bool hasByteOrderMark)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        byte[] bytes = encoding.GetBytes((hasByteOrderMark ? "\uFEFF" : "") + "broker.rack=Z\u00fcrich\r\n");
        Assert.Equal("Z\u00fcrich", PropertyText.Parse(TextFile.DecodeProperties(bytes))["broker.rack"]);
    }

    [Fact]
    public void Defaults_LogDirGiven_DoNotOverrideIt() =>
        Assert.Equal(["/mine"], WithDefaults("log.dir=/mine").LogDirectories);

    [Theory]
    [InlineData("", "my-cluster", "my-cluster")]
    [InlineData(ThreeVoters, "my-cluster", "my-cluster")]
    [InlineData(ThreeVoters, null, "5L6g3nShT-eMCtK--X86sw")]
    public void FirstStart_ClusterId_IsUsedAndThenRequired(string given, string? variable, string expected)
    {
        MemoryStorage storage = new();
        NodeConfig config = WithDefaults(given);
        FirstStart.FormatIfNew(storage, new(config), variable);
        FirstStart.FormatIfNew(storage, new(config), variable);
        Assert.Equal(expected, MetaProperties.Read(storage, "/data")!.ClusterId);
        Assert.Throws<NodeConfigException>(() => FirstStart.FormatIfNew(storage, new(config), "another"));
    }

    private static NodeConfig WithDefaults(string given)
    {
        Dictionary<string, string> properties = TestConfigs.Properties(given);
        ServerDefaults.AddTo(properties, "/data");
        return NodeConfig.Parse(properties);
    }
}
