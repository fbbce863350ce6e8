using System.Globalization;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The nodes that one node reaches, and the rule that says whether its metadata is current.</summary>
/// <remarks>The health is mostly derived from the metadata. But if two of three controllers die, nobody can fence them,
/// and the survivor's metadata shows a healthy cluster for ever. So the node also probes the others. Unless it reaches
/// the leader and a majority of the voters, it reports an outage, and marks the findings from its metadata as "last
/// known". See docs/internals/conditions.md.</remarks>
/// <param name="Leader">The leader that serves the node's Raft replica. It can outlive its majority by seconds.</param>
/// <param name="Reached">The nodes that have responded, and the node itself.</param>
internal sealed record Reachability(
    int Self, IReadOnlyList<int> Voters, int? Leader, IReadOnlyList<int> Reached,
    IReadOnlyList<UnreachableNode> Unreachable)
{
    /// <summary>True if a record was committed after this node lost contact with voters. The quorum then still works,
    /// and only this node's connections to them have failed.</summary>
    public bool StillCommits { get; init; }

    /// <inheritdoc cref="QuorumWait.Forgetful"/>
    public IReadOnlyList<int> Forgetful { get; init; } = [];

    /// <summary>The time of the node's newest metadata record.</summary>
    public long? MetadataTimeMs { get; init; }

    /// <summary>Null while the node follows an active controller.</summary>
    public ControllerOutage? Outage => HasController ? null : new ControllerOutage(
        string.Join(". ", Unreachable.Select(Describe).Prepend(Cause)) + ".", IsMajorityLost, MetadataTimeMs);

    private int ReachedVoters => Voters.Count(Reached.Contains);

    private int[] DownVoters => [.. Voters.Where(voter => !Reached.Contains(voter))];

    private int MissingVoters => (Voters.Count / 2) + 1 - ReachedVoters;

    private bool IsMajorityLost => Voters.Count > 0 && MissingVoters > 0;

    // A leader that is removing itself from the voters is no longer probed, so it need not be among the reached nodes.
    private bool HasController => Leader is { } leader
        && (StillCommits || (!IsMajorityLost && (Reached.Contains(leader) || !Voters.Contains(leader))));

    private string Cause
    {
        get
        {
            if (Voters.Count == 0)
            {
                return $"The quorum has no leader that node {Self} reaches. Check controller.quorum.bootstrap.servers";
            }

            string count = $"node {Self} reaches {ReachedVoters} of {Voters.Count} voters";
            if (Forgetful.Count > 0)
            {
                return $"The quorum has no leader: {count}. {new QuorumWait(Forgetful, DownVoters)}";
            }

            string start = DownVoters.Length > 0 ? $"start node {string.Join(" and ", DownVoters)}, and " : "";
            return IsMajorityLost
                ? $"No majority: {count}. Start {VotersToStart()}, or repair the network"
                : $"The quorum has no leader, although {count}. If no election ends this, {start}read the voters' logs";
        }
    }

    public bool IsUnreachable(int node) => Unreachable.Any(lost => lost.Node == node);

    /// <summary>Combines all findings into the health of the cluster.</summary>
    /// <param name="fromMetadata">Findings that are only as current as the metadata.</param>
    /// <param name="measured">Findings from responses of this moment.</param>
    public HealthResult Health(IEnumerable<HealthReason> fromMetadata, IEnumerable<HealthReason> measured)
    {
        List<HealthReason> reasons = [];
        if (!HasController)
        {
            reasons.Add(HealthCodes.NoController.Finding(Cause, []));
        }

        reasons.AddRange(fromMetadata.Select(
            reason => HasController ? reason : reason with { Message = $"Last known: {reason.Message}" }));
        if (Unreachable.Count > 0)
        {
            HealthReason lost = HealthCodes.UnreachableNodes.Finding(
                $"Node {Self} cannot reach {Unreachable.Count} {(Unreachable.Count == 1 ? "node" : "nodes")}",
                [.. Unreachable.Select(one => $"{one.Node}")]) with
            {
                Details = [.. Unreachable.Select(Describe)],
            };
            reasons.Add(lost);
        }

        // Put the findings that usually cause others first, so that the reader sees a cause before its effects.
        string[] causes =
            [HealthCodes.NoController.Code, HealthCodes.UnreachableNodes.Code, HealthCodes.OfflineDirs.Code];
        return HealthResult.Of([.. reasons.Concat(measured).OrderBy(reason => !causes.Contains(reason.Code))]) with
        {
            Outage = Outage,
            Unreachable = Unreachable.Count > 0 ? Unreachable : null,
        };
    }

    private static string Describe(UnreachableNode lost) => string.Create(
        CultureInfo.InvariantCulture, $"Node {lost.Node} {lost.Cause}, unreachable since "
        + $"{DateTimeOffset.FromUnixTimeMilliseconds(lost.SinceMs):yyyy-MM-dd HH:mm:ss}Z");

    private string VotersToStart()
    {
        int[] down = DownVoters;
        string first = string.Join(", ", down[..^1]);
        return (down.Length, MissingVoters) switch
        {
            (1, _) => $"node {down[0]}",
            (_, 1) => $"node {first} or {down[^1]}",
            _ => $"{MissingVoters} of the nodes {first} and {down[^1]}",
        };
    }
}
