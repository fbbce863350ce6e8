using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class EffectTests
{
    private static readonly NodeFacts Ci = new("User:ci", "10.0.0.1", ["User:root"], ["User:root"]);

    [Theory]
    [InlineData("", "retention.ms=1", "Mistake", "is not known. Did you mean 'log.retention.ms'")]
    [InlineData("", "my.plugin.level=1", "Notice", "it is not known to brokers.")]
    [InlineData("", "kraftsharp.balance.enabled=true", "Mistake", "Did you mean 'kraftsharp.balance.enable'?")]
    [InlineData("", "kraftsharp.cluster.name=a", "Notice", "only from its config file")]
    [InlineData("", "num.io.threads=1", "Notice", "no effect: a reason")]
    [InlineData("", "log.retenion.ms", "Nothing", "Did you mean 'log.retention.ms'?")]
    [InlineData("", "kraftsharp.old", null, "")]
    [InlineData("", "listener.name.in.plain.sasl.jaas.config=x", null, "")]
    [InlineData("t", "retenion.ms", "Nothing", "Did you mean 'retention.ms'?")]
    [InlineData("t", "log.retention.hours", "Nothing", "Did you mean 'retention.ms'?")]
    [InlineData("t", "segment.ms", "Nothing", "is not set on topic 't'. Its value is the default of all brokers")]
    [InlineData("t", "vendor.key", "Nothing", "is not set")]
    [InlineData("t", "retention.ms=+5", "Nothing", "is already '5'")]
    [InlineData("t", "segment.ms=7", null, "")]
    [InlineData("t", "retention.ms", null, "")]
    public void Config_Change_HasItsEffect(string topic, string change, string? kind, string text)
    {
        ConfigEntry[] current = topic.Length == 0
            ? [new("kraftsharp.old", null, 3, true, true)]
            :
            [
                new("retention.ms", "5", 1, false, false), new("segment.ms", "7", 3, false, false),
                new("vendor.key", "", 5, false, false),
            ];

        AssertOne(kind, text, ConfigEffects.Of(
            topic.Length == 0 ? ConfigResource.AllBrokers : ConfigResource.Topic(topic), current,
            [change.Split('=') is [var key, var value] ? ConfigChange.Set(key, value) : ConfigChange.Delete(change)],
            new(IgnoredKeys: new Dictionary<string, string> { ["num.io.threads"] = "a reason" })));
    }

    [Theory]
    [InlineData(ConfigResourceType.Topic, "retention.hours", "24", "retention.ms=24h")]
    [InlineData(ConfigResourceType.Topic, "retention.days", "-1", "retention.ms=-1")]
    [InlineData(ConfigResourceType.Topic, "log.roll.hours", "2", "segment.ms=2h")]
    [InlineData(ConfigResourceType.Topic, "retention.gb", "5", "retention.bytes=5GB")]
    [InlineData(ConfigResourceType.Broker, "log.retention.minutes", "90", "log.retention.ms=90m")]
    public void Suggest_KeyInAnotherUnit_KeepsTheAmount(
        ConfigResourceType type, string key, string value, string setting) =>
        Assert.Equal($"Did you mean '{setting}'?", ConfigEffects.Suggest(type, [(key, value)]));

    [Fact]
    public void Topic_InUse_NamesItsReadersAndWriters() => AssertOne(
        "Loss", "the groups billing and shipping read it; the client shop just wrote to it.",
        TopicEffects.OfUse("t", ["shipping", "billing", "billing"], ["shop"]));

    [Theory]
    [InlineData("user", "User:shop", "Use the user 'shop'")]
    [InlineData("user", "*", "For all, use the name 'default'")]
    [InlineData("client-id", "<default>", "For all, use the name 'default'")]
    [InlineData("client-id", "shop-*", "no wildcard")]
    [InlineData("user", "shop ", "with a space")]
    [InlineData("user", "CN=shop, O=Inc", "no spaces around its commas")]
    [InlineData("ip", "0.0.0.0", "no client has this address")]
    [InlineData("user", "default", "")]
    [InlineData("user", "CN=shop,O=Inc", "")]
    public void Quota_Name_IsNamedIfItMatchesNobody(string type, string name, string text) => AssertOne(
        text.Length == 0 ? null : "Notice", text,
        new QuotaEffects(new(), "the name 'default'").OfNames(new([new(type, name)])));

    [Theory]
    [InlineData("ci all", "-ci all", "Harm", "This locks you out: User:ci loses ALTER on the cluster")]
    [InlineData("ci all", "+ci alter deny", "Harm", "locks you out")]
    [InlineData("ci all", "+* all deny", "Harm", "locks you out")]
    [InlineData("* alter", "-* alter", "Harm", "locks you out")]
    [InlineData("ci all", "-ci all,+ci all 10.0.0.2", "Harm", "locks you out")]
    [InlineData("ci all", "-ci all,+ci all 10.0.0.0/8", null, "")]
    [InlineData("ci all", "+ci alter deny 10.0.0.2", null, "")]
    [InlineData("ci all", "-ci all,+ci alter", "Loss", "Your own user User:ci loses CREATE on the cluster")]
    [InlineData("ci all,a alter deny", "+a alter", "Notice", "has no effect while 'Deny User:a Alter")]
    [InlineData("ci all,* create deny", "+a create 10.0.0.2", "Notice", "has no effect while 'Deny User:* Create")]
    [InlineData("ci all,a alter deny", "+a all", null, "")]
    [InlineData("ci all,a alter deny 10.0.0.2", "+a alter", null, "")]
    [InlineData("ci all,a alter deny", "+a alter,-a alter deny", null, "")]
    [InlineData("ci all,old all", "-old all", null, "")]
    public void Acls_Change_IsJudgedByTheCallersRights(string stored, string change, string? kind, string text) =>
        AssertOne(kind, text, Change(Ci, $"{stored},other read", change));

    [Fact]
    public void Acls_ChangeBySuperUser_IsJudgedByTheNodesAndByWhatIsLeft()
    {
        NodeFacts root = Ci with { Caller = "User:root" };

        AssertOne(null, "", Change(root, "root all,node all", "-root all"));
        AssertOne("Loss", "every ACL of the cluster, 2 in all", Change(root, "root all,a all", "-root all,-a all"));
        AssertOne(
            "Harm", "the nodes authenticate as", Change(root with { NodeUsers = ["User:n"] }, "n all,a all", "-n all"));
        root = root with { NodeUsers = null };
        AssertOne("Loss", "If the nodes authenticate as", Change(root, "n all,a all", "-n all"));
        AssertOne("Harm", "If the nodes authenticate as", Change(root, "n clusterAction,a all", "-n clusterAction"));
    }

    [Fact]
    public void Acls_FirstOneOfAnOpenCluster_LocksTheCallerOut()
    {
        AssertOne("Harm", "locks you out", Change(Ci with { AllowsWithoutAcl = true }, "", "+other describe"));
        AssertOne(null, "", Change(Ci with { AllowsWithoutAcl = true }, "", "+other describe,+ci all"));
    }

    [Theory]
    [InlineData("User:alcie")]
    [InlineData("alice")]
    public void Acls_FilterWithoutAMatch_NamesTheNearest(string principal) => AssertOne(
        "Nothing", "The nearest is 'Allow User:alice All",
        new AclEffects([Acl("al all"), Acl("alice all"), Acl("bob all")], Ci).OfRemoval(
            new Dictionary<AclFilter, IReadOnlyList<AclBinding>> { [new() { Principal = principal }] = [] }));

    [Theory]
    [InlineData(AclPatternType.Any, "Loss", "all names that begin with 'demo'")]
    [InlineData(AclPatternType.Prefixed, null, "")]
    public void Acls_FilterByName_NamesAPrefixThatItDoesNotAskFor(AclPatternType pattern, string? kind, string text)
    {
        AclBinding acl =
            new(AclResourceType.Topic, "demo", "User:a", AclOperation.Read) { PatternType = AclPatternType.Prefixed };
        AclFilter filter = new() { ResourceName = "demo", PatternType = pattern };

        AssertOne(kind, text, new AclEffects([Acl("ci all"), acl], Ci).OfRemoval(
            new Dictionary<AclFilter, IReadOnlyList<AclBinding>> { [filter] = [acl] }));
    }

    private static IEnumerable<Effect> Change(NodeFacts node, string stored, string change)
    {
        ILookup<char, AclBinding> acls = change.Split(',').ToLookup(one => one[0], one => Acl(one[1..]));
        return new AclEffects([.. stored.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Acl)], node)
            .Of([.. acls['+']], [.. acls['-']]);
    }

    /// <param name="text">A user and an operation on the cluster; then "deny", a host, or both.</param>
    private static AclBinding Acl(string text)
    {
        string[] words = text.Split(' ');
        AclOperation operation = Enum.Parse<AclOperation>(words[1], ignoreCase: true);
        return new(AclResourceType.Cluster, AclBinding.ClusterName, $"User:{words[0]}", operation)
        {
            Permission = words.Contains("deny") ? AclPermission.Deny : AclPermission.Allow,
            Host = char.IsDigit(words[^1][0]) ? words[^1] : "*",
        };
    }

    [Theory]
    [InlineData("3", "3", "Loss", "the only copy of 1 partition (t-0)")]
    [InlineData("13", "3", "Loss", "No other replica is in sync for 1 partition (t-0)")]
    [InlineData("13", "", "Loss", "No other replica is in sync")]
    [InlineData("13", "1", null, "")]
    [InlineData("1", "1", null, "")]
    public void Unregistering_ByTheOtherReplicas_NamesTheLastCopies(
        string replicas, string isr, string? kind, string text)
    {
        ReplicaSet partition = new("t-0", [.. replicas.Select(id => id - '0')], [.. isr.Select(id => id - '0')]);

        AssertOne(
            kind, text,
            BrokerEffects.OfRemoval(3, isRunning: false, [partition]).Where(one => one.Kind != EffectKind.Notice));
    }

    private static void AssertOne(string? kind, string text, IEnumerable<Effect> effects)
    {
        Effect? effect = effects.SingleOrDefault();
        Assert.True(effect?.Kind.ToString() == kind && (effect?.Text ?? "").Contains(text), $"{effect}");
    }
}
