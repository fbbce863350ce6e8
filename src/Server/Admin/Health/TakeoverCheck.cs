using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Finds the nodes that are in sync, but cannot take over from a node because logins would fail.</summary>
internal static class TakeoverCheck
{
    /// <summary>Returns a finding for each fault because of which the other nodes would not keep a majority or a role
    /// without this one.</summary>
    /// <remarks>A node waits for another's role only if it does not have the same fault itself. Otherwise its restart
    /// may be the repair, and two such nodes would wait for each other.</remarks>
    /// <param name="samples">Of the nodes that respond. A voter without one does not count for the majority.</param>
    public static IEnumerable<HealthReason> Run(
        int id, IReadOnlyList<NodeSample> samples, ClusterImage cluster, Reachability reach, NodeConfig config)
    {
        // A dedicated controller serves no clients, so it neither waits for a broker nor replaces one.
        int[] withRole = [.. Nodes(one => (cluster.Broker(id) is null) == (cluster.Broker(one.Node) is null))];
        int[] locked = [.. Nodes(one => Rejecting(one).Any(config.IsControllerListener))];
        bool isVoter = reach.Voters.Contains(id);

        // The quorum lives on its open connections, but an election needs new ones, also from the brokers.
        bool losesMajority = isVoter && reach.Voters.Count > 2 && !reach.IsUnreachable(id)
            && reach.Voters.Intersect(Nodes(_ => true)).Except([id, .. locked]).Count() <= reach.Voters.Count / 2;
        (ConditionKind Kind, IEnumerable<int> Nodes)[] faults =
        [
            (HealthCodes.NoTokenKeys, Unfit(Nodes(one => one.ListenersWithoutKeys is not null)).Intersect(withRole)),
            (FailureCodes.NodePassword, Unfit(Nodes(one => Rejecting(one).Any())).Intersect(withRole)
                .Union(isVoter ? Unfit(locked) : []).Union(losesMajority ? locked : [])),
        ];
        return
            from fault in faults
            where fault.Nodes.Any()
            select fault.Kind.Finding(
                $"{fault.Kind.Meaning.TrimEnd('.')}. {fault.Kind.Remedy.TrimEnd('.')}",
                [.. fault.Nodes.Order().Select(static node => $"node {node}")], isRed: true);

        IEnumerable<int> Nodes(Func<NodeSample, bool> filter) => samples.Where(filter).Select(static one => one.Node);

        IEnumerable<int> Unfit(IEnumerable<int> faulty) => Nodes(_ => true).Except(faulty).Contains(id) ? faulty : [];
    }

    private static IEnumerable<string> Rejecting(NodeSample sample) =>
        from one in sample.Conditions ?? [] where one.Code == FailureCodes.NodePassword.Code select one.Subject;
}
