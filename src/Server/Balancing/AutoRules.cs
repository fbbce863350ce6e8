using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Server.Balancing;

/// <summary>Decides whether the balancer's automatic mode may start moves, and which brokers it takes for dead.
/// </summary>
/// <remarks>A fenced broker usually returns within minutes, so nothing moves until it has been fenced for
/// <c>kraftsharp.balance.heal.after.ms</c>. Then its replicas are created again on other brokers. But if half of the
/// brokers or a whole rack are dead, those copies would fill up the rest, so the decision is left to an operator.
/// </remarks>
internal static class AutoRules
{
    private const int UsualZones = 3;

    /// <param name="fencedMsOf">Returns the time for which a broker has been fenced.</param>
    public static RunPermit Decide(
        IReadOnlyList<PlacementBroker> brokers, BalanceOptions options, Func<int, long> fencedMsOf)
    {
        // Leave out cordoned brokers. They are being drained, so one that is fenced was stopped on purpose.
        PlacementBroker[] members = [.. brokers.Where(broker => !broker.IsCordoned)];
        int[] fenced = [.. members.Where(broker => broker.IsFenced).Select(broker => broker.Id)];
        RunPermit permit = new(options.ThrottleBytes);
        if (!options.IsEnabled)
        {
            return permit with { Rest = Rest.Off };
        }

        int[] awaited = Array.FindAll(fenced, id => options.HealAfterMs < 0 || fencedMsOf(id) < options.HealAfterMs);
        if (awaited.Length > 0)
        {
            string until = options.HealAfterMs < 0
                ? "re-replication is off"
                : $"it counts as dead only after {Amounts.DurationInWords(options.HealAfterMs)}";
            return permit with { Rest = new(Rest.Fenced, $"broker {awaited[0]} is fenced, and {until}") };
        }

        return LossOf(members, fenced.Length) is { } loss
            ? permit with
            {
                Rest = new(Rest.TooManyDead, $"{loss}, and re-replication would fill up the others: start the dead "
                    + "ones, or replace their replicas with "
                    + $"'kraftsharp balance --drain {string.Join(',', fenced)}'"),
            }
            : permit with { Dead = fenced };
    }

    private static string? LossOf(PlacementBroker[] members, int dead)
    {
        if (dead > 0 && 2 * dead >= members.Length)
        {
            return $"{dead} of {members.Length} brokers are dead";
        }

        // If each of many brokers has a rack of its own, the loss of a rack is only that of a broker.
        IGrouping<string?, PlacementBroker>[] racks = [.. members.GroupBy(broker => broker.Rack)];
        return (racks.Length < members.Length || racks.Length <= UsualZones)
            && Array.Find(racks, rack => rack.Key is not null && rack.All(broker => broker.IsFenced)) is { } lost
                ? $"all brokers of rack {lost.Key} are dead"
                : null;
    }
}
