using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Copying;

/// <summary>The plans for generated pairs of clusters.</summary>
public sealed class CopyPlanTests
{
    private const int Seeds = 500;
    private const string SameDecision = "a copied topic has the decisions of its original";
    private const string NoOtherDecision = "no ACL is added for another topic";
    private const sbyte OnTopic = 1;
    private const sbyte OnBroker = 4;
    private const sbyte OnGroup = 8;

    private static readonly string[] Names = ["a", "ab", "abc", "b", "ba", "c"];
    private static readonly string[] Users = ["User:ann", "User:bob"];

    private static readonly (string Key, string BrokerKey, string[] Values)[] Keys =
    [
        ("max.message.bytes", "message.max.bytes", ["1000", "1048588", "9000000"]),
        ("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms", ["5", "9000000"]),
        ("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", ["5", "6"]),
        ("retention.ms", "log.retention.ms", ["-1", "7000"]),
        ("segment.ms", "log.roll.ms", ["8", "9"]),
        ("min.insync.replicas", "min.insync.replicas", ["1", "2"]),
        ("compression.type", "compression.type", ["gzip", "producer"]),
        ("streams.num.standby.replicas", "group.streams.num.standby.replicas", ["0", "1", "99"]),
    ];

    private static IEnumerable<ulong> AllSeeds =>
        Enumerable.Range(GeneratedValues.First(0), Seeds).Select(seed => (ulong)seed);

    [Fact]
    public void Acls_OfAnyChoice_KeepTheDecisionsOfCopiedAndOtherTopics() =>
        Assert.All(AllSeeds, seed => Assert.Null(AclViolation(seed, (_, planned) => planned)));

    [Fact]
    public void AclProperty_PlantedFault_IsViolated()
    {
        PlantedFaultAssert.CaughtBy(NoOtherDecision, Seeds, seed =>
            AclViolation(seed, (source, planned) => [.. planned, .. source.Where(CopiedAcls.IsWide)]));
        PlantedFaultAssert.CaughtBy(SameDecision, Seeds, seed =>
            AclViolation(seed, (_, planned) => planned.FindAll(acl => acl.Permission == AclPermission.Allow)));
    }

    [Fact]
    public void Acls_ThatChangeUnderAMirror_FollowAndThenRest() => Assert.All(AllSeeds, seed =>
    {
        Prng random = new(seed);
        (Original original, Destination cluster) = Clusters(random, renames: false);
        AclScope scope = new(
            original.Pattern, original.Topics.ToDictionary(one => one.Name, one => one.Name), cluster.OtherTopics,
            TakesCluster: false);
        (List<AclBinding> here, HashSet<string> made) = ([], []);
        for (int round = 0; round < 4; round++)
        {
            original = original with { Acls = [.. original.Acls.Skip(2), Acl(random), Acl(random)] };
            AclPlan plan = AclPlan.Of(original.Acls, here, made, scope, []);
            (here, made) = ([.. here.Except(plan.Remove), .. plan.Add], plan.Made);

            Assert.Null(AclViolation(original, cluster, here));
            Assert.True(AclPlan.Of(original.Acls, here, made, scope, []) is { Add: [], Remove: [] });
        }
    });

