using KRaftSharp.Broker.Config;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Config;

/// <summary>The keys of tiered storage, with the texts of Apache Kafka 4.4.0.</summary>
public sealed class TieringConfigTests
{
    private const string On = "remote.log.storage.system.enable=true~";
    private const string Tiered = "remote.storage.enable=TRUE~";
    private const string Topic = "rlmm.config.remote.log.metadata.topic.";

    [Theory]
    [InlineData("", "cleanup.policy=compact", "Tiered Storage functionality is disabled in the broker. Topic cannot")]
    [InlineData(On, "cleanup.policy=compact,delete", "only supports topics with cleanup.policy=delete or cleanup")]
    [InlineData(On + "log.cleanup.policy=compact", "", "only supports topics with cleanup.policy=delete")]
    [InlineData(On, "retention.bytes=9~local.retention.bytes=-1~retention.ms=1~local.retention.ms=2",
        "Invalid value -1 for configuration local.retention.bytes: Value must not be -1 as retention.bytes value is "
        + "set as 9.")]
    [InlineData(On + "log.retention.minutes=1", "local.retention.ms=60001",
        "Invalid value 60001 for configuration local.retention.ms: Value must not be more than retention.ms property "
        + "value: 60000")]
    [InlineData(On + "log.local.retention.bytes=1", "remote.copy.lag.bytes=2",
        "Invalid value 2 for configuration remote.copy.lag.bytes: Value must not exceed local.retention.bytes "
        + "(effective value: 1)")]
    [InlineData(On, "retention.ms=9~remote.copy.lag.ms=10", "not exceed local.retention.ms (effective value: 9)")]
    [InlineData(On, "remote.log.copy.disable=true~local.retention.ms=5",
        "When `remote.log.copy.disable` is set to true, the `local.retention.ms` and `retention.ms` must be set to")]
    [InlineData(On, "cleanup.policy=~retention.ms=9~local.retention.ms=9~remote.copy.lag.ms=9", null)]
    [InlineData(On, "retention.ms=-1~local.retention.ms=-1~remote.copy.lag.ms=9~remote.log.copy.disable=true", null)]
    [InlineData("", "remote.storage.enable=false~retention.ms=1~local.retention.ms=2", null)]
    public void Create_TieredTopic_IsCheckedOverTheNodesDefaults(string node, string topic, string? expected) =>
        AssertChecked(expected, node, Tiered + topic, ConfigsImage.Empty);

    [Theory]
    [InlineData("", "It is invalid to disable remote storage without deleting remote data.")]
    [InlineData("remote.storage.enable=false", "`remote.storage.enable=false,remote.log.delete.on.disable=true`.")]
    [InlineData("remote.log.delete.on.disable=true", null)]
    public void Alter_TieringIsSwitchedOff_NeedsTheConsentToDelete(string topic, string? expected) =>
        AssertChecked(expected, On, topic, ImageWith(ConfigResource.Topic("t"), "remote.storage.enable", " True"));

    [Theory]
    [InlineData("log.retention.bytes=9~log.local.retention.bytes=-1",
        "log.local.retention.bytes: Value must not be -1 as log.retention.bytes value is set as 9.")]
    [InlineData("log.local.retention.ms=604800001", "be more than log.retention.ms property value: 604800000")]
    [InlineData("log.local.retention.ms=5~log.remote.copy.lag.ms=6",
        "log.remote.copy.lag.ms: Value must not exceed log.local.retention.ms (effective value: 5)")]
    public void Alter_NodesDefaults_AreCheckedUnderTheirNames(string changes, string expected) =>
        Assert.EndsWith(expected, DynamicConfigRules.Validate(TestConfigs.Parse(), TestConfigs.Properties(changes)));

    [Fact]
    public void LogOptions_ValuesThatReferToOthers_AreResolved()
    {
        Assert.Equal(
            new TopicTieringOptions { LocalRetentionMs = 9, CopyLagMs = 9, LocalRetentionBytes = 5, CopyLagBytes = 5 },
            OptionsOf(Tiered + "retention.ms=9~remote.copy.lag.ms=-1", "log.local.retention.bytes=5").Tiering);
    }

