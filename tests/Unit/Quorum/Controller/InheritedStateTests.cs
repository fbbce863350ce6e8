using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>A controller that takes over from an older Kafka, or after a loss.</summary>
public sealed class InheritedStateTests
{
    private readonly ControllerBench _bench = ControllerBench.WithBrokers(1);

    [Theory]
    [InlineData("message.format.version", "3.0-IV1")]
    [InlineData("segment.bytes", "100")]
    public void TopicConfig_OnlyAnOlderKafkaAcceptsIt_BlocksNoOtherChange(string key, string value)
    {
        ConfigResource topic = ConfigResource.Topic(_bench.CreateTopicOn("orders", 0).Name);
        _bench.Quorum.Lose();
        _bench.Quorum.AppendByOther(
            new ConfigRecord { ResourceType = 2, ResourceName = topic.Name, Name = key, Value = value });
        _bench.Quorum.Lead();

        Assert.Equal(ErrorCode.None, Alter(topic, "retention.ms", "1000"));
        Assert.Equal(value, _bench.Image.Configs.For(topic)[key]);
        Assert.Equal(ErrorCode.InvalidConfig, Alter(topic, key, value));
    }

    // KAFKA-19851
    [Theory]
    [InlineData(ConfigResourceType.Broker, "0", "log.retention.ms")]
    [InlineData(ConfigResourceType.Group, "g", "consumer.session.timeout.ms")]
    [InlineData(ConfigResourceType.ClientMetrics, "m", "interval.ms")]
    public void Config_StoredKeyIsUnknown_BlocksNoOtherChange(ConfigResourceType type, string name, string key)
    {
        _bench.Quorum.Lose();
        _bench.Quorum.AppendByOther(
            new ConfigRecord { ResourceType = (sbyte)type, ResourceName = name, Name = "gone", Value = "1" });
        _bench.Quorum.Lead();

        Assert.Equal(ErrorCode.None, Alter(new(type, name), key, "50000"));
        Assert.Equal("1", _bench.Image.Configs.For(new(type, name))["gone"]);
    }

    [Fact]
    public void Health_MajorityHadLostItsDisks_SaysSoUntilTheMarkIsDeleted()
    {
        Elect(afterLoss: true);
        Elect(afterLoss: false);
        Assert.Equal(["metadata-loss"], Findings());

        Assert.Equal(ErrorCode.None, Alter(ConfigResource.DefaultBroker, LossMark.Key, null));
        Elect(afterLoss: false);
        Assert.Empty(Findings());
    }

    private void Elect(bool afterLoss)
    {
        _bench.Quorum.Lose();
        _bench.Quorum.MayHaveLostCommits = afterLoss;
        _bench.Quorum.Lead();
    }

    private IEnumerable<string> Findings()
    {
        EffectiveConfigs configs = new(new Dictionary<string, string>(), 1);
        return ClusterHealth.Reasons(_bench.Image, PartitionCensus.Of(_bench.Image, configs)).Select(one => one.Code);
    }

    private ErrorCode Alter(ConfigResource resource, string key, string? value)
    {
        IncrementalAlterConfigsRequest.AlterConfigsResource change = new()
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Configs = [new() { Name = key, Value = value, ConfigOperation = (sbyte)(value is null ? 1 : 0) }],
        };
        IncrementalAlterConfigsRequest request = new() { Resources = [change] };
        return _bench.Call<IncrementalAlterConfigsResponse>(request).Responses[0].ErrorCode;
    }
}