    [Fact]
    public void Item_OfAnyTopicOrGroup_IsCopiedOrNamedWithARemedy() => Assert.All(AllSeeds, seed =>
    {
        Prng random = new(seed);
        var broker = Keys.ToDictionary(key => key.BrokerKey, key => key.Values[random.Below(2)]);
        ConfigEntry[] configs = Array.ConvertAll(Keys, key => Entry(
            key.Key, Pick(random, key.Values), Pick(random, OnBroker, key == Keys[^1] ? OnGroup : OnTopic)));
        ConfigEntry tiered = Entry("remote.storage.enable", Pick(random, "true", "false"));
        OriginalTopic topic = new("a", 1, random.Between(1, 3), [.. configs[..^1], tiered, Entry("vendor.key", "1")]);
        OriginalGroup group = new("g", Pick(random, true, false), configs[^1..]);
        GroupListing ours =
            new("g", Pick(random, GroupType.Share, GroupType.Streams), Pick(random, "Empty", "Stable"), "", 1);
        Destination here = new() { Defaults = new(broker, Pick(random, true, false)), Replicas = 2, Groups = [ours] };

        CopyPlan plan = CopyPlan.Of(new(new TopicPattern(null), [topic]) { Groups = [group] }, here);

        string named = string.Join('\n', PlanText.Lines(plan.Named.Except(plan.With(PlanResults.Copied))));
        Dictionary<string, string> set = plan.Configs.Values.SelectMany(values => values).ToDictionary();
        Assert.All(Keys.Zip(configs), one => Assert.NotEqual(
            set.GetValueOrDefault(one.First.Key, broker[one.First.BrokerKey]) == one.Second.Value,
            named.Contains(one.First.Key)));
        Assert.True(long.Parse(set.GetValueOrDefault(Keys[0].Key, broker[Keys[0].BrokerKey]), null)
            >= long.Parse(configs[0].Value!, null));
        Assert.Equal(
            (tiered.Value == "true" && here.Defaults.HasStore, tiered.Value == "true" && !here.Defaults.HasStore),
            (set.ContainsKey(tiered.Name), named.Contains("no object store")));
        Assert.Contains("vendor.key", named);
        Assert.Equal(topic.Replicas > 2, named.Contains("2 replicas here"));
        Assert.Equal(
            ours.State == "Stable" || group.IsShare != (ours.Type == GroupType.Share), named.Contains("lost: group g"));
        Assert.All(plan.Named, item => Assert.NotEmpty(item.Remedy!));
    });

    [Theory]
    [InlineData(3, 1, 5, 3, "2")]
    [InlineData(5, 1, 3, 3, "2")]
    [InlineData(3, 1, 2, 2, null)]
    [InlineData(3, 1, 1, -1, null)]
    [InlineData(2, 3, 3, -1, "2")]
    public void Replicas_AndTheirMinimum_AreCopiedWhereTheBrokersHoldThem(
        int original, int byDefault, int brokers, int factor, string? minimum)
    {
        OriginalTopic topic = new("a", 1, original, [Entry("min.insync.replicas", "2", OnBroker)]);
        Destination here = new() { Replicas = byDefault, MaxReplicas = brokers };

        CopyPlan plan = CopyPlan.Of(new(new TopicPattern(null), [topic]), here);

        Assert.Equal(factor, here.FactorOf(topic));
        Assert.Equal(minimum, plan.Configs[ConfigResource.Topic("a")].GetValueOrDefault("min.insync.replicas"));
        Assert.Equal((brokers < original ? 1 : 0) + (minimum is null ? 1 : 0), plan.Named.Count());
    }

    /// <param name="room">The gigabytes of each disk, for two replicas of two partitions of 10 gigabytes.</param>
    [Theory]
    [InlineData(new[] { 20, 20 }, false, true)]
    [InlineData(new[] { 20, 19 }, false, false)]
    [InlineData(new[] { 90, 9 }, false, false)]
    [InlineData(new[] { 2, 2 }, true, true)]
    [InlineData(new[] { 1, 2 }, true, false)]
    public void Room_ForATieredTopic_DependsOnTheStore(int[] room, bool hasStore, bool fits)
    {
        OriginalTopic topic = new("a", 2, 2, [Entry("remote.storage.enable", "true"), Entry("local.retention.ms", "1")])
        {
            Sizes = [10L << 30, 10L << 30],
        };
        Destination here = new()
        {
            Defaults = new(new Dictionary<string, string>(), hasStore),
            Replicas = 2,
            Room = Array.ConvertAll(room, gigabytes => (long)gigabytes << 30),
        };

        Assert.Equal(fits, !CopyPlan.Of(new(new TopicPattern(null), [topic]), here).With(PlanResults.NoRoom).Any());
    }

