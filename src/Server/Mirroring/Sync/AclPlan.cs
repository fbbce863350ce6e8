using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Server.Mirroring.Sync;

/// <summary>The changes that make this cluster's ACLs follow those of a source.</summary>
/// <param name="Made">The keys of the ACLs that may be the mirror's while the changes are in progress.</param>
internal sealed record AclPlan(List<AclBinding> Add, List<AclBinding> Remove, HashSet<string> Made)
{
    /// <param name="made">The keys of the ACLs that the mirror has created. It removes no others.</param>
    public static AclPlan Of(
        IReadOnlyCollection<AclBinding> source, IReadOnlyCollection<AclBinding> here, ICollection<string> made,
        AclScope scope)
    {
        List<AclBinding> add = [.. source.Except(here).Where(scope.Copies)];
        AclBinding[] own = [.. here.Where(acl => made.Contains(KeyOf(acl)))];
        return new AclPlan(add, [.. own.Except(source).Where(scope.Removes)], [.. own.Concat(add).Select(KeyOf)]);
    }

    public static string KeyOf(AclBinding acl)
    {
        string text = $"{(int)acl.ResourceType} {(int)acl.PatternType} {(int)acl.Operation} {(int)acl.Permission} "
            + $"{acl.ResourceName.Length} {acl.Principal.Length} {acl.ResourceName}{acl.Principal}{acl.Host}";
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
    }
}

/// <summary>The ACLs that belong to a mirror's topics. Those of groups and transactional ids always do, and those of
/// the cluster never.</summary>
/// <param name="Selects">True for a name that the mirror's pattern matches.</param>
/// <param name="Followed">The topics that follow the source.</param>
/// <param name="Detached">The topics that are stopped or writable, or were here before. Their ACLs stay as they are.
/// </param>
/// <param name="IsForAll">True if the mirror has no pattern.</param>
internal sealed record AclScope(
    Func<string, bool> Selects, HashSet<string> Followed, HashSet<string> Detached, bool IsForAll)
{
    public bool Copies(AclBinding acl) => acl switch
    {
        { ResourceType: AclResourceType.Cluster } => false,
        { ResourceType: not AclResourceType.Topic } => true,
        { PatternType: AclPatternType.Literal, ResourceName: not "*" } =>
            Selects(acl.ResourceName) && !Detached.Contains(acl.ResourceName),
        _ => Covers(acl, Followed) || (IsForAll && !Covers(acl, Detached)),
    };

    /// <summary>False for the ACL of a topic that clients may be using here, and of no topic that follows.</summary>
    public bool Removes(AclBinding acl) =>
        acl.ResourceType != AclResourceType.Topic || Covers(acl, Followed) || !Covers(acl, Detached);

    private static bool Covers(AclBinding acl, HashSet<string> topics) => acl switch
    {
        { PatternType: AclPatternType.Prefixed } =>
            topics.Any(topic => topic.StartsWith(acl.ResourceName, StringComparison.Ordinal)),
        { ResourceName: "*" } => topics.Count > 0,
        _ => topics.Contains(acl.ResourceName),
    };
}
