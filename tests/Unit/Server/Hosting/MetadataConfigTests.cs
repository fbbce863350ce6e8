using System.Net;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Network.Admission;
using KRaftSharp.Broker.Subscription;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Unit.Broker.Config;
using KRaftSharp.Tests.Unit.Client;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

/// <summary>The reactions of a node to configs in the metadata.</summary>
public sealed class MetadataConfigTests
{
    private const string Overrides = "max.connections.per.ip.overrides";

    private readonly RecordingLoggers _log = new();
    private readonly ConnectionQuota _quota = new(new ConnectionRates(QuotaWindows.Default, null), null);
    private readonly ManualTime _time = new();
    private MetadataImage _image = MetadataImage.Empty;
    private bool _isNameServerDown;

    private ConditionBoard Board => ConditionLog.NewBoard(new ManualTime(), _log);

    [Fact]
    public void Guard_RunningBrokerGetsATieredReplica_AbortsBeforeTheReplicasSeeIt()
    {
        Uuid id = new Prng(1).NextUuid();
        List<Exception> errors = [];
        Counter replicas = new();
        MetadataGuard guard = new(TestConfigs.Parse(), replicas, errors.Add);
        Publish(guard, new TopicRecord { Name = "t", TopicId = id });
        Publish(guard, new PartitionRecord { TopicId = id, Replicas = [2], Isr = [2], Leader = 2 });
        Publish(guard, Set(ConfigResource.Topic("t"), "remote.storage.enable", "true"));
        Assert.Empty(errors);
        Publish(guard, new PartitionRecord { TopicId = id, PartitionId = 1, Replicas = [2, 1], Isr = [2], Leader = 2 });
        Publish(guard, Set(ConfigResource.Topic("t"), "retention.ms", "1"));
        Assert.Contains("Topic t has remote.storage.enable", Assert.Single(errors).Message);
        Assert.Equal(3, replicas.Updates);
    }

    [Theory]
    [InlineData("PLAINTEXT:ssl,CONTROLLER:PLAINTEXT", 0)]
    [InlineData("PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,UNUSED:SSL", 1)]
    public void Guard_DynamicMapAtStart_AbortsIfItSecuresAListener(string map, int updates)
    {
        Counter replicas = new();
        Publish(new MetadataGuard(TestConfigs.Parse(), replicas, _ => { }),
            Set(ConfigResource.Broker(1), SecurityProtocolMap.Key, map));
        Assert.Equal(updates, replicas.Updates);
    }

    [Theory]
    [InlineData("SSL", "ssl.client.auth", "none", 0)]
    [InlineData("SSL", "ssl.client.auth", "required", 1)]
    [InlineData("SASL_SSL", "listener.name.plaintext.ssl.client.auth", "none", 0)]
    [InlineData("SASL_SSL", "ssl.client.auth", "none", 1)]
    [InlineData("PLAINTEXT", "listener.name.plaintext.ssl.client.auth", "none", 1)]
    public void Guard_DynamicClientAuthAtStart_AbortsIfTheFileAdmitsMore(
        string protocol, string key, string inFile, int updates)
    {
        Counter replicas = new();
        NodeConfig config = TestConfigs.Parse(
            $"{SecurityProtocolMap.Key}=PLAINTEXT:{protocol},CONTROLLER:PLAINTEXT~{key}={inFile}");
        Publish(new MetadataGuard(config, replicas, _ => { }), Set(ConfigResource.Broker(1), key, "required"));
        Assert.Equal(updates, replicas.Updates);
    }

    [Fact]
    public void Warnings_DynamicKeyWithoutEffect_IsNamedOnce()
    {
        DynamicConfigWarnings warnings = new(TestConfigs.Parse(), _log);
        Publish(warnings, Set(ConfigResource.DefaultBroker, "num.io.threads", "9"));
        Publish(warnings, Set(ConfigResource.DefaultBroker, "log.retention.ms", "9"));
        Publish(warnings, Set(ConfigResource.Broker(2), "num.io.threads", "9"));
        Assert.Contains("num.io.threads has no effect", Assert.Single(_log.Messages));
    }

    [Theory]
    [InlineData("min.insync.replicas=2", 1)]
    [InlineData("min.insync.replicas=3", 0)]
    [InlineData("", 0)]
    public void Warnings_StoredMinimumOverridesTheFile_NameTheCommandWhenTheBrokerJoins(string file, int count)
    {
        DynamicConfigWarnings warnings = new(TestConfigs.Parse(file), _log);
        Publish(warnings, Set(ConfigResource.DefaultBroker, "min.insync.replicas", "3"));
        Publish(warnings, new RegisterBrokerRecord { BrokerId = 1, BrokerEpoch = 5, Fenced = true });
        Publish(warnings, Set(ConfigResource.DefaultBroker, "log.retention.ms", "8"));
        Assert.Empty(_log.Messages);

        Publish(warnings, new BrokerRegistrationChangeRecord { BrokerId = 1, BrokerEpoch = 5, Fenced = -1 });
        Publish(warnings, Set(ConfigResource.DefaultBroker, "log.retention.ms", "9"));

        Assert.Equal(count, _log.Messages.Count(line => line.Contains("--set min.insync.replicas=")));
    }

