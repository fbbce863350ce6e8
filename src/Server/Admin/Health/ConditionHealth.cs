using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Adds the lasting failures of all nodes to the cluster's health, as one finding for each code.</summary>
/// <remarks>Each node notes the background work that keeps failing, such as an upload or a mirror's fetch, on its
/// <see cref="ConditionBoard"/>. An entry there is a condition. If a node is down, a dozen conditions on the others can
/// follow from that, so a condition is left out if another finding explains it. See docs/internals/conditions.md.
/// </remarks>
internal static class ConditionHealth
{
    /// <summary>Adds the conditions that no other finding explains. So a node's health is never Green while its board
    /// has a condition, and one cause gives one finding.</summary>
    /// <param name="samples">The latest sample of each node.</param>
    public static HealthResult WithConditions(this HealthResult health, IEnumerable<NodeSample> samples)
    {
        (int Node, Condition Condition)[] all =
        [
            .. from sample in samples
               from condition in sample.Conditions ?? []
               select (sample.Node, condition),
        ];
        HashSet<string> judged = [.. health.Reasons.Select(reason => reason.Code)];
        HashSet<string> present = [.. judged, .. all.Select(one => one.Condition.Code)];

        // A condition is hidden only by a finding that is itself shown. Otherwise two conditions that explain each
        // other would both vanish.
        HashSet<string> shown =
        [
            .. judged,
            .. from one in all where !one.Condition.ExplainedBy.Any(present.Contains) select one.Condition.Code,
        ];
        HealthResult merged = HealthResult.Of(
        [
            .. health.Reasons,
            .. from one in all
               where !judged.Contains(one.Condition.Code) && !one.Condition.ExplainedBy.Any(
                   code => code != one.Condition.Code && shown.Contains(code))
               group one by one.Condition.Code into same
               select ReasonOf([.. same]),
        ]);
        return health with { Status = merged.Status, Reasons = merged.Reasons };
    }

    private static HealthReason ReasonOf((int Node, Condition Condition)[] same)
    {
        // Nodes that report the same cause share one line of the details.
        var lines = same.GroupBy(one => one.Condition.Cause).Take(ClusterHealth.MaxExamples).ToArray();
        Condition[] named = [.. lines.SelectMany(line => line.Select(one => one.Condition))];
        int more = same.GroupBy(one => one.Node).Sum(node => node.Max(one => one.Condition.Count)) - named.Length;
        return new HealthReason(
            same.Any(one => one.Condition.IsRed) ? HealthStatus.Red : HealthStatus.Yellow, named[0].Code,
            named[0].Title, [.. named.Select(one => one.Subject).Distinct()])
        {
            Details =
            [
                .. lines.Select(line => $"{NodesOf([.. line.Select(one => one.Node).Distinct()])}: {line.Key}"),
                .. more > 0 ? [$"And up to {more} more."] : (string[])[],
                .. named.Select(one => one.Remedy).Distinct(),
            ],
        };
    }

    private static string NodesOf(int[] ids) => $"{(ids.Length == 1 ? "Node" : "Nodes")} {string.Join(", ", ids)}";
}
