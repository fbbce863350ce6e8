using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations;

/// <summary>The ACLs that a user asks for in the CLI or the console. It stands for each combination of its values: two
/// principals, one topic and the operations Read and Describe give four ACLs. A role, such as producer, can replace the
/// operations.</summary>
public sealed record AclRequest(
    IReadOnlyList<string> Principals, IReadOnlyList<(AclResourceType Type, string Name)> Resources,
    IReadOnlyList<AclOperation> Operations, ClientRoles Roles)
{
    /// <summary>Empty for all hosts.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    public AclPatternType PatternType { get; init; } = AclPatternType.Literal;

    public AclPermission Permission { get; init; } = AclPermission.Allow;

    /// <exception cref="ArgumentException">A part is missing, or does not fit the roles.</exception>
    /// <exception cref="FormatException">A principal has no type.</exception>
    public AclBinding[] ToBindings()
    {
        Require(
            Resources.Count > 0 && Principals.Count > 0 && (Operations.Count > 0 || !Roles.IsEmpty),
            "an ACL needs a resource, a principal, and an operation or the role producer or consumer");
        CheckRoles();
        IEnumerable<AclBinding> acls =
            from resource in Resources
            from principal in Principals.Select(KafkaPrincipal.Parse)
            from operation in Roles.IsEmpty ? Operations : Roles.OperationsOn(resource.Type)
            from host in Hosts.DefaultIfEmpty("*")
            select new AclBinding(resource.Type, resource.Name, principal.ToString(), operation)
            {
                PatternType = PatternType,
                Host = host,
                Permission = Permission,
            };
        return [.. acls.Distinct()];
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new ArgumentException(message);
        }
    }

    private void CheckRoles()
    {
        if (Roles.IsEmpty)
        {
            return;
        }

        Require(Operations.Count == 0, "a role has its own operations: give either operations or roles");
        Require(Permission == AclPermission.Allow, "a role cannot be denied: deny single operations");
        Require(Has(AclResourceType.Topic), "a producer or consumer needs a topic");
        Require(!Roles.IsConsumer || Has(AclResourceType.Group), "a consumer needs a group");
        foreach ((AclResourceType type, string name) in Resources)
        {
            Require(Roles.OperationsOn(type).Any(), $"the role has no use for {type} {name}");
        }
    }

    private bool Has(AclResourceType type) => Resources.Any(resource => resource.Type == type);
}
