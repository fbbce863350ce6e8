using KRaftSharp.Quorum.Acls;
using static KRaftSharp.Quorum.Acls.AclOperation;
using static KRaftSharp.Quorum.Acls.AclResourceType;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The ACLs that a user needs for a route: those of the matching Kafka request. The check precedes the
/// handler, so it also covers dry runs and hides whether a resource exists.</summary>
internal sealed class Right(params (AclOperation Operation, AclResourceType Type)[] needs)
{
    /// <summary>Needs no login.</summary>
    public static Right Open { get; } = new() { FixedRole = AdminRole.None };

    /// <summary>Needs a login. The handler filters its items, or its Kafka request decides.</summary>
    public static Right PerItem { get; } = new();

    /// <summary>Needs a login. The registry decides, because some of its POST requests only read.</summary>
    public static Right OfRegistry { get; } = new() { FixedRole = AdminRole.Reader };

    public static Right DescribeCluster { get; } = new((Describe, Cluster));

    public static Right AlterCluster { get; } = new((Alter, Cluster));

    public static Right DescribeClusterConfigs { get; } = new((DescribeConfigs, Cluster));

    public static Right AlterClusterConfigs { get; } = new((AlterConfigs, Cluster));

    /// <summary>Balancing changes both assignments and throttles.</summary>
    public static Right BalanceCluster { get; } = new((Alter, Cluster), (AlterConfigs, Cluster));

    /// <summary>The state of replicas has no Kafka request, but it includes a topic's leaders and offsets.</summary>
    public static Right DescribeReplicas { get; } = new((Describe, Cluster), (Describe, Topic));

    public static Right DescribeTopic { get; } = new((Describe, Topic));

    public static Right ReadTopic { get; } = new((Read, Topic));

    public static Right WriteTopic { get; } = new((Write, Topic));

    public static Right AlterTopic { get; } = new((Alter, Topic));

    /// <summary>As in DeleteTopics, DELETE on the cluster covers every topic, but not its records.</summary>
    public static Right DeleteTopic { get; } = new((Delete, Topic)) { IsCoveredByCluster = true };

    public static Right DeleteRecords { get; } = new((Delete, Topic));

    public static Right DescribeTopicConfigs { get; } = new((DescribeConfigs, Topic));

    public static Right AlterTopicConfigs { get; } = new((AlterConfigs, Topic));

    public static Right DescribeGroup { get; } = new((Describe, Group));

    public static Right ReadGroup { get; } = new((Read, Group));

    public static Right DeleteGroup { get; } = new((Delete, Group));

    public static Right DescribeTransaction { get; } = new((Describe, TransactionalId));

    public static Right WriteTransaction { get; } = new((Write, TransactionalId));

    /// <summary>The role that the holder of a token needs, if it does not follow from the HTTP method.</summary>
    public AdminRole? FixedRole { get; private init; }

    private bool IsCoveredByCluster { get; init; }

    /// <exception cref="AdminHttpException">The caller lacks the right.</exception>
    public void Check(AdminCall call)
    {
        foreach ((AclOperation operation, AclResourceType type) in needs)
        {
            bool isCovered = IsCoveredByCluster && call.Caller.Allows(operation);
            AclResourceType asked = isCovered ? Cluster : type;
            call.Caller.Require(operation, asked, NameOf(asked, call));
        }
    }

    private static string NameOf(AclResourceType type, AdminCall call) => type switch
    {
        Topic => call.Route("topic_name"),
        TransactionalId => call.Route("transactional_id"),
        Group when call.Http.Request.RouteValues.ContainsKey("consumer_group_id") => call.Route("consumer_group_id"),
        Group => call.Route("group_id"),
        _ => AdminCaller.ClusterName,
    };
}
