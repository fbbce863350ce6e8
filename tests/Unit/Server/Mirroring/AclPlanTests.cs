using KRaftSharp.Client.Admin;
using KRaftSharp.Server.Mirroring.Sync;

namespace KRaftSharp.Tests.Unit.Server.Mirroring;

/// <summary>A mirror of shop-.*, in which shop-orders follows the source and shop-done is promoted.</summary>
public sealed class AclPlanTests
{
    private static readonly AclScope Scope = new(
        name => name.StartsWith("shop-", StringComparison.Ordinal), ["shop-orders"], ["shop-done"], IsForAll: false);

    [Theory]
    [InlineData(AclResourceType.Topic, "shop-orders", false, true, true)]
    [InlineData(AclResourceType.Topic, "shop-future", false, true, true)]
    [InlineData(AclResourceType.Topic, "shop-done", false, false, false)]
    [InlineData(AclResourceType.Topic, "other", false, false, true)]
    [InlineData(AclResourceType.Topic, "*", false, true, true)]
    [InlineData(AclResourceType.Topic, "shop", true, true, true)]
    [InlineData(AclResourceType.Topic, "shop-d", true, false, false)]
    [InlineData(AclResourceType.Group, "any", false, true, true)]
    [InlineData(AclResourceType.Cluster, AclBinding.ClusterName, false, false, true)]
    public void Acl_ByItsResource_IsCopiedAndRemoved(
        AclResourceType type, string name, bool isPrefix, bool isCopied, bool isRemoved)
    {
        AclBinding acl = new(type, name, "User:a", AclOperation.Read)
        {
            PatternType = isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal,
        };

        AclPlan first = AclPlan.Of([acl], [], [], Scope);

        Assert.Equal((isCopied, isCopied), (first.Add.Contains(acl), first.Made.Contains(AclPlan.KeyOf(acl))));
        Assert.Equal(isRemoved, AclPlan.Of([], [acl], [AclPlan.KeyOf(acl)], Scope).Remove.Contains(acl));
        Assert.Empty(AclPlan.Of([acl], [acl], [], Scope).Made);
        Assert.Empty(AclPlan.Of([], [acl], [], Scope).Remove);
        Assert.Empty(AclPlan.Of([], [], [AclPlan.KeyOf(acl)], Scope).Made);
    }
}
