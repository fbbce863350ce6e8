using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tests.Unit.Broker.Config;

namespace KRaftSharp.Tests.Unit.Quorum.Controller;

/// <summary>The defaults of a cluster, and the effect of edits in the nodes' files.</summary>
public sealed class FileSettingsTests
{
    private const string Minimum = "min.insync.replicas";
    private const string ThreeVoters = "controller.quorum.voters=1@a:1,2@b:1,3@c:1";

    private ControllerBench _bench = null!;
    private Dictionary<string, string> _controllerFile = [];

    private string? Stored => _bench.Image.Configs.For(ConfigResource.DefaultBroker).GetValueOrDefault(Minimum);

    [Theory]
    [InlineData("", "", 3, 3, "2")]
    [InlineData("", "", 5, 3, "2")]
    [InlineData("", "", 1, 1, "2")]
    [InlineData("", "", 2, 2, "2")]
    [InlineData("offsets.topic.replication.factor=1", "", 3, 1, "1")]
    [InlineData(ThreeVoters, "offsets.topic.replication.factor=2", 2, 2, "1")]
    [InlineData("", "offsets.topic.replication.factor=1~default.replication.factor=3", 3, 3, "2")]
    [InlineData("default.replication.factor=1", "default.replication.factor=3", 3, 1, "1")]
    [InlineData("min.insync.replicas=1", "", 3, 3, "1")]
    [InlineData("", "min.insync.replicas=1", 3, 3, "1")]
    [InlineData("min.insync.replicas=3", "min.insync.replicas=1", 3, 3, "3")]
    public void NewCluster_WithTheseFiles_HasTheseDefaults(
        string ofController, string ofBrokers, int brokers, int replicas, string minimum)
    {
        Found(ofController, ofBrokers, brokers);

        Assert.Equal(replicas, _bench.CreateTopic("t", factor: -1).ReplicationFactor);
        Assert.Equal(minimum, Stored);
    }

    [Theory]
    [InlineData(ThreeVoters, "")]
    [InlineData("controller.quorum.bootstrap.servers=a:1,b:1,c:1", "")]
    [InlineData("", "offsets.topic.replication.factor=3")]
    public void NewTopic_ThirdBrokerHasNotStartedYet_IsRejectedWithTheRemedy(string ofController, string ofBrokers)
    {
        Found(ofController, ofBrokers, brokers: 2);

        var result = _bench.CreateTopic("t", factor: -1);

        Assert.Equal(ErrorCode.InvalidReplicationFactor, result.ErrorCode);
        Assert.EndsWith("or set default.replication.factor.", result.ErrorMessage);
        Assert.DoesNotContain("default", _bench.CreateTopic("t", factor: 3).ErrorMessage);
    }

    [Fact]
    public void NewTopic_OnlyBrokerIsOfApacheKafka_GetsOneReplica()
    {
        Found(ThreeVoters, ofBrokers: null, brokers: 1);

        Assert.Equal(1, _bench.CreateTopic("t", factor: -1).ReplicationFactor);
    }

    [Fact]
    public void NewTopic_OnlyTheBrokersStateTheNumberOfPartitions_GetsIt()
    {
        Found("", "num.partitions=6");

        Assert.Equal(6, _bench.CreateTopic("t", partitions: -1).NumPartitions);
    }

    [Fact]
    public void Minimum_FilesAreEdited_RisesWithTheFirstAndFallsWithTheLast()
    {
        FoundWithTopic("min.insync.replicas=1");

        Restart("min.insync.replicas=2", 0);
        Assert.Equal("2", Stored);
        Restart("min.insync.replicas=2", 1, 2);
        Restart("min.insync.replicas=1", 0, 1);
        Assert.Equal("2", Stored);
        Restart("min.insync.replicas=1", 2);
        Assert.Equal("1", Stored);
    }

