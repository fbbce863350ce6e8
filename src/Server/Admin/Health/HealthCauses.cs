using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Marks the findings of the health that are only effects of lost nodes.</summary>
/// <remarks>One stopped broker gives four findings: it is unreachable, it is fenced, its replicas are offline, and
/// partitions are under-replicated. An operator needs to see one cause. So each of the last three gets the code of the
/// first as its <see cref="HealthReason.Cause"/>.</remarks>
internal static class HealthCauses
{
    /// <summary>Gives a reason a cause if the lost nodes explain all that it counts. Otherwise it stays a finding of
    /// its own, because starting those nodes would not end it.</summary>
    public static HealthResult WithCauses(this HealthResult health, MetadataImage image, EffectiveConfigs configs)
    {
        (string Code, HashSet<int> Nodes)[] causes =
        [
            (HealthCodes.UnreachableNodes.Code, [.. (health.Unreachable ?? []).Select(one => one.Node)]),
            (HealthCodes.FencedBrokers.Code, [.. FencedIn(image)]),
        ];
        return health with { Reasons = [.. health.Reasons.Select(reason => reason with { Cause = CauseOf(reason) })] };

        string? CauseOf(HealthReason reason)
        {
            if (reason.Code == HealthCodes.NoController.Code)
            {
                return health is { Outage.IsMajorityLost: true, Unreachable: not null }
                    ? HealthCodes.UnreachableNodes.Code
                    : null;
            }

            int[] missing = [.. MissingNodes(reason, image, configs).Distinct()];
            return missing.Length == 0
                ? null
                : Array.Find(causes, cause => cause.Code != reason.Code && cause.Nodes.IsSupersetOf(missing)).Code;
        }
    }

    private static IEnumerable<int> FencedIn(MetadataImage image) =>
        image.Cluster.Brokers.Values.Where(broker => broker.IsFenced).Select(broker => broker.Id);

    /// <summary>Lists the nodes whose absence a reason reports. Empty for a reason of another kind.</summary>
    private static IEnumerable<int> MissingNodes(HealthReason reason, MetadataImage image, EffectiveConfigs configs)
    {
        IEnumerable<PartitionRegistration> all = image.Topics.ById.Values.SelectMany(topic => topic.Partitions.Values);
        return reason.Code switch
        {
            _ when Is(HealthCodes.FencedBrokers) => FencedIn(image),
            _ when Is(HealthCodes.QuorumLag) =>
                reason.Examples.Select(text => int.TryParse(text, out int id) ? id : -1),
            _ when Is(HealthCodes.Leaderless) => all.Where(one => !one.HasLeader).SelectMany(Awaited),
            _ when Is(HealthCodes.OfflineReplicas) => all.SelectMany(one => one.OfflineReplicas(image.Cluster)),
            _ when Is(HealthCodes.UnderReplicated) => all.Where(one => one.IsUnderReplicated()).SelectMany(OutOfSync),
            _ when Is(HealthCodes.UnderMinIsr) =>
                from topic in image.Topics.ById.Values
                let minIsr = configs.MinInsyncReplicas(image.Configs, topic.Name)
                from partition in topic.Partitions.Values
                where partition.IsUnderMinIsr(minIsr)
                from node in OutOfSync(partition)
                select node,
            _ => [],
        };

        bool Is(ConditionKind kind) => reason.Code == kind.Code;
    }

    private static int[] Awaited(PartitionRegistration partition) =>
        partition.Isr.Length + partition.Elr.Length > 0 ? [.. partition.Isr, .. partition.Elr] : partition.Replicas;

    // If a partition has no leader, its running replicas cannot catch up either. They are not to blame, so return only
    // the replicas that an election waits for.
    private static IEnumerable<int> OutOfSync(PartitionRegistration partition) => partition.HasLeader
        ? partition.Replicas.Except(partition.Isr).Except(partition.AddingReplicas)
        : Awaited(partition);
}
