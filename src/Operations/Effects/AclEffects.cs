using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the <see cref="Effect"/>s of a change of ACLs, so that the user can be told before it is made. It
/// names an ACL that exists already or can never match, a filter that matches nothing, the removal of all ACLs, and the
/// rights that the caller or the nodes would lose.</summary>
/// <param name="stored">All ACLs of the cluster.</param>
internal sealed class AclEffects(IReadOnlyCollection<AclBinding> stored, NodeFacts node)
{
    private const int MaxListed = 5;

    /// <summary>The rights that the caller needs to repair the change, besides ALTER on the cluster.</summary>
    public IReadOnlyList<AclRight> Needed { get; init; } = [];

    public IEnumerable<Effect> OfCreation(IReadOnlyCollection<AclBinding> added) =>
    [
        .. AclWarnings.Of(added).Select(Effect.Notice),
        .. added.Intersect(stored).Select(acl => Effect.Nothing(acl, $"Nothing to add: '{TextOf(acl)}' exists.")),
        .. Of(added, []),
    ];

    /// <param name="matches">The ACLs that each filter matches.</param>
    public IEnumerable<Effect> OfRemoval(IReadOnlyDictionary<AclFilter, IReadOnlyList<AclBinding>> matches) =>
    [
        .. matches.Where(one => one.Value.Count == 0).Select((one, index) => Effect.Nothing(
            one.Key, $"Nothing to remove: no ACL {TextOf(one.Key)}.{(index < MaxListed ? Nearest(one.Key) : "")}"
            + (one.Key.ResourceName == "*" ? " The name * selects only ACLs for *; omit it to select all." : ""))),
        .. from one in matches
           where one.Key is { ResourceName: not null, PatternType: AclPatternType.Any }
           from acl in one.Value
           where acl.PatternType == AclPatternType.Prefixed
           select Effect.Loss(
               $"This removes '{TextOf(acl)}', which is for all names that begin with '{acl.ResourceName}'."),
        .. Of([], [.. matches.Values.SelectMany(acls => acls).Distinct()]),
    ];

    public IEnumerable<Effect> Of(IReadOnlyCollection<AclBinding> added, IReadOnlyCollection<AclBinding> removed)
    {
        AclBinding[] after = [.. stored.Except(removed).Union(added)];
        if (removed.Count > 0 && after.Length == 0)
        {
            yield return Effect.Loss($"This removes every ACL of the cluster, {removed.Count} in all. Afterwards, "
                + (node.AllowsWithoutAcl ? "every user has all permissions." : "only super users have permissions."));
        }

        AclBinding[] denials = [.. after.Where(acl => acl.Permission == AclPermission.Deny)];
        foreach (AclBinding acl in added.Where(acl => acl.Permission == AclPermission.Allow))
        {
            if (Array.Find(denials, one => Covers(one, acl)) is { } denial)
            {
                yield return Effect.Notice($"'{TextOf(acl)}' has no effect while '{TextOf(denial)}' exists.");
            }
        }

        foreach (Effect effect in new LostRights(stored, after, node).Of([.. added, .. removed], Needed))
        {
            yield return effect;
        }
    }

    /// <summary>True if one ACL applies to every request to which the other does.</summary>
    private static bool Covers(AclBinding wide, AclBinding acl) =>
        wide.ResourceType == acl.ResourceType
        && (wide.Principal == "User:*" || wide.Principal == acl.Principal)
        && (wide.Host == "*" || wide.Host == acl.Host)
        && (wide.Operation == AclOperation.All || wide.Operation == acl.Operation)
        && (wide.PatternType == AclPatternType.Prefixed
            ? acl.ResourceName.StartsWith(wide.ResourceName, StringComparison.Ordinal)
            : wide.ResourceName == "*" || (wide.ResourceName, wide.PatternType) == (acl.ResourceName, acl.PatternType));

    private static string TextOf(AclBinding acl) => CopiedAcls.TextOf(acl);

    private static string TextOf(AclFilter filter)
    {
        string?[] parts =
        [
            filter.Principal is null ? null : $"principal '{filter.Principal}'",
            filter.Permission == AclPermission.Any ? null : $"permission {filter.Permission}",
            filter.Operation == AclOperation.Any ? null : $"operation {filter.Operation}",
            filter.ResourceType == AclResourceType.Any ? null : $"resource type {filter.ResourceType}",
            filter.ResourceName is null ? null : $"name '{filter.ResourceName}'",
            filter.PatternType == AclPatternType.Any ? null : $"pattern {filter.PatternType}",
            filter.Host is null ? null : $"host '{filter.Host}'",
        ];
        return parts.Any(part => part is not null) ? $"has {string.Join(", ", parts.OfType<string>())}" : "exists";
    }

    private string Nearest(AclFilter filter)
    {
        // In the search for the ACL that the user has meant, another operation or type counts like three mistyped
        // letters.
        const int OtherChoice = 3;
        return stored.MinBy(acl => Distance(filter.Principal, acl.Principal, "User:")
            + Distance(filter.ResourceName, acl.ResourceName) + Distance(filter.Host, acl.Host)
            + (filter.ResourceType == AclResourceType.Any || filter.ResourceType == acl.ResourceType ? 0 : OtherChoice)
            + (filter.Operation == AclOperation.Any || filter.Operation == acl.Operation ? 0 : OtherChoice))
            is { } nearest ? $" The nearest is '{TextOf(nearest)}'." : "";

        static int Distance(string? wanted, string name, string prefix = "") => wanted is null
            ? 0
            : Math.Min(SimilarNames.Distance(wanted, name), SimilarNames.Distance(prefix + wanted, name));
    }
}