    [Fact]
    public void Minimum_IsTheDefault_FallsOnlyWhenAllFilesSaySo()
    {
        FoundWithTopic("");

        Restart("min.insync.replicas=1", 0, 1);
        Assert.Equal("2", Stored);
        Restart("min.insync.replicas=1", 2);
        Assert.Equal("1", Stored);
    }

    [Fact]
    public void Minimum_OtherBrokersAreOfAnEarlierRelease_DoesNotFall()
    {
        Found("", ofBrokers: null);
        _bench.CreateTopic("t");
        SetByCommand("2");
        _bench.Inherit();
        Restart("min.insync.replicas=2", 0);

        Restart("min.insync.replicas=1", 0);

        Assert.Equal("2", Stored);
    }

    [Fact]
    public void Minimum_CommandFollowsTheEdit_WinsUntilTheNextEdit()
    {
        FoundWithTopic("min.insync.replicas=1");
        Restart("min.insync.replicas=2", 0);

        SetByCommand("1");
        Restart("min.insync.replicas=2", 0, 1, 2);
        _bench.Inherit();
        Restart("min.insync.replicas=2~num.partitions=2", 0, 1, 2);

        Assert.Equal("1", Stored);
        Restart("min.insync.replicas=3", 0);
        Assert.Equal("3", Stored);
    }

    [Fact]
    public void Minimum_IsRemovedFromTheFiles_Stays()
    {
        FoundWithTopic("min.insync.replicas=3");

        Restart("", 0, 1, 2);

        Assert.Equal("3", Stored);
    }

    [Fact]
    public void Minimum_OnlyTheControllersFileIsEdited_Follows()
    {
        FoundWithTopic("");

        _controllerFile[Minimum] = "3";
        _bench.Inherit();

        Assert.Equal("3", Stored);
    }

    [Theory]
    [InlineData("")]
    [InlineData("min.insync.replicas=2")]
    public void Minimum_ClusterIsUpgraded_StaysUntilAnEdit(string file)
    {
        Found("default.replication.factor=1", ofBrokers: null);
        _bench.CreateTopic("t");

        _controllerFile.Remove("default.replication.factor");
        _bench.Inherit();
        Restart(file, 0, 1, 2);

        Assert.Equal("1", Stored);
        Restart("min.insync.replicas=3", 0);
        Assert.Equal("3", Stored);
    }

    [Fact]
    public void Minimum_IsLoweredByAnEdit_EndsTheEligibilityOfReplicas()
    {
        Found("", "min.insync.replicas=2");
        _bench.CreateTopicOn("t", 0, 1, 2);
        _bench.AlterIsr("t", 0, 0);
        Assert.NotEmpty(_bench.Image.Topics.Partition("t", 0)!.Elr);

        Restart("min.insync.replicas=1", 0, 1, 2);

        Assert.Empty(_bench.Image.Topics.Partition("t", 0)!.Elr);
    }

    [Theory]
    [InlineData("", "", "2")]
    [InlineData("default.replication.factor=1", "min.insync.replicas=3", null)]
    [InlineData("min.insync.replicas=2", "min.insync.replicas=3", null)]
    public void Minimum_ClusterLacksEligibleReplicas_IsStoredOnlyAsOurDefault(
        string ofController, string ofBrokers, string? stored)
    {
        Found(ofController, ofBrokers, hasElr: false);

        Assert.Equal(stored, Stored);
    }

    [Fact]
    public void Minimum_EligibleReplicasAreEnabled_IsThatOfTheBrokersFiles()
    {
        Found("default.replication.factor=1", "min.insync.replicas=2", hasElr: false);

        _bench.Call<UpdateFeaturesResponse>(
            new UpdateFeaturesRequest
            {
                FeatureUpdates = [new() { Feature = KnownFeatures.ElrVersion, MaxVersionLevel = 1, UpgradeType = 1 }],
            },
            1);

        Assert.Equal("2", Stored);
    }