    [Theory]
    [InlineData("a", "_schemas", "TopicNameStrategy", null)]
    [InlineData("a", "other", "TopicNameStrategy", "the registry is not copied")]
    [InlineData("b", "_schemas", "TopicNameStrategy", "under its new name")]
    [InlineData("b", "_schemas", "RecordNameStrategy", null)]
    [InlineData("a", "_schemas", "com.example.Strategy", "confluent.value.schema.validation is 'false' here")]
    public void Validation_ThatWouldRefuseTheOriginalsProducers_IsNamed(
        string newName, string alsoCopied, string strategy, string? warning)
    {
        ConfigEntry[] configs =
        [
            Entry("confluent.value.schema.validation", "true"),
            Entry("confluent.value.subject.name.strategy", strategy),
        ];
        OriginalTopic[] topics = [new("a", 1, 1, configs) { NewName = newName }, new(alsoCopied, 1, 1, [])];

        CopyPlan plan = CopyPlan.Of(new(new TopicPattern(null), topics), new() { Replicas = 1 });

        Assert.Equal(warning is null, !plan.Named.Any());
        Assert.Contains(warning ?? "", string.Concat(plan.Named.Select(item => item.Detail)));
    }

    private static ConfigEntry Entry(string key, string value, sbyte source = OnTopic) =>
        new(key, value, source, false, false);

    private static T Pick<T>(Prng random, params T[] values) => values[random.Below(values.Length)];

    private static AclBinding Acl(Prng random)
    {
        string name = Pick<string>(random, [.. Names, "*"]);
        return new(AclResourceType.Topic, name, Pick<string>(random, [.. Users, "User:*"]), AclOperation.Read)
        {
            PatternType = name != "*" && random.Below(2) == 0 ? AclPatternType.Prefixed : AclPatternType.Literal,
            Permission = random.Below(3) == 0 ? AclPermission.Deny : AclPermission.Allow,
        };
    }

    private static (Original, Destination) Clusters(Prng random, bool renames)
    {
        TopicPattern pattern = new(Pick(random, null, "a.*", "ab|b"));
        HashSet<string> others = [.. Names[..^1].Where(_ => random.Below(5) == 0)];
        OriginalTopic[] topics =
        [
            .. Names[..^1].Except(others).Where(name => pattern.Matches(name) && random.Below(4) > 0).Select(
                (name, i) => new OriginalTopic(name, 1, 1, []) { NewName = renames && i == 0 ? Names[^1] : name }),
        ];
        AclBinding[] acls = [.. Enumerable.Range(0, random.Below(7)).Select(_ => Acl(random))];
        return (new(pattern, topics) { Acls = acls, AclChoice = AclChoice.All }, new() { OtherTopics = others });
    }

    private static string? AclViolation(
        ulong seed, Func<IReadOnlyList<AclBinding>, List<AclBinding>, List<AclBinding>> fault)
    {
        (Original original, Destination here) = Clusters(new Prng(seed), renames: seed % 3 == 0);
        return AclViolation(original, here, fault(original.Acls, CopyPlan.Of(original, here).Acls));
    }

    private static string? AclViolation(Original original, Destination here, List<AclBinding> copied)
    {
        IEnumerable<string> others = Names.Where(name => !original.Pattern.Matches(name))
            .Except(original.Topics.Select(topic => topic.NewName)).Concat(here.OtherTopics);
        if (others.Any(name => Users.Any(user => Decision(copied, user, name) is not null)))
        {
            return NoOtherDecision;
        }

        return original.Topics.All(topic => Users.All(
            user => Decision(original.Acls, user, topic.Name) == Decision(copied, user, topic.NewName)))
            ? null
            : SameDecision;
    }

    /// <summary>Returns null if no ACL applies. A DENY wins.</summary>
    private static bool? Decision(IEnumerable<AclBinding> acls, string user, string topic) => acls
        .Where(acl => acl.Principal == user || acl.Principal == "User:*")
        .Where(acl => acl.ResourceName == "*" || acl.ResourceName == topic || (
            acl.PatternType == AclPatternType.Prefixed && topic.StartsWith(acl.ResourceName, StringComparison.Ordinal)))
        .Min(acl => (bool?)(acl.Permission == AclPermission.Allow));
}
