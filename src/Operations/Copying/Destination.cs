using KRaftSharp.Client.Admin;
using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Copying;

/// <summary>The facts that a <see cref="CopyPlan"/> needs about the cluster into which a mirror or a restore copies.
/// "Here" means this cluster.</summary>
internal sealed record Destination
{
    public ClusterDefaults Defaults { get; init; } = ClusterDefaults.BuiltIn;

    /// <summary>The default replication factor; below 1 if it is unknown.</summary>
    public int Replicas { get; init; }

    /// <summary>The number of replicas that the running brokers can take of a new topic; 0 if it is unknown.</summary>
    public int MaxReplicas { get; init; }

    /// <summary>The replication factors of the topics that already exist here.</summary>
    public Dictionary<string, int> TopicReplicas { get; init; } = [];

    /// <summary>The configs that somebody has set here on a copied topic or a group. The plan does not overwrite them.
    /// </summary>
    public Dictionary<ConfigResource, Dictionary<string, string>> OwnConfigs { get; init; } = [];

    /// <summary>The topics that do not belong to the copy.</summary>
    public IReadOnlySet<string> OtherTopics { get; init; } = new HashSet<string>();

    public IReadOnlyList<GroupListing> Groups { get; init; } = [];

    /// <summary>True for a mirror, under which a group can move to this cluster before the topics do. That its offsets
    /// are not copied is then no loss.</summary>
    public bool GroupsMayMoveFirst { get; init; }

    public IReadOnlyList<AclBinding> Acls { get; init; } = [];

    /// <summary>Null if the registry was not read.</summary>
    public SchemaIds? Schemas { get; init; }

    /// <summary>For each disk, its free bytes plus those that the copied topics already use there. Empty if any disk
    /// does not report its free space.</summary>
    public IReadOnlyList<long> Room { get; init; } = [];

    /// <summary>The parts that could not be read.</summary>
    public IReadOnlyList<PlanItem> Gaps { get; init; } = [];

    /// <summary>Returns the original's replication factor, as far as the brokers allow, and never less than the
    /// default.</summary>
    public int ReplicasOf(OriginalTopic topic) =>
        TopicReplicas.GetValueOrDefault(topic.NewName, Math.Max(Replicas, Math.Min(topic.Replicas, MaxReplicas)));

    /// <summary>Returns the replication factor for CreateTopics, in which -1 stands for the default.</summary>
    public short FactorOf(OriginalTopic topic) => (short)(ReplicasOf(topic) > Replicas ? ReplicasOf(topic) : -1);

    /// <remarks>A copy with fewer replicas than its original must still take writes while a broker restarts.</remarks>
    public CopiedConfigs ConfigsOf(OriginalTopic topic) => CopiedConfigs.Of(
        topic.Configs, Defaults, maxInSync: ReplicasOf(topic) - (ReplicasOf(topic) < topic.Replicas ? 1 : 0));
}
