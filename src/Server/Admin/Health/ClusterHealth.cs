using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health checks that need only this node's metadata: fenced brokers, and partitions without a leader or
/// with too few replicas in sync. It also predicts which partitions would fail if a broker were stopped.</summary>
internal static class ClusterHealth
{
    public const int MaxExamples = 10;

    private const string RecoveryAdvice =
        "If the data is lost, 'kraftsharp partitions recover' shows what an election would lose.";

    /// <summary>Lists the unhealthy partitions and brokers, most severe first.</summary>
    /// <param name="offline">The active controller's view of the partitions without a leader, if it gave one.</param>
    public static IReadOnlyList<HealthReason> Reasons(
        MetadataImage image, PartitionCensus census, OfflinePartitionsData? offline = null)
    {
        List<HealthReason> reasons = [];
        Add(reasons, HealthCodes.Leaderless, census.Offline, "partition has", "partitions have", "no leader");
        if (reasons is [var leaderless] && offline is { Partitions.Count: > 0 })
        {
            var named = offline.Partitions.OrderBy(partition => InternalTopics.Contains(partition.Topic));
            reasons[0] = leaderless with { Details = [.. named.Select(Describe), Advise(image, offline)] };
        }

        Add(reasons, HealthCodes.UnderMinIsr, census.UnderMinIsr, "partition has", "partitions have",
            "fewer in-sync replicas than min.insync.replicas");
        Add(reasons, HealthCodes.UnderReplicated, census.UnderReplicated, "partition has",
            "partitions have", "replicas that are not in sync");
        Add(reasons, HealthCodes.OfflineReplicas, census.OfflineReplicas, "replica is", "replicas are",
            "offline");
        List<string> fenced = [.. image.Cluster.Brokers.Values.Where(broker => broker.IsFenced)
            .Select(broker => $"{broker.Id}")];
        if (fenced.Count > 0)
        {
            reasons.Add(HealthCodes.FencedBrokers.Finding(
                $"{fenced.Count} {(fenced.Count == 1 ? "broker is" : "brokers are")} fenced",
                fenced));
        }

        if (LossMark.TimeIn(image) is { } time)
        {
            string message = $"Metadata changes before {time} may be lost: a majority of the voters had lost files";
            ConditionKind loss = HealthCodes.MetadataLoss;
            reasons.Add(loss.Finding(message, []) with { Details = [loss.Remedy] });
        }

        return reasons;
    }

    /// <summary>Lists the partitions that would fail without a broker. Empty if the broker may be stopped.</summary>
    public static IReadOnlyList<HealthReason> CheckRestart(MetadataImage image, EffectiveConfigs configs, int broker)
    {
        List<string> leaderless = [], underMinIsr = [];
        int unreplicated = 0;
        foreach ((string name, PartitionRegistration partition, int minIsr) in ServedBy(image, configs, broker))
        {
            int remaining = partition.Isr.Count(id => id != broker && image.Cluster.IsActive(id));
            if (remaining < partition.EffectiveMinIsr(minIsr))
            {
                (remaining == 0 ? leaderless : underMinIsr).Add(name);
            }

            unreplicated += partition.Replicas.Length == 1 ? 1 : 0;
        }

        List<HealthReason> reasons = [];
        string share = leaderless.Count > 1 ? $"{unreplicated} of them " : "";
        string cause = unreplicated > 0 ? $", {share}because this broker has the only replica" : "";
        Add(reasons, HealthCodes.Leaderless, leaderless, "partition", "partitions",
            "would have no leader" + cause);
        Add(reasons, HealthCodes.UnderMinIsr, underMinIsr, "partition", "partitions",
            "would reject acks=all writes");
        return reasons;
    }

    /// <summary>Lists what is unavailable already because a node is out of service. To stop such a node changes
    /// nothing, so <see cref="CheckRestart"/> alone would call it safe.</summary>
    /// <param name="lost">Null if the node responds.</param>
    public static IReadOnlyList<HealthReason> CheckAbsence(MetadataImage image, int node, UnreachableNode? lost)
    {
        List<HealthReason> reasons = [];
        if (lost is not null)
        {
            reasons.Add(HealthCodes.UnreachableNodes.Finding($"Node {node} is down: it {lost.Cause}", []));
        }

        string[] offline =
        [
            .. from topic in image.Topics.InNameOrder
               from one in topic.Partitions
               where !one.Value.HasLeader && one.Value.Replicas.Contains(node)
               select $"{topic.Name}-{one.Key}",
        ];
        Add(reasons, HealthCodes.Leaderless, offline, "partition of this broker is", "partitions of this broker are",
            "offline");
        return reasons;
    }

