using KRaftSharp.Client.Admin;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Copying;

/// <summary>The facts that a <see cref="CopyPlan"/> needs about the thing to copy: the chosen topics of a mirror's
/// source or of a backup, with the groups, ACLs and schemas that may belong to them.</summary>
internal sealed record Original(TopicPattern Pattern, IReadOnlyList<OriginalTopic> Topics)
{
    public IReadOnlyList<OriginalGroup> Groups { get; init; } = [];

    /// <summary>All ACLs of the cluster.</summary>
    public IReadOnlyList<AclBinding> Acls { get; init; } = [];

    public AclChoice AclChoice { get; init; }

    /// <summary>The schema ids of the original's registry. Null if its topic is copied too, or if there is none.
    /// </summary>
    public SchemaIds? Schemas { get; init; }

    /// <summary>The records that are known to be missing, and the parts that could not be read.</summary>
    public IReadOnlyList<PlanItem> Gaps { get; init; } = [];
}

/// <param name="Configs">The configs as DescribeConfigs lists them. Those with a built-in value may be absent.</param>
internal sealed record OriginalTopic(string Name, int Partitions, int Replicas, IReadOnlyList<ConfigEntry> Configs)
{
    public string NewName { get; init; } = Name;

    /// <summary>The size of each partition; empty if it is unknown.</summary>
    public IReadOnlyList<long> Sizes { get; init; } = [];
}

/// <summary>A group that has offsets in the chosen topics.</summary>
/// <param name="Configs">The configs that are not built in, or null if they could not be read.</param>
internal sealed record OriginalGroup(string Id, bool IsShare, IReadOnlyList<ConfigEntry>? Configs);

/// <summary>The ACLs that a copy includes: none, all but those of the cluster resource, or all.</summary>
internal enum AclChoice
{
    None,
    WithoutCluster,
    All,
}
