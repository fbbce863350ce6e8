using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class CopyRulesTests
{
    private const sbyte OnTopic = 1;
    private const sbyte OnBroker = 4;
    private const sbyte BuiltIn = 5;

    [Theory]
    [InlineData(null, "orders", true)]
    [InlineData(null, "_schemas", true)]
    [InlineData(null, "__consumer_offsets", false)]
    [InlineData(".*", "__remote_log_metadata", false)]
    [InlineData(null, "__debezium-heartbeat.shop", true)]
    [InlineData("a, orders", "orders", true)]
    [InlineData("eu-(a,b)", "eu-b", true)]
    [InlineData("a{1,2},b", "aa", true)]
    [InlineData("a[,-.]b", "a-b", true)]
    [InlineData("order", "orders", false)]
    [InlineData("a|orders", "orders", true)]
    [InlineData("a|orders", "a-orders", false)]
    [InlineData(@"\p{Lower}++", "orders", true)]
    public void Pattern_Name_MatchesOnlyAsAWhole(string? pattern, string topic, bool expected) =>
        Assert.Equal(expected, new TopicPattern(pattern).Matches(topic));

    [Theory]
    [InlineData(null, "")]
    [InlineData("orders|paymnts", "paymnts")]
    [InlineData("log.*, o(r|x)ders,x[|(],", "log.* x[|(]")]
    [InlineData("(?i)PAYMENTS|ORDERS", "")]
    public void Pattern_PartWithoutATopic_IsNamed(string? pattern, string expected) =>
        Assert.Equal(expected, string.Join(' ', new TopicPattern(pattern).Unmatched(["orders", "payments"])));

    [Fact]
    public void Pattern_AnyTextThatItAccepts_HasValidParts()
    {
        string[] pieces = [.. "a,|()[]^{}1* \\".Select(one => $"{one}"), @"\Q", @"\E", "(?i)", "{1,2}"];
        Prng random = new(5);
        for (int i = 0; i < 3000; i++)
        {
            string text = string.Concat(
                Enumerable.Range(0, random.Below(8)).Select(_ => pieces[random.Below(pieces.Length)]));

            Assert.True(
                Record.Exception(() => new TopicPattern(text)) is ArgumentException
                || Record.Exception(() => new TopicPattern(text).Unmatched(["a"])) is null,
                text);
        }
    }

    [Fact]
    public void Pattern_Glob_IsRejectedWithAnExample() =>
        Assert.Contains("logs-.*", Assert.Throws<ArgumentException>(() => new TopicPattern("*")).Message);

    [Fact]
    public void Configs_OfAnOlderKafka_KeepItsRetentionAndOurDurability()
    {
        CopiedConfigs copy = CopiedConfigs.Of(
        [
            Entry("retention.ms", "-1", OnBroker), Entry("cleanup.policy", "compact", BuiltIn),
            Entry("max.message.bytes", "5", OnTopic), Entry("segment.ms", "9", OnBroker),
            Entry("min.compaction.lag.ms", "7", OnBroker), Entry("delete.retention.ms", "86400000", BuiltIn),
            Entry("min.insync.replicas", "3", OnTopic), Entry("remote.storage.enable", "true", OnTopic),
            Entry("leader.replication.throttled.replicas", "*", OnTopic), Entry("local.retention.ms", "1", OnTopic),
            Entry("message.format.version", "2.1", OnTopic), Entry("segment.bytes", "100", OnTopic),
        ], ClusterDefaults.BuiltIn);

        Assert.Equal(
            [
                "cleanup.policy=compact", "max.message.bytes=5", "message.timestamp.type=CreateTime",
                "min.compaction.lag.ms=7", "retention.bytes=-1", "retention.ms=-1",
            ],
            copy.Values.Select(one => $"{one.Key}={one.Value}"));
        Assert.Equal(["message.format.version=2.1", "segment.bytes=100"], copy.Skipped);
        Assert.Equal(["min.insync.replicas", "segment.ms"], copy.Differing.Keys);
        Assert.True(copy.LacksStore);
    }

    [Fact]
    public void Configs_OfKafkaWithOneTimestampLimit_AcceptTheSameRecords() => Assert.Equal(
        $"{long.MaxValue}",
        CopiedConfigs.Of(
            [Entry("message.timestamp.difference.max.ms", $"{long.MaxValue}", BuiltIn)], ClusterDefaults.BuiltIn)
            .Values["message.timestamp.after.max.ms"]);

    [Fact]
    public void Configs_ChangedAndRemovedAtTheOriginal_FollowExceptThoseOfTheOperator()
    {
        ConfigResource topic = ConfigResource.Topic("orders");
        Dictionary<string, string> source = new() { ["retention.ms"] = "5" };
        Dictionary<string, string> here =
            new() { ["retention.ms"] = "6", ["segment.ms"] = "9", ["min.insync.replicas"] = "2" };
        FollowedConfigs configs = new([], _ => here);
        ConfigChange[] expected = [ConfigChange.Set("retention.ms", "5"), ConfigChange.Delete("segment.ms")];

        Assert.Equal(expected, configs.Follow(topic, source));
        Assert.Equal(expected, configs.Follow(topic, source)); // after a kill between the note and the change
        here = new() { ["retention.ms"] = "7", ["max.message.bytes"] = "8" };
        Assert.Empty(configs.Follow(topic, source));
        Assert.Empty(configs.Follow(topic, source));
        here.Remove("retention.ms");
        Assert.Equal(expected[..1], configs.Follow(topic, source));
    }

    [Theory]
    [InlineData(40, 40)]
    [InlineData(200, 100)]
    public void Offset_OfAnotherCluster_StaysInTheLogAndLosesItsEpoch(long committed, long expected) => Assert.Equal(
        new OffsetAndMetadata(expected, "text"), CopiedOffsets.Of(new OffsetAndMetadata(committed, "text", 7), 100));

    private static ConfigEntry Entry(string name, string value, sbyte source) => new(name, value, source, false, false);
}
