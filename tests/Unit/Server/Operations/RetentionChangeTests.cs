using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class RetentionChangeTests
{
    private const sbyte OfTopic = 1;
    private const sbyte OfBroker = 2;

    [Theory]
    [InlineData("retention.ms", "30", 70L, 700L)]
    [InlineData("retention.ms", "500", 0L, 0L)]
    [InlineData("retention.ms", "0", 100L, 1000L)]
    [InlineData("retention.bytes", "250", 75L, 750L)]
    [InlineData("retention.bytes", "5000", 0L, 0L)]
    [InlineData("cleanup.policy", "compact", 100L, 1000L)]
    [InlineData("cleanup.policy", "", 0L, 0L)]
    public async Task Estimate_StricterOrOtherPolicy_CountsTheRecords(string key, string value, long records, long size)
    {
        DataLoss? loss = await EstimateAsync(new Cluster(), ConfigResource.Topic("t"), ConfigChange.Set(key, value));

        Assert.Equal((records, size), (loss?.Records, loss?.Bytes));
    }

    [Theory]
    [InlineData("delete", "retention.ms", "-1")]
    [InlineData("delete", "cleanup.policy", "delete")]
    [InlineData("delete", "segment.ms", "1")]
    [InlineData("compact", "retention.ms", "1")]
    public async Task Estimate_ChangeThatDeletesNothingMore_IsNull(string policy, string key, string value) =>
        Assert.Null(await EstimateAsync(
            new Cluster { Topic = [Set("cleanup.policy", policy, OfTopic)] }, ConfigResource.Topic("t"),
            ConfigChange.Set(key, value)));

    [Theory]
    [InlineData("retention.bytes", "2500", 75L, 7500L)]
    [InlineData("retention.ms", "30", 70L, 7000L)]
    [InlineData("remote.storage.enable", "False", 90L, 9000L)]
    [InlineData("remote.storage.enable", "true", null, null)]
    [InlineData("local.retention.ms", "1", null, null)]
    [InlineData("remote.log.copy.disable", "true", null, null)]
    public async Task Estimate_TieredTopic_CountsTheRemoteRecords(string key, string value, long? records, long? size)
    {
        Cluster cluster = new() { Topic = [Set("remote.storage.enable", "true", OfTopic)] };

        DataLoss? loss = await EstimateAsync(cluster, ConfigResource.Topic("t"), ConfigChange.Set(key, value));

        Assert.Equal((records, size), (loss?.Records, loss?.Bytes));
    }

    [Fact]
    public async Task Estimate_LeaderReportsNoRemoteSize_IsNotTakenForNoLoss()
    {
        Cluster cluster = new() { Topic = [Set("remote.storage.enable", "true", OfTopic)], ReportsTiers = false };

        DataLoss? loss =
            await EstimateAsync(cluster, ConfigResource.Topic("t"), ConfigChange.Set("retention.bytes", "2500"));

        Assert.EndsWith("The effect on 100 records could not be measured.", Assert.Single(loss!.Sentences));
    }

    [Fact]
    public async Task Estimate_CompactedTopicGetsDeletion_AppliesItsOldLimitAndSkipsTheGap()
    {
        Cluster cluster = new()
        {
            Topic = [Set("cleanup.policy", "compact", OfTopic), Set("retention.ms", "40", OfTopic)],
            LogStart = 0,
        };

        DataLoss? loss = await EstimateAsync(cluster, ConfigResource.Topic("t"), ConfigChange.Delete("cleanup.policy"));

        Assert.Equal(60, loss?.Records);
    }

    [Fact]
    public async Task Estimate_DefaultOfAllBrokers_SparesOverrides()
    {
        ConfigChange change = ConfigChange.Set("log.retention.ms", "10");
        Cluster[] spared =
        [
            new() { Topic = [Set("retention.ms", "-1", OfTopic)] },
            new() { Broker = [Set("log.retention.ms", "-1", OfBroker)] },
        ];

        Assert.Equal(90, (await EstimateAsync(new Cluster(), ConfigResource.AllBrokers, change))?.Records);
        Assert.Null(await EstimateAsync(new Cluster(), ConfigResource.Broker(2), change));
        Assert.All(
            await Task.WhenAll(spared.Select(one => EstimateAsync(one, ConfigResource.AllBrokers, change))),
            Assert.Null);
    }

    [Fact]
    public async Task Estimate_FactsThatCannotBeRead_AreNotTakenForNoLoss()
    {
        Cluster hidden = new() { Topic = [Set("retention.ms", "1000", OfTopic)], Broker = null };

        DataLoss? reset = await EstimateAsync(hidden, ConfigResource.Topic("t"), ConfigChange.Delete("retention.ms"));
        DataLoss? offline = await EstimateAsync(
            hidden with { HasLeader = false }, ConfigResource.Topic("t"), ConfigChange.Set("retention.ms", "999"));

        Assert.Equal((null, null), (reset!.Records, offline!.Records));
        Assert.EndsWith(
            "could not be read. The effect on 100 records could not be measured.", Assert.Single(reset.Sentences));
    }

    [Theory]
    [InlineData("retention.ms", "9000000000")]
    [InlineData("cleanup.policy", "delete")]
    public async Task Estimate_TopicsConfigsCannotBeRead_IsAnUnknownLoss(string key, string value) =>
        Assert.True(
            await EstimateAsync(new Cluster { Topic = null }, ConfigResource.Topic("t"), ConfigChange.Set(key, value))
                is { Records: null });

    [Fact]
    public async Task Estimate_PartitionOnlyOnABrokerThatIsDown_CountsWithTheDefaultsOfAnother()
    {
        Cluster cluster = new()
        {
            Topic = [Set("retention.ms", "-1", OfTopic)],
            Broker = [Set("log.retention.ms", "30", OfBroker)],
            Partitions = 2,
        };

        DataLoss? loss = await EstimateAsync(cluster, ConfigResource.Topic("t"), ConfigChange.Delete("retention.ms"));

        Assert.Equal(140, loss?.Records);
    }

    private static ConfigEntry Set(string key, string value, sbyte source) =>
        new(key, value, source, false, false) { Synonyms = [new(key, value, source)] };

    private static Task<DataLoss?> EstimateAsync(Cluster cluster, ConfigResource resource, ConfigChange change) =>
        RetentionChange.EstimateAsync(cluster, resource, [change], DateTimeOffset.FromUnixTimeMilliseconds(1100));

    /// <summary>One partition on broker 1, with 10 bytes at each of the offsets and times 1000 to 1099. If it is
    /// tiered, each has 100 bytes, and the last ten are local.</summary>
    private sealed record Cluster : IRetentionCluster
    {
        public ConfigEntry[]? Topic { get; init; } = [];

        /// <summary>A further partition is like the first, but lies on a broker whose configs cannot be read.</summary>
        public int Partitions { get; init; } = 1;

        public ConfigEntry[]? Broker { get; init; } = [];

        public long LogStart { get; init; } = 1000;

        public bool HasLeader { get; init; } = true;

        public bool ReportsTiers { get; init; } = true;

        public Task<IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>>> ListReplicasAsync(string? topic) =>
            Each<TopicPartition, IReadOnlyList<int>>(
                Enumerable.Range(0, Partitions).Select(index => new TopicPartition("t", index)),
                one => [one.Partition + 1]);

        public Task<IReadOnlyDictionary<string, IReadOnlyList<ConfigEntry>>> DescribeConfigsAsync(
            ConfigResourceType type, IReadOnlyCollection<string> names, IReadOnlyCollection<string> keys)
        {
            IReadOnlyList<ConfigEntry>? entries = type == ConfigResourceType.Topic ? Topic : Broker;
            return Each(names.Where(name => entries is not null && name != "2"), _ => entries!);
        }

        public Task<TopicCopies?> FindCopiesAsync(IEnumerable<string> topics) =>
            Task.FromResult<TopicCopies?>(new(new()));

        public Task<IReadOnlyDictionary<TopicPartition, long>> ListOffsetsAsync(
            IReadOnlyDictionary<TopicPartition, OffsetSpec> specs) => Each(
                specs.Keys.Where(_ => HasLeader),
                one => specs[one].Timestamp switch
                {
                    -1 => 1100,
                    -2 => LogStart,
                    -4 => 1090,
                    >= 1100 => -1,
                    var time => Math.Max(time, 1000),
                });

        public Task<IReadOnlyDictionary<TopicPartition, long>> ListSizesAsync(
            IReadOnlyCollection<TopicPartition> partitions) => Each(partitions, _ => 1000L);

        public Task<IReadOnlyDictionary<TopicPartition, TierSizes>> ListTiersAsync(string? topic) =>
            Each<TopicPartition, TierSizes>(
                ReportsTiers ? [new("t", 0)] : [], _ => new("t", 0, 1000, 9500, 10_000, 0, null));

        private static Task<IReadOnlyDictionary<TKey, TValue>> Each<TKey, TValue>(
            IEnumerable<TKey> keys, Func<TKey, TValue> value)
            where TKey : notnull =>
            Task.FromResult<IReadOnlyDictionary<TKey, TValue>>(keys.ToDictionary(key => key, value));
    }
}
