using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>The ACL that a user needs for each route: that of the matching Kafka request. The check precedes the
/// handler, so it also covers dry runs and hides whether a resource exists.</summary>
internal static class RouteRights
{
    private const string Topic = "{topic_name}";

    /// <exception cref="AdminHttpException">The caller lacks the right.</exception>
    public static void Check(AdminRoute route, AdminCall call)
    {
        if (call.Caller.User is null || Of(route) is not var (operation, parameter))
        {
            return;
        }

        // As in DeleteTopics, DELETE on the cluster covers every topic. It does not cover their records.
        if (parameter is null || (operation == AclOperation.Delete
            && route.Path.EndsWith(Topic, StringComparison.Ordinal) && call.Caller.Allows(operation)))
        {
            call.Caller.Require(operation);

            // The state of replicas has no Kafka request, but it includes leaders and offsets.
            if (route is { IsChange: false, Tag: "v1" } && route.Path.Contains(Topic, StringComparison.Ordinal))
            {
                call.Caller.Require(operation, AclResourceType.Topic, call.Route(Topic[1..^1]));
            }

            return;
        }

        AclResourceType type = parameter switch
        {
            Topic => AclResourceType.Topic,
            "{transactional_id}" => AclResourceType.TransactionalId,
            _ => AclResourceType.Group,
        };
        call.Caller.Require(operation, type, call.Route(parameter[1..^1]));
    }

    /// <summary>Returns the operation, and the path parameter that names the resource (null for the cluster). Returns
    /// null if the route filters its items, or leaves the decision to its Kafka request.</summary>
    private static (AclOperation Operation, string? Parameter)? Of(AdminRoute route)
    {
        AclOperation configs = route.IsChange ? AclOperation.AlterConfigs : AclOperation.DescribeConfigs;
        string[] path = route.Path.Replace(V3Scope.Root, "/v3", StringComparison.Ordinal)[1..].Split('/', ':');
        return (route.Method, path) switch
        {
            ("GET", ["v3"] or ["v3", "clusters" or "brokers"] or ["v3", "brokers", _]) => null,
            ("GET", [_, "topics" or "groups" or "consumer-groups" or "transactions" or "config-schema"]) => null,
            ("GET", ["v3", "topics", "-", "configs"] or ["v3", "brokers", _, "partition-replicas"]) => null,
            ("POST", ["v3", "topics"]) or (_, ["v1", "tokens" or "schema-registry" or "lists", ..]) => null,

            (_, ["v3", "topics", Topic, "configs", ..]) => (configs, Topic),
            (_, [_, "brokers", _, "configs" or "loggers", ..] or [_, "broker-configs" or "quotas", ..]
                or ["v1", "reassignments", "throttle"]) => (configs, null),

            ("GET", ["v3", .., "reassignment"] or ["v1", .., "replicas" or "story"]) => (AclOperation.Describe, null),
            ("GET", [_, "topics", Topic, ..]) when path.Any(part => part is "records" or "search" or "producers") =>
                (AclOperation.Read, Topic),
            ("GET", [_, "topics", Topic, ..]) => (AclOperation.Describe, Topic),
            ("POST", [_, "topics", Topic, "records", ..]) => (AclOperation.Write, Topic),
            ("POST", [_, "topics", Topic, "dead-letters", ..]) => (AclOperation.Read, Topic),
            ("PATCH", [_, "topics", Topic]) => (AclOperation.Alter, Topic),
            ("DELETE", [_, "topics", Topic] or [_, "topics", Topic, "records"]) => (AclOperation.Delete, Topic),

            ("GET", [_, "groups" or "consumer-groups" or "transactions", ['{', ..] id, ..]) =>
                (AclOperation.Describe, id),
            ("DELETE", [_, "groups" or "consumer-groups", var id]) => (AclOperation.Delete, id),
            ("POST", ["v1", "groups", var id, "offsets", "reset"]) => (AclOperation.Read, id),
            ("POST", ["v1", "transactions", var id, "abort"]) => (AclOperation.Write, id),

            _ => (route.IsChange ? AclOperation.Alter : AclOperation.Describe, null),
        };
    }
}
