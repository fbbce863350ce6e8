using KRaftSharp.Broker.Peers;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Health;

namespace KRaftSharp.Tests.Unit.Broker.Peers;

public sealed class TopicDefaultsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OwnTopics_CreatedByAClient_GetTheirSettings(bool byLookup)
    {
        ManualCluster cluster = new("num.partitions=7", "offsets.topic.num.partitions=2", "log.retention.bytes=9999");
        foreach (string name in TopicDefaults.OwnTopics.Except([TopicNames.RemoteLogMetadata]))
        {
            Assert.Equal(
                (name == TopicNames.ConsumerOffsets ? 2 : 1, 3),
                byLookup ? LookUp(cluster, name) : Create(cluster, PeerMessages.NewTopic(name, -1, -1)));
            Assert.Equal(
                name == TopicNames.ShareGroupState ? "delete" : "compact",
                cluster.Nodes[1].Image.Configs.For(ConfigResource.Topic(name))["cleanup.policy"]);
        }

        Assert.Null(LookUp(cluster, TopicNames.RemoteLogMetadata));
        Assert.Empty(Faults(cluster));
    }

    [Fact]
    public async Task Lookup_KeyIsNotSetOnTheBroker_LeavesItToTheController()
    {
        ManualCluster cluster = new("0:num.partitions=4", "0:default.replication.factor=2", "2:num.partitions=1");

        Assert.Equal((4, 2), LookUp(cluster, "first"));
        Assert.Equal((1, 2), LookUp(cluster, "second", node: 2));

        Task<int> replicas = Task.FromResult(0);
        TopicDefaults defaults = new(cluster.Nodes[1].Config, cluster.Nodes[1].Peers);
        cluster.Run(() => replicas = defaults.ReplicasAsync());
        cluster.AdvanceUntil(() => replicas.IsCompleted);
        Assert.Equal(2, await replicas);
        Assert.Equal(2, cluster.Nodes[0].Image.Topics.ById.Count);
    }

    [Theory]
    [InlineData("num.io.threads=8", 3, "2", "3")]
    [InlineData("1:offsets.topic.replication.factor=2", 2, "1", "2")]
    [InlineData("default.replication.factor=1", 1, "1", "1,3")]
    public void Lookup_FilesHaveThisLine_GetsTheDefaultsThatBrokersDescribe(
        string line, int replicas, string minimum, string synonyms)
    {
        ManualCluster cluster = new(line);

        Assert.Equal((1, replicas), LookUp(cluster, "orders", node: 2));

        DescribeConfigsRequest.DescribeConfigsResource broker = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Broker,
            ResourceName = "2",
            ConfigurationKeys = ["default.replication.factor", "min.insync.replicas"],
        };
        DescribeConfigsRequest request = new() { Resources = [broker], IncludeSynonyms = true };
        var described = cluster.Call<DescribeConfigsResponse>(request, 2).Results[0].Configs;
        Assert.Equal([$"{replicas}", minimum], described.Select(config => config.Value));
        Assert.Equal(synonyms, string.Join(',', described[0].Synonyms.Select(synonym => synonym.Value)));
    }

    [Theory]
    [InlineData(TopicNames.ConsumerOffsets, "cleanup.policy", "delete", "compact")]
    [InlineData(SchemasTopic.Name, "cleanup.policy", "compact,delete", "compact")]
    [InlineData(TopicNames.ShareGroupState, "retention.ms", "1000", "-1")]
    public void Health_ExplicitWrongSettings_NamesEachRemedy(string name, string key, string value, string right)
    {
        ManualCluster cluster = new();

        Assert.Equal((2, 1), Create(cluster, PeerMessages.NewTopic(name, 2, 1, (key, value))));

        Assert.Collection(
            Faults(cluster), text => Assert.Contains($"{name} --set {key}={right}'", text),
            text => Assert.Contains("--replication-factor 3", text));
    }

    [Theory]
    [InlineData(0, "offsets.topic.replication.factor")]
    [InlineData(1, "transaction.state.log.replication.factor")]
    [InlineData(2, "share.coordinator.state.topic.replication.factor")]
    public void Health_TooFewBrokersForATopic_NamesItsKeyOnceAClientWaits(sbyte coordinator, string key)
    {
        ManualCluster cluster = new($"{key}=4");
        Assert.Empty(cluster.Nodes[1].Conditions.Read());

        cluster.Call<FindCoordinatorResponse>(
            new FindCoordinatorRequest { KeyType = coordinator, CoordinatorKeys = ["g:AAAAAAAAAAcAAAAAAAAABw:0"] });
        cluster.Advance(5000);
        Assert.Empty(cluster.Nodes[1].Conditions.Read());
        cluster.Advance(10_000);

        Condition condition = Assert.Single(cluster.Nodes[1].Conditions.Read());
        Assert.Equal("too-few-brokers", condition.Code);
        Assert.StartsWith($"{key} is 4, but the cluster has 3 brokers", condition.Cause);
    }

    [Fact]
    public void Health_LastReleaseRepeatsAConditionAsAFault_HasNoWrongSetting() =>
        Assert.Empty(InternalTopicHealth.Reasons([new("__consumer_offsets", "It waits.", IsMissing: true)]));

    [Fact]
    public void Creation_ControllerRefuses_IsAConditionWithItsReason()
    {
        ManualCluster cluster = new("offsets.topic.segment.bytes=1000");

        cluster.Call<FindCoordinatorResponse>(new FindCoordinatorRequest { CoordinatorKeys = ["g"] });
        cluster.Advance(15_000);

        Condition condition = Assert.Single(cluster.Nodes[1].Conditions.Read());
        Assert.Equal(("internal-topic-refused", "__consumer_offsets"), (condition.Code, condition.Subject));
        Assert.Matches("INVALID_CONFIG.*segment.bytes", condition.Cause);
    }

    [Fact]
    public void Creation_CordonIsLifted_SucceedsWithoutAClientAndEndsTheCondition()
    {
        ManualCluster cluster = new("offsets.topic.replication.factor=3");
        Cordon("*");
        cluster.Call<FindCoordinatorResponse>(new FindCoordinatorRequest { CoordinatorKeys = ["g"] });
        cluster.Advance(15_000);
        Assert.Contains("cordoned", Assert.Single(cluster.Nodes[1].Conditions.Read()).Cause);

        Cordon("");
        cluster.Advance(5000);

        Assert.Empty(cluster.Nodes[1].Conditions.Read());
        Assert.True(cluster.Nodes[1].Image.Topics.TryGet("__consumer_offsets", out _));

        void Cordon(string directories)
        {
            IncrementalAlterConfigsRequest.AlterConfigsResource broker = new()
            {
                ResourceType = 4,
                ResourceName = "1",
                Configs = [new() { Name = "cordoned.log.dirs", Value = directories }],
            };
            cluster.Call<IncrementalAlterConfigsResponse>(new IncrementalAlterConfigsRequest { Resources = [broker] });
            cluster.Advance(1000);
        }
    }

    private static IEnumerable<string> Faults(ManualCluster cluster) =>
        InternalTopicHealth.FaultsOf(cluster.Nodes[1])?.Select(one => one.Text) ?? [];

    private static (int, int)? LookUp(ManualCluster cluster, string name, int node = 1)
    {
        cluster.Call<MetadataResponse>(
            new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = true }, node);
        return ShapeOf(cluster, name);
    }

    private static (int, int)? Create(ManualCluster cluster, CreateTopicsRequest.CreatableTopic topic)
    {
        var response = cluster.Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] });
        Assert.Equal(ErrorCode.None, response.Topics[0].ErrorCode);
        return ShapeOf(cluster, topic.Name);
    }

    private static (int, int)? ShapeOf(ManualCluster cluster, string name)
    {
        cluster.Advance(1000);
        return cluster.Nodes[1].Image.Topics.TryGet(name, out TopicImage? topic)
            ? (topic.Partitions.Count, topic.Partitions[0].Replicas.Length)
            : null;
    }
}
