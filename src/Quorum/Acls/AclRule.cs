using System.Net;

namespace KRaftSharp.Quorum.Acls;

/// <summary>One ACL, with its host parsed, so that the authorizer can match requests against it.</summary>
public sealed record AclRule(
    AclResourceType ResourceType, string ResourceName, AclPatternType PatternType, string Principal, string Host,
    AclOperation Operation, AclPermission Permission)
{
    /// <summary>The host, or the literal resource name, that matches all.</summary>
    public const string Wildcard = "*";

    /// <summary>The principal that matches all principals, of any type.</summary>
    public const string AnyPrincipal = "User:*";

    /// <summary>The name of the only resource of type Cluster.</summary>
    public const string ClusterName = "kafka-cluster";

    private readonly AddressRange? _addresses = AddressRange.TryParse(Host);

    public string Host { get; } = Host;

    public bool IsAllow => Permission == AclPermission.Allow;

    /// <summary>False for a host name or malformed text.</summary>
    public static bool CanMatchHost(string host) => host == Wildcard || AddressRange.TryParse(host) is not null;

    internal bool Covers(AclOperation operation, IPAddress address) =>
        (Operation == operation || Operation == AclOperation.All || (IsAllow && Implies(operation)))
        && (Host == Wildcard || _addresses?.Contains(address) == true);

    private bool Implies(AclOperation operation) => operation switch
    {
        AclOperation.Describe =>
            Operation is AclOperation.Read or AclOperation.Write or AclOperation.Delete or AclOperation.Alter,
        AclOperation.DescribeConfigs => Operation == AclOperation.AlterConfigs,
        _ => false,
    };
}
