using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Manifests;

/// <summary>One difference between a file and a cluster: a row of the plan.</summary>
internal abstract record Step(string Place, string Action, string Kind, string Name, string Detail)
{
    internal sealed record CreateTopic(TopicEntry Topic, string Detail)
        : Step(Topic.Place, "create", "topic", Topic.Name, Detail);

    internal sealed record AddPartitions(TopicEntry Topic, string Detail)
        : Step(Topic.Place, "alter", "topic", Topic.Name, Detail);

    internal sealed record AlterConfigs(TopicEntry Topic, ConfigChange[] Changes, string Detail)
        : Step(Topic.Place, "alter", "topic", Topic.Name, Detail);

    /// <summary>A difference that <c>apply</c> does not remove.</summary>
    internal sealed record Conflict(TopicEntry Topic, string Detail, string Remedy)
        : Step(Topic.Place, "conflict", "topic", Topic.Name, Detail);

    internal sealed record AlterQuota(string Place, QuotaEntity Entity, string Key, double? Value, string Detail)
        : Step(Place, Value is null ? "remove" : "set", "quota", Entity.ToString(), Detail);

    internal sealed record AddAcl(string Place, AclBinding Acl, string Detail)
        : Step(Place, "add", "acl", Acl.Principal, Detail);

    internal sealed record RemoveAcl(string Place, AclBinding Acl, string Detail)
        : Step(Place, "remove", "acl", Acl.Principal, Detail);
}