    /// <summary>Lists the partitions that would fail without a broker, and that have another replica which can still
    /// catch up. For these, a restart is worth delaying.</summary>
    /// <param name="isUnreachable">True for a node that is lost, although the metadata may not show that yet.</param>
    public static IReadOnlyList<HealthReason> AwaitedReplicas(
        MetadataImage image, EffectiveConfigs configs, int broker, Func<int, bool> isUnreachable)
    {
        List<string> waiting = [];
        SortedSet<int> awaited = [];
        foreach ((string name, PartitionRegistration partition, int minIsr) in ServedBy(image, configs, broker))
        {
            // An unregistered broker has left for good.
            int[] others = [.. partition.Replicas.Where(id => id != broker && image.Cluster.Broker(id) is not null)];
            int[] missing = [.. others.Where(
                id => !partition.Isr.Contains(id) || !image.Cluster.IsActive(id) || isUnreachable(id))];
            if (missing.Length > 0 && others.Length - missing.Length < minIsr)
            {
                waiting.Add(name);
                awaited.UnionWith(missing);
            }
        }

        List<HealthReason> reasons = [];
        Add(reasons, HealthCodes.UnderMinIsr, waiting, "partition needs", "partitions need",
            $"node {string.Join(" and ", awaited)} to be up and in sync");
        return reasons;
    }

    /// <summary>Checks that the quorum keeps its majority without a voter.</summary>
    /// <param name="quorum">Null if the quorum has no leader.</param>
    public static IReadOnlyList<HealthReason> CheckVoterRestart(
        QuorumData? quorum, ClusterImage cluster, int node, int fetchTimeoutMs, Func<int, bool>? isUnreachable = null)
    {
        if (quorum is null)
        {
            return [HealthCodes.Quorum.Finding("The quorum has no leader", [])];
        }

        // A dedicated controller is never fenced: only its fetches show that it is alive.
        long? nowMs = quorum.Voters.Max(voter => voter.LastCaughtUpMs);
        int alive = quorum.Voters.Count(voter => voter.Id != node && cluster.Broker(voter.Id) is not { IsFenced: true }
            && nowMs - voter.LastCaughtUpMs <= fetchTimeoutMs && isUnreachable?.Invoke(voter.Id) != true);
        return alive > quorum.Voters.Count / 2
            ? []
            : [HealthCodes.Quorum.Finding($"The quorum would have {alive} of {quorum.Voters.Count} voters", [])];
    }

    private static IEnumerable<(string Name, PartitionRegistration Partition, int MinIsr)> ServedBy(
        MetadataImage image, EffectiveConfigs configs, int broker) =>
        from topic in image.Topics.InNameOrder
        let minIsr = configs.MinInsyncReplicas(image.Configs, topic.Name)
        from partition in topic.Partitions
        where partition.Value.HasLeader && partition.Value.Isr.Contains(broker)
        select ($"{topic.Name}-{partition.Key}", partition.Value, minIsr);

    /// <summary>Returns the remedy for partitions without a leader. If their node runs and only its log directory is
    /// offline, the advice is to repair that disk, and not to start the node.</summary>
    private static string Advise(MetadataImage image, OfflinePartitionsData offline)
    {
        ILookup<bool, int> byDisk = offline.Partitions.SelectMany(partition => partition.AwaitedIds.Select(id => (
            Id: id,
            HasBadDisk: image.Cluster.IsActive(id) && image.Topics.Partition(partition.Topic, partition.PartitionIndex)
                ?.OfflineReplicas(image.Cluster).Contains(id) == true)))
            .Distinct().ToLookup(one => one.HasBadDisk, one => one.Id);
        string start = byDisk[false].Any()
            ? "Start the awaited nodes that are down. If one exits again, read its server log: its disk may be full. "
            : "";
        return string.Concat(byDisk[true].Order().Select(id =>
            $"Node {id} runs, but a log directory is offline: free space or repair the disk, then restart the node. "))
            + start + RecoveryAdvice;
    }

    private static string Describe(OfflinePartitionsData.OfflinePartition partition) =>
        $"{partition.Topic}-{partition.PartitionIndex}: {partition.Cause}" + string.Concat(partition.Replicas
            .Where(replica => replica.EndOffset >= 0)
            .Select(replica => $" Node {replica.BrokerId} has {replica.Holds}."));

    private static void Add(
        List<HealthReason> reasons, ConditionKind code, IReadOnlyList<string> partitions,
        string singular, string plural, string what)
    {
        if (partitions.Count > 0)
        {
            reasons.Add(code.Finding(
                $"{partitions.Count} {(partitions.Count == 1 ? singular : plural)} {what}",
                [.. InOrderOfInterest(partitions).Take(MaxExamples)]));
        }
    }

    /// <summary>Puts the users' topics first, and one partition of each topic before the second of any.</summary>
    /// <param name="partitions">Texts that begin with TOPIC-NUMBER and have no later dash.</param>
    private static IEnumerable<string> InOrderOfInterest(IEnumerable<string> partitions) =>
        from topic in partitions.GroupBy(text => text[..text.LastIndexOf('-')])
        let isInternal = InternalTopics.Contains(topic.Key)
        from one in topic.Take(MaxExamples).Index()
        orderby isInternal, one.Index
        select one.Item;
}
