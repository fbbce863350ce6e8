using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Tests.Unit.Server.Mirroring;

/// <summary>A mirror of shop-.*, in which shop-orders follows the source and shop-done is promoted.</summary>
public sealed class AclPlanTests
{
    private static readonly AclScope Scope = new(
        new("shop-.*"), new Dictionary<string, string> { ["shop-orders"] = "shop-orders" },
        new HashSet<string> { "shop-done" }, TakesCluster: false);

    [Theory]
    [InlineData(AclResourceType.Topic, "shop-orders", false, true, true)]
    [InlineData(AclResourceType.Topic, "shop-future", false, true, true)]
    [InlineData(AclResourceType.Topic, "shop-done", false, false, false)]
    [InlineData(AclResourceType.Topic, "other", false, false, true)]
    [InlineData(AclResourceType.Topic, "*", false, false, true)]
    [InlineData(AclResourceType.Topic, "shop", true, false, true)]
    [InlineData(AclResourceType.Topic, "shop-d", true, false, false)]
    [InlineData(AclResourceType.Group, "any", false, false, true)]
    [InlineData(AclResourceType.Cluster, AclBinding.ClusterName, false, false, true)]
    public void Acl_ByItsResource_IsCopiedAndRemoved(
        AclResourceType type, string name, bool isPrefix, bool isCopied, bool isRemoved)
    {
        AclBinding acl = new(type, name, "User:a", AclOperation.Read)
        {
            PatternType = isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal,
        };

        AclPlan first = Plan([acl], [], []);

        Assert.Equal((isCopied, isCopied), (first.Add.Contains(acl), first.Made.Contains(AclPlan.KeyOf(acl))));
        Assert.Equal(isRemoved, Plan([], [acl], [AclPlan.KeyOf(acl)]).Remove.Contains(acl));
        Assert.DoesNotContain(AclPlan.KeyOf(acl), Plan([acl], [acl], []).Made);
        Assert.Empty(Plan([], [acl], []).Remove);
        Assert.Empty(Plan([], [], [AclPlan.KeyOf(acl)]).Made);
    }

    [Fact]
    public void Wildcard_ThatAnOlderReleaseCopied_IsNarrowedAlsoToThePromotedTopic()
    {
        AclBinding all = new(AclResourceType.Topic, "*", "User:a", AclOperation.Read);

        AclPlan plan = Plan([all], [all], [AclPlan.KeyOf(all)]);

        Assert.Equal([all], plan.Remove);
        Assert.Equal(["shop-orders", "shop-done"], plan.Add.Select(acl => acl.ResourceName));
        Assert.True(Plan([all], [.. plan.Add], [.. plan.Made]) is { Add: [], Remove: [] });
    }

    [Theory]
    [InlineData(AclResourceType.Group)]
    [InlineData(AclResourceType.TransactionalId)]
    public void ClientAcls_OfSomeTopics_AreThoseOfTheirUsersAndOutlastAPromotion(AclResourceType type)
    {
        AclBinding topic = new(AclResourceType.Topic, "shop-orders", "User:a", AclOperation.Read);
        AclBinding right = new(type, "shop", "User:a", AclOperation.All) { PatternType = AclPatternType.Prefixed };
        AclBinding limit = new(type, "shop-audit", "User:*", AclOperation.All) { Permission = AclPermission.Deny };
        AclBinding[] source =
            [topic, right, limit, right with { Principal = "User:b" }, limit with { ResourceName = "payroll" }];

        AclPlan plan = Plan(source, [], []);

        Assert.Equal([topic, right, limit], plan.Add);
        Assert.Equal(2, CopiedAcls.Of(source, [], Scope).Named.Count);
        Assert.Equal(source, CopiedAcls.Of(source, [], Scope with { Pattern = new(null) }).Wanted);
        AclScope promoted = new(
            Scope.Pattern, new Dictionary<string, string>(), new HashSet<string> { "shop-orders" }, false);
        Assert.Empty(AclPlan.Of(source, plan.Add, plan.Made, promoted, ["shop-orders"]).Remove);
    }

    private static AclPlan Plan(AclBinding[] source, AclBinding[] here, string[] made) =>
        AclPlan.Of(source, here, made, Scope, ["shop-done"]);
}
