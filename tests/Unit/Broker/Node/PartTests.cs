using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Testing.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Node;

public sealed class PartTests
{
    private readonly ManualCluster _cluster = new();
    private readonly List<string> _events = [];

    [Fact]
    public void Parts_FromAbove_StartInOrderAndStopInReverse()
    {
        KafkaNode node = NewNode(
            "controlled.shutdown.enable", "false", _ => new Part("a", _events), _ => null, _ => new Part("b", _events));

        _cluster.Run(() => _ = node.StartAsync());
        _cluster.Run(() => _ = node.ShutdownAsync());
        _cluster.AdvanceUntil(() => _events.Count == 4);

        Assert.Equal(["start a", "start b", "stop b", "stop a"], _events);
    }

    [Fact]
    public void Node_TieredStorageWithoutItsPart_RefusesToStart() => Assert.Contains(
        "has no object store",
        Assert.Throws<NodeConfigException>(() => NewNode("remote.log.storage.system.enable", "true")).Message);

    private KafkaNode NewNode(string key, string value, params PartFactory[] parts)
    {
        KafkaNode other = _cluster.Nodes[1];
        MemoryStorage disk = new();
        NodeConfig config = NodeConfig.Parse(
            new Dictionary<string, string>(other.Config.Properties)
            {
                ["node.id"] = "4",
                ["broker.id"] = "4",
                [key] = value,
            });
        StorageFormatter.Format(disk, config, new StorageFormat(other.ClusterId, Bootstrap.LatestProduction));
        NodeEnvironment environment = new(
            disk, other.Environment.Transport, _cluster.Time, new Prng(9), NullLoggerFactory.Instance);
        return new KafkaNode(environment, config, parts);
    }

    private sealed class Part(string name, List<string> events) : IBrokerPart
    {
        public void Start(MetadataLoader loader) => events.Add($"start {name}");

        public Task StopAsync()
        {
            events.Add($"stop {name}");
            return Task.CompletedTask;
        }
    }
}
