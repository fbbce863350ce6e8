using KRaftSharp.Broker.Clocks;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>The health check for wrong clocks. It names each node whose clock differs from those of the majority. Such
/// a node deletes nothing by age, because it could delete records too early. See docs/internals/conditions.md.
/// </summary>
internal static class ClockHealth
{
    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<WrongClock> clocks)
    {
        if (clocks.Count > 0)
        {
            yield return HealthCodes.ClockSkew.Finding(
                $"No majority agrees with the clock of {Amounts.Of(clocks.Count, "node")}",
                [.. clocks.Select(one => $"{one.Node}")]) with
            {
                Details = [.. clocks.Select(Describe), HealthCodes.ClockSkew.Remedy],
            };
        }
    }

    private static string Describe(WrongClock clock)
    {
        string difference = Amounts.DurationInWords((Math.Abs(clock.AheadMs) + 500) / 1000 * 1000);
        string direction = clock.AheadMs > 0 ? "ahead of" : "behind";
        return $"Node {clock.Node} is {difference} {direction} node {clock.OtherNode}.";
    }
}
