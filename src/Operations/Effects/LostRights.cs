using System.Net;
using System.Text.Json;
using KRaftSharp.Client.Admin;
using Acls = KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Operations.Effects;

/// <summary>An operation on a resource.</summary>
internal sealed record AclRight(AclOperation Operation, AclResourceType Type, string Name)
{
    public static AclRight OnCluster(AclOperation operation) =>
        new(operation, AclResourceType.Cluster, AclBinding.ClusterName);

    public override string ToString() => $"{JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{Operation}")} on "
        + (Type == AclResourceType.Cluster ? "the cluster" : $"{Type} '{Name}'");
}

/// <summary>Finds the rights that the caller or the cluster's own nodes would lose by a change of ACLs.</summary>
/// <remarks>One DENY on the cluster can take away the right to remove that same ACL, or stop replication. So this class
/// decides as the authorizer does, once with the ACLs before the change and once with those after it, and compares the
/// results.</remarks>
internal sealed class LostRights(
    IReadOnlyCollection<AclBinding> before, IReadOnlyCollection<AclBinding> after, NodeFacts node)
{
    private const int MaxListed = 3;

    private readonly Lazy<(Acls.AclIndex Before, Acls.AclIndex After)> _anywhere =
        new(() => (IndexOf(FromAnywhere(before)), IndexOf(FromAnywhere(after))));

    /// <param name="changed">The ACLs that are added or removed.</param>
    /// <param name="needed">The rights that the caller needs to repair the change, besides ALTER on the cluster.
    /// </param>
    public IEnumerable<Effect> Of(IReadOnlyCollection<AclBinding> changed, IEnumerable<AclRight> needed) =>
        changed.Count == 0 ? [] : [.. OfCaller(changed, needed), .. OfNodes(changed)];

    // If the client's address is unknown, an ALLOW for one host is taken to apply, and a DENY for one host is ignored.
    private static IEnumerable<AclBinding> FromAnywhere(IEnumerable<AclBinding> acls) => acls
        .Where(acl => acl.Host == "*" || acl.Permission == AclPermission.Allow).Select(acl => acl with { Host = "*" });

    // Invalid ACLs are left out, because the controller has not validated the new ones yet.
    private static Acls.AclIndex IndexOf(IEnumerable<AclBinding> acls) => acls
        .Where(acl => acl is { PatternType: AclPatternType.Literal or AclPatternType.Prefixed, ResourceName: not "" }
            && acl.Permission != AclPermission.Any)
        .Aggregate(Acls.AclIndex.Empty, (index, acl) => index.Add(new(
            (Acls.AclResourceType)acl.ResourceType, acl.ResourceName, (Acls.AclPatternType)acl.PatternType,
            acl.Principal, acl.Host, (Acls.AclOperation)acl.Operation, (Acls.AclPermission)acl.Permission)));

    private static string ListOf(AclRight[] rights) => string.Join(", ", rights.Take(MaxListed))
        + (rights.Length > MaxListed ? $" and {Amounts.Of(rights.Length - MaxListed, "more permission")}" : "");

    private IEnumerable<Effect> OfCaller(IEnumerable<AclBinding> changed, IEnumerable<AclRight> needed)
    {
        if (node.Caller is not { } caller || IsSuper(caller))
        {
            return [];
        }

        bool hasAddress = IPAddress.TryParse(node.Address, out IPAddress? address);
        var indexes = hasAddress ? (IndexOf(before), IndexOf(after)) : _anywhere.Value;
        if (Lost(needed.Prepend(AclRight.OnCluster(AclOperation.Alter))) is [_, ..] vital)
        {
            string unless = node.SuperUsers is null ? ", unless you are a super user" : "";
            return [Effect.Harm($"This locks you out{unless}: {caller} loses {ListOf(vital)}.")];
        }

        IEnumerable<AclRight> touched =
            from acl in changed
            from operation in AclWarnings.SupportedOn(acl.ResourceType)
            where operation != AclOperation.All
            select new AclRight(operation, acl.ResourceType, acl.ResourceName);
        return Lost(touched) is [_, ..] other ? [Effect.Loss($"Your own user {caller} loses {ListOf(other)}.")] : [];

        AclRight[] Lost(IEnumerable<AclRight> rights) =>
            [.. rights.Distinct().Where(right => Loses(indexes, caller, address ?? IPAddress.None, right))];
    }

    private IEnumerable<Effect> OfNodes(IReadOnlyCollection<AclBinding> changed)
    {
        AclRight right = AclRight.OnCluster(AclOperation.ClusterAction);
        AclBinding[] onCluster = [.. changed.Where(acl => acl.ResourceType == AclResourceType.Cluster)];
        IEnumerable<string> users = node.NodeUsers
            ?? [.. before.Where(acl => acl.ResourceType == AclResourceType.Cluster).Select(acl => acl.Principal)];
        return
            from user in onCluster.Length > 0 ? users.Distinct() : []
            where !IsSuper(user) && Loses(_anywhere.Value, user, IPAddress.None, right)
            select node.NodeUsers is not null
                ? Effect.Harm($"This stops the cluster: the nodes authenticate as {user}, who loses {right}.")

                // The nodes' users are unknown here. If a changed ACL names CLUSTER_ACTION itself for this user, the
                // user is probably a node's, because no other client needs that operation.
                : new Effect(
                    onCluster.Any(acl => acl.Principal == user && acl.Operation == right.Operation)
                        ? EffectKind.Harm
                        : EffectKind.Loss,
                    $"{user} loses {right}. If the nodes authenticate as this user, the cluster stops.");
    }

    private bool IsSuper(string principal) => node.SuperUsers?.Contains(principal) == true;

    private bool Loses(
        (Acls.AclIndex Before, Acls.AclIndex After) acls, string principal, IPAddress address, AclRight right)
    {
        Acls.AclResourceType type = (Acls.AclResourceType)right.Type;
        return Allows(acls.Before) && !Allows(acls.After);

        bool Allows(Acls.AclIndex index) =>
            index.Find(principal, address, (Acls.AclOperation)right.Operation, type, right.Name)?.IsAllow
            ?? (node.AllowsWithoutAcl && !index.HasRulesFor(type, right.Name));
    }
}