    [Fact]
    public void LogOptions_TheDefaultBecomesCompaction_KeepTheTopicTiered() => Assert.True(
        OptionsOf(Tiered, "log.cleanup.policy=compact") is { IsTiered: true, IsCompacted: false, IsDeleted: false });

    [Fact]
    public void Track_ADynamicValueChanges_ReturnsIt()
    {
        ConfigsImage image = ConfigsImage.Empty;
        var options = TieringOptions.Track(TestConfigs.Parse("remote.fetch.max.wait.ms=7"), () => image);
        Assert.Same(options(), options());
        Assert.Equal(7, options().FetchMaxWaitMs);

        image = ImageWith(ConfigResource.DefaultBroker, "remote.fetch.max.wait.ms", "8");

        Assert.Equal(8, options().FetchMaxWaitMs);
    }

    [Theory]
    [InlineData("", 1, 3, 2)]
    [InlineData("offsets.topic.replication.factor=1", 1, 1, 1)]
    [InlineData("offsets.topic.replication.factor=1", 5, 3, 2)]
    [InlineData(Topic + "replication.factor=2~" + Topic + "min.isr=2", 5, 2, 2)]
    [InlineData("m.remote.log.metadata.topic.replication.factor=4~remote.log.metadata.manager.impl.prefix=m.", 1, 4, 2)]
    public void MetadataTopic_Replicas_FollowTheKeys(string changes, int brokers, int factor, int minInSync)
    {
        CatalogOptions options = CatalogOptions.From(TestConfigs.Parse(changes));

        Assert.Equal((factor, minInSync), (options.ReplicationFactorFor(brokers), options.MinInSyncFor(factor)));
    }

    [Theory]
    [InlineData(Topic + "num.partitions=0", "Invalid value 0 for configuration " + Topic + "num.partitions")]
    [InlineData("remote.log.metadata.manager.class.name=a.B", "Java plugins cannot be loaded")]
    public void Parse_UnusableMetadataKey_IsRefusedOnlyWithTiering(string changes, string expected)
    {
        Assert.Contains(expected, TestConfigs.Error(On + changes));
        Assert.Null(TestConfigs.Error(changes));
    }

    [Fact]
    public void PluginKeys_DescribedAndWarnedOf_NeverShowTheirValues()
    {
        const string Secret = "rsm.config.storage.aws.secret.access.key";
        const string Login = "rlmm.config.remote.log.metadata.common.client.sasl.jaas.config";
        NodeConfig config = TestConfigs.Parse($"{On}{Secret}=secret1~{Login}=secret2~{Topic}min.isr=1");

        IEnumerable<ConfigEntry> described = new EffectiveConfigs(config.Properties, 1).Broker(ConfigsImage.Empty);

        Assert.Equal([true, true], described.Where(one => one.Name is Secret or Login).Select(one => one.IsSensitive));
        Assert.StartsWith($"configuration {Login} has no effect", Assert.Single(ConfigWarnings.Of(config)));
    }

    private static LogOptions OptionsOf(string topic, string node) =>
        TopicConfigs.ToLogOptions(TestConfigs.Properties(topic), TestConfigs.Properties(node));

    private static void AssertChecked(string? expected, string node, string topic, ConfigsImage image)
    {
        ApiError error = ConfigRules.Check(
            ConfigResource.Topic("t"), TestConfigs.Properties(topic), new(TestConfigs.Properties(node), 1), image);

        Assert.Equal(expected is null ? ErrorCode.None : ErrorCode.InvalidConfig, error.Code);
        Assert.Contains(expected ?? "", error.Message ?? "");
    }

    private static ConfigsImage ImageWith(ConfigResource resource, string key, string value)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = key,
            Value = value,
        });
        return delta.Apply(default, 0).Configs;
    }
}