    [Theory]
    [InlineData("", Minimum, "2")]
    [InlineData("transaction.state.log.segment.bytes=2000000", "segment.bytes", "2000000")]
    [InlineData("transaction.state.log.segment.bytes=10", "segment.bytes", "104857600")]
    public void InternalTopic_FilesAreEdited_GetsTheNewValueIfItIsValid(string file, string key, string expected)
    {
        Found("", "transaction.state.log.min.isr=1");
        _bench.CreateTopic(TopicNames.TransactionState, 1, 3, (Minimum, "1"), ("segment.bytes", "104857600"));

        Restart(file, 0, 1, 2);

        Assert.Equal(expected, _bench.Image.Configs.For(ConfigResource.Topic(TopicNames.TransactionState))[key]);
    }

    [Theory]
    [InlineData("transaction.state.log.min.isr=1", TopicNames.TransactionState)]
    [InlineData("share.coordinator.state.topic.min.isr=1", TopicNames.ShareGroupState)]
    public void InternalTopic_HasTheDefaultMinimum_FallsOnlyWhenAllFilesSaySo(string file, string topic)
    {
        Found("", "");
        _bench.CreateTopic(topic, 1, 3, (Minimum, "2"));

        Restart(file, 0, 1);
        Assert.Equal("2", _bench.Image.Configs.For(ConfigResource.Topic(topic))[Minimum]);
        Restart(file, 2);
        Assert.Equal("1", _bench.Image.Configs.For(ConfigResource.Topic(topic))[Minimum]);
    }

    [Fact]
    public void Note_HeartbeatIsRepeatedOrStale_AddsNoRecord()
    {
        FoundWithTopic("min.insync.replicas=2");
        long end = _bench.Quorum.LogEndOffset;

        Restart("min.insync.replicas=2", 0);
        Heartbeat("min.insync.replicas=3", 0, _bench.EpochOf(0) - 1);

        Assert.Equal(end, _bench.Quorum.LogEndOffset);
    }

    [Fact]
    public void Note_BrokerIsUnregistered_IsRemoved()
    {
        Found("", "");
        Assert.True(FileSettings.AreKnown(_bench.Image, 2));

        _bench.Call<UnregisterBrokerResponse>(new UnregisterBrokerRequest { BrokerId = 2 });

        Assert.False(FileSettings.AreKnown(_bench.Image, 2));
    }

    /// <param name="ofBrokers">Null for brokers that do not send their settings.</param>
    private void Found(string ofController, string? ofBrokers, int brokers = 3, bool hasElr = true)
    {
        _controllerFile = TestConfigs.Properties(ofController);
        Dictionary<string, short> levels = new() { [KnownFeatures.ElrVersion] = Convert.ToInt16(hasElr) };
        _bench = new ControllerBench(options => options with
        {
            StaticConfigs = _controllerFile,
            BootstrapRecords = Bootstrap.ForVersion(MetadataVersion.LatestProduction, levels),
        });
        _bench.Quorum.Lead();
        for (int id = 0; id < brokers; id++)
        {
            _bench.RegisterBroker(id);
            Heartbeat(ofBrokers, id, _bench.EpochOf(id));
        }
    }

    private void FoundWithTopic(string ofBrokers)
    {
        Found("", ofBrokers);
        _bench.CreateTopic("t");
    }

    private void Restart(string file, params int[] brokers) =>
        Array.ForEach(brokers, id => Heartbeat(file, id, _bench.EpochOf(id)));

    private void Heartbeat(string? file, int id, long epoch) => _bench.Call<BrokerHeartbeatResponse>(
        new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = epoch,
            CurrentMetadataOffset = _bench.Quorum.LogEndOffset - 1,
            UnknownTags = file is null
                ? null
                : OwnMessages.FileSettings.ToFields(FileSettings.OfBroker(TestConfigs.Properties(file))),
        },
        2, id);

    private void SetByCommand(string value) => _bench.Call<IncrementalAlterConfigsResponse>(
        new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = "",
                    Configs = [new() { Name = Minimum, Value = value }],
                },
            ],
        });
}
