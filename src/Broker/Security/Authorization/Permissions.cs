using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Security.Authorization;

/// <summary>The authorization decisions for one request of one caller.</summary>
/// <param name="Request">The name of the request in the audit log.</param>
internal readonly record struct Permissions(Authorizer Authorizer, Caller Caller, string Request, bool IsSilent = false)
{
    /// <summary>Decisions that are logged at TRACE only, because a denial is no error.</summary>
    internal Permissions Silent => this with { IsSilent = true };

    /// <summary>The request that gets a note of each denial, if there is one.</summary>
    public RequestContext? Context { get; init; }

    /// <summary>A value that is equal for two requests only if they have the same caller and meet the same ACLs.
    /// </summary>
    public object Basis => (Caller, Authorizer.Acls);

    public bool Allows(AclOperation operation, AclResourceType type, string name, int count = 1)
    {
        bool isAllowed = Authorizer.Decide(this, new AclAction(operation, type, name, count));
        if (!isAllowed && !IsSilent)
        {
            Context?.NewNote().Denied[type] = operation;
        }

        return isAllowed;
    }

    public bool AllowsCluster(AclOperation operation) =>
        Allows(operation, AclResourceType.Cluster, AclRule.ClusterName);

    /// <summary>True if the operation is allowed on some resource of the type (KIP-679).</summary>
    /// <remarks>Like Kafka, it first asks about a resource with the fixed name "hardcode". That answer covers super
    /// users and allow.everyone.if.no.acl.found.</remarks>
    public bool AllowsAny(AclOperation operation, AclResourceType type) =>
        Silent.Allows(operation, type, "hardcode") || Authorizer.HasAllowRule(Caller, operation, type);

    /// <summary>Clears the denied operations in an authorizedOperations field (KIP-430). The value for "not
    /// requested" has no operation bits and stays.</summary>
    public int Restrict(int operations, AclResourceType type, string name)
    {
        for (AclOperation operation = AclOperation.Read; operation <= AclOperation.TwoPhaseCommit; operation++)
        {
            int bit = 1 << (int)operation;
            if ((operations & bit) != 0 && !Silent.Allows(operation, type, name))
            {
                operations &= ~bit;
            }
        }

        return operations;
    }
}
