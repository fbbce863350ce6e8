using KRaftSharp.Broker.Clocks;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Names the nodes whose clocks no majority confirms.</summary>
internal static class ClockHealth
{
    private const string Advice = "Such a node deletes nothing by age, so disks can fill. "
        + "Correct the time of the machine; retention then resumes by itself.";

    public static IEnumerable<HealthReason> Reasons(IReadOnlyList<WrongClock> clocks)
    {
        if (clocks.Count > 0)
        {
            yield return new HealthReason(
                HealthStatus.Yellow, "clock-skew",
                $"No majority agrees with the clock of {Amounts.Of(clocks.Count, "node")}",
                [.. clocks.Select(one => $"{one.Node}")])
            {
                Details = [.. clocks.Select(Describe), Advice],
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