    [Fact]
    public void Resolver_StaticProviderLosesItsFile_KeepsTheValueAndStoresOnlyTheVariable()
    {
        string file = Portable.WithoutDrive(Portable.NewPathOnThisDrive());
        File.WriteAllText(file, "limit=app:2");
        NodeConfig config = TestConfigs.Parse(
            "config.providers=f~config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider");
        VariableResolver resolver = new(config, new(config, () => new LimitedSources()), Board);
        ConfigRecord record = Set(ConfigResource.Broker(1), Overrides, $"${{f:{file}:limit}}");
        for (int round = 0; round < 2; round++)
        {
            Publish(new Counter(), record);
            _image = resolver.Resolve(_image);
            File.Delete(file);
            Assert.Equal("app:2", _image.Configs.For(ConfigResource.Broker(1))[Overrides]);
        }

        Assert.Contains("keeps its previous value", Assert.Single(_log.Messages));
        Assert.Equal(
            record.Value, ImageWriter.Records(_image).Select(one => one.Record).OfType<ConfigRecord>().Single().Value);
    }

    [Theory]
    [InlineData("log.retention.ms", "-1", "0")]
    [InlineData("log.roll.ms", "5", "0")]
    [InlineData("log.cleaner.threads", "2", "0")]
    [InlineData("log.cleaner.max.compaction.lag.ms", "100", "99")]
    public void Resolver_StoredValueBreaksAStartupRule_IsNotApplied(string key, string valid, string invalid)
    {
        const string Other = "log.cleaner.min.compaction.lag.ms";
        NodeConfig config = TestConfigs.Parse($"{Other}=100");
        VariableResolver running = new(config, new(config, null), Board);
        Publish(new Counter(), Set(ConfigResource.DefaultBroker, "log.retention.bytes", "7"));
        Publish(new Counter(), Set(ConfigResource.DefaultBroker, key, valid));
        _image = running.Resolve(_image);
        Publish(new Counter(), Set(ConfigResource.DefaultBroker, key, invalid));

        Assert.Equal(valid, running.Resolve(_image).Configs.For(ConfigResource.DefaultBroker)[key]);
        Assert.Contains($"{key} is not applied", Assert.Single(_log.Messages));

        MetadataImage restarted = new VariableResolver(config, new(config, null), Board).Resolve(_image);
        Assert.Equal(["log.retention.bytes"], restarted.Configs.For(ConfigResource.DefaultBroker).Keys);
        new MetadataGuard(config, new Counter(), error => Assert.Fail(error.Message))
            .OnMetadataUpdate(MetadataDelta.Between(MetadataImage.Empty, restarted), restarted);
    }

    [Fact]
    public async Task Limits_HostNamesAndLongAddresses_ApplyToTheAddresses()
    {
        using DynamicLimits limits = Limits("app:2,0:0:0:0:0:0:0:1:3");
        await limits.ApplyFileAsync();
        Assert.Equal(new Dictionary<string, int> { ["192.0.2.1"] = 2, ["::1"] = 3 }, _quota.Limits.MaxByAddress);
        Publish(limits, Set(ConfigResource.DefaultBroker, Overrides, "unknown:1,other:7"));
        Assert.Equal(new Dictionary<string, int> { ["192.0.2.1"] = 7 }, _quota.Limits.MaxByAddress);
        Assert.Contains("unknown does not resolve", Assert.Single(_log.Messages));
    }

    [Fact]
    public async Task Limits_NameServerIsDownAtTheStart_ApplyWhenItIsBack()
    {
        _isNameServerDown = true;
        using DynamicLimits limits = Limits("app:2,::1:3");
        await limits.ApplyFileAsync();
        Assert.Equal(["::1"], _quota.Limits.MaxByAddress.Keys);
        Assert.Contains("app does not resolve", Assert.Single(_log.Messages));

        _time.Advance(10_000);
        _isNameServerDown = false;
        _time.Advance(10_000);
        Assert.Equal(2, _quota.Limits.MaxByAddress["192.0.2.1"]);
    }

    [Fact]
    public void Resolver_CordonNamesADiskThatIsGone_KeepsTheOthersInAnySpelling()
    {
        string kept = Path.GetFullPath("a");
        NodeConfig config = TestConfigs.Parse("log.dirs=./a/,c");
        Publish(new Counter(), Set(ConfigResource.Broker(1), "cordoned.log.dirs", $"b,{kept}"));

        MetadataImage image = new VariableResolver(config, new(config, null), Board).Resolve(_image);

        Assert.Equal(kept, image.Configs.For(ConfigResource.Broker(1))["cordoned.log.dirs"]);
        Assert.Contains("is applied without b,", Assert.Single(_log.Messages));
    }

    private static ConfigRecord Set(ConfigResource resource, string key, string value) =>
        new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Name = key, Value = value };

    private DynamicLimits Limits(string overrides) => new(
        TestConfigs.Parse($"{Overrides}={overrides}"), [_quota], Board, _time)
    {
        Resolve = host => Task.FromResult<IPAddress[]>(
            host == "unknown" || _isNameServerDown ? throw new SocketException() : [IPAddress.Parse("192.0.2.1")]),
    };

    private void Publish(IMetadataSubscriber subscriber, IMetadataRecord record)
    {
        MetadataDelta delta = new(_image);
        delta.Replay(record);
        _image = delta.Apply(default, 0);
        subscriber.OnMetadataUpdate(delta, _image);
    }

    private sealed class Counter : IMetadataSubscriber
    {
        public int Updates { get; private set; }

        public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) => Updates++;
    }
}
