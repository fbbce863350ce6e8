using System.Text.RegularExpressions;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Topics;
using static KRaftSharp.Client.Admin.AclOperation;
using AclRule = KRaftSharp.Quorum.Acls.AclRule;

namespace KRaftSharp.Operations;

/// <summary>Finds the ACLs that brokers store, as Kafka does, but that do not match what their author meant. For
/// example, the literal topic name <c>orders*</c> matches no topic, and the principal <c>alice</c> without <c>User:</c>
/// matches no client.</summary>
public static partial class AclWarnings
{
    private const string UserPrefix = "User:";

    /// <summary>Returns one sentence for each cause.</summary>
    public static string[] Of(params IEnumerable<AclBinding> acls) =>
    [
        .. acls
            .SelectMany(acl => new[] { OfPrincipal(acl), OfResource(acl), OfHost(acl.Host), OfOperation(acl) })
            .OfType<string>().Distinct(),
    ];

    /// <summary>Returns the operations that Kafka's tool accepts for a type of resource, in its order.</summary>
    public static AclOperation[] SupportedOn(AclResourceType type) => type switch
    {
        AclResourceType.Topic => [All, Read, Write, Create, Describe, Delete, Alter, DescribeConfigs, AlterConfigs],
        AclResourceType.Group => [All, Read, Describe, Delete, DescribeConfigs, AlterConfigs],
        AclResourceType.Cluster =>
            [All, Create, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, Alter, Describe],
        AclResourceType.TransactionalId => [All, Describe, Write, TwoPhaseCommit],
        AclResourceType.DelegationToken => [All, Describe],
        _ => [All, CreateTokens, DescribeTokens],
    };

    internal static bool IsSpacedSubject(string name) => SpacedSubject().IsMatch(name);

    private static string? OfPrincipal(AclBinding acl) => acl.Principal.Split(':', 2) switch
    {
        [not "User", ..] or [_] =>
            $"The principal '{acl.Principal}' never matches: that of every client starts with '{UserPrefix}'.",
        [_, "*"] => null,
        [_, var name] when name.Contains('*') =>
            $"The principal '{acl.Principal}' is no pattern: only '{AclRule.AnyPrincipal}' stands for several users.",
        [_, var name] when name.Length == 0 || name != name.Trim() =>
            $"The principal '{acl.Principal}' has an empty name, or a space at an end of it.",
        [_, var name] when IsSpacedSubject(name) =>
            $"The principal '{acl.Principal}' matches no certificate: a subject has no spaces around its commas.",
        _ => null,
    };

    private static string? OfResource(AclBinding acl)
    {
        (string name, bool isPrefix) = (acl.ResourceName, acl.PatternType == AclPatternType.Prefixed);
        return acl.ResourceType switch
        {
            _ when name == AclRule.Wildcard && !isPrefix => null,
            _ when name.Contains('*') && isPrefix =>
                $"The prefix '{name}' matches only names that contain this '*'. Leave it out, or use the literal "
                + "name '*' for all names.",
            _ when name.Contains('*') =>
                $"'{name}' is a literal name, in which '*' is no wildcard. Use a prefixed ACL without the '*'.",
            _ when name != name.Trim() => $"The name '{name}' starts or ends with a space.",
            AclResourceType.Topic when !TopicNames.IsValid(name) && !(isPrefix && name is "." or "..") =>
                $"'{name}' never matches a topic: names have only letters, digits, '.', '_' and '-'.",
            AclResourceType.User when !name.StartsWith(UserPrefix, StringComparison.Ordinal)
                && !(isPrefix && UserPrefix.StartsWith(name, StringComparison.Ordinal)) =>
                $"'{name}' never matches the owner of a token: write '{UserPrefix}' before the name.",
            _ => null,
        };
    }

    private static string? OfHost(string host) => host switch
    {
        "0.0.0.0" or "::" => $"The host '{host}' never matches: use '*' for all addresses.",
        _ when AclRule.CanMatchHost(host) => null,
        _ => $"The host '{host}' never matches: use an IP address, a CIDR block or '*'. Names are not resolved.",
    };

    // DELETE on the cluster gives no warning. Kafka's tool does not offer it, but the DeleteTopics request checks it.
    private static string? OfOperation(AclBinding acl) => SupportedOn(acl.ResourceType).Contains(acl.Operation)
        || acl is { ResourceType: AclResourceType.Cluster, Operation: Delete }
            ? null
            : $"No request needs the operation {acl.Operation} on a resource of type {acl.ResourceType}.";

    [GeneratedRegex(@"^[A-Z]+=.*[^\\](, +| ,)[A-Z]+=")]
    private static partial Regex SpacedSubject();
}
