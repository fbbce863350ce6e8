using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Finds the nodes that are in sync, but cannot take over from a node because logins would fail.</summary>
/// <remarks>A node waits for another only if it does not have the same fault itself. Otherwise its restart may be the
/// repair, and two such nodes would wait for each other.</remarks>
internal sealed class TakeoverCheck(ClusterImage cluster, Reachability reach, IReadOnlyList<NodeSample> samples)
{
    /// <summary>Returns a finding if a node has its provider's keys, and another node with its role does not.</summary>
    public IEnumerable<HealthReason> MissingKeys(int id) =>
        Findings(HealthCodes.NoTokenKeys, Unfit(id, static one => one.ListenersWithoutKeys is not null));

    /// <param name="silent">The running nodes that have sent no sample.</param>
    public IEnumerable<HealthReason> OutdatedPasswords(int id, int[] silent, NodeConfig config)
    {
        int[] locked = [.. from one in samples where Rejecting(one).Any(config.IsControllerListener) select one.Node];

        // The quorum lives on its open connections then, and an election needs new ones. A node with an outdated
        // password may get no samples, so a silent voter does not count as one that can log in.
        bool losesMajority = locked.Length > 0 && reach.Voters.Count > 2 && reach.Voters.Contains(id)
            && !reach.IsUnreachable(id)
            && reach.Voters.Except([id, .. locked, .. silent]).Count(reach.Reached.Contains) <= reach.Voters.Count / 2;

        // Brokers log in to the controllers too, so a voter waits for each node that could not log in to a new leader.
        bool strandsOthers = locked.Length > 0 && reach.Voters.Contains(id) && !locked.Contains(id)
            && samples.Any(one => one.Node == id);
        return Findings(
            FailureCodes.NodePassword,
            losesMajority || strandsOthers ? locked : Unfit(id, static one => Rejecting(one).Any()));
    }

    private static IEnumerable<string> Rejecting(NodeSample sample) =>
        from one in sample.Conditions ?? [] where one.Code == FailureCodes.NodePassword.Code select one.Subject;

    private static IEnumerable<HealthReason> Findings(ConditionKind kind, int[] nodes) => nodes.Length == 0
        ? []
        :
        [
            kind.Finding(
                $"{kind.Meaning.TrimEnd('.')}. {kind.Remedy.TrimEnd('.')}",
                [.. nodes.Order().Select(static node => $"node {node}")], isRed: true),
        ];

    private int[] Unfit(int id, Func<NodeSample, bool> hasFault) => samples.Any(one => one.Node == id && !hasFault(one))
        ? [.. samples.Where(hasFault).Select(static one => one.Node).Where(other => SharesRole(id, other))]
        : [];

    // A dedicated controller serves no clients, so it neither waits for a broker nor replaces one.
    private bool SharesRole(int id, int other) => (cluster.Broker(id) is null) == (cluster.Broker(other) is null);
}
