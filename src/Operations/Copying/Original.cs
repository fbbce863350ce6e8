using KRaftSharp.Client.Admin;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Copying;

/// <summary>The chosen topics of a mirror's source or of a backup, and all that may belong to them.</summary>
internal sealed record Original(TopicPattern Pattern, IReadOnlyList<OriginalTopic> Topics)
{
    public IReadOnlyList<OriginalGroup> Groups { get; init; } = [];

    /// <summary>All ACLs of the cluster.</summary>
    public IReadOnlyList<AclBinding> Acls { get; init; } = [];

    public AclChoice AclChoice { get; init; }

    /// <summary>The registry, if its topic does not come along.</summary>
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

internal enum AclChoice
{
    None,
    WithoutCluster,
    All,
}
