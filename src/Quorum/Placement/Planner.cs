using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>Chooses the brokers of replicas: for new partitions, for a reassignment and for a drain.</summary>
public static class Planner
{
    /// <summary>Returns the replicas of <paramref name="count"/> new partitions, or an error message.</summary>
    public static (int[][] Replicas, string? Error) Place(
        IEnumerable<PlacementBroker> brokers, int count, int factor, Prng prng)
    {
        if (factor <= 0)
        {
            return ([], $"Invalid replication factor {factor}: the replication factor must be positive.");
        }

        List<PlacementBroker> usable = [.. brokers.Where(broker => !broker.IsCordoned)];
        if (usable.TrueForAll(broker => broker.IsFenced))
        {
            return ([], "All brokers are currently fenced.");
        }

        return factor > usable.Count
            ? ([], TooFewBrokers(factor, usable.Count))
            : (new RackRotation(usable, prng).Place(count, factor), null);
    }

    public static string TooFewBrokers(int factor, int brokers) =>
        $"The target replication factor of {factor} cannot be reached because only {brokers} broker(s) are registered "
        + "or some brokers have all their log directories cordoned.";

    /// <summary>Returns the new replicas of each partition, except those for which there are too few brokers.</summary>
    /// <remarks>In this order: a partition uses as many racks as it can, the brokers hold equal numbers of replicas,
    /// few replicas are copied, the brokers lead equal numbers of partitions, and few leaders change.</remarks>
    public static Dictionary<TKey, IReadOnlyList<int>> Plan<TKey>(
        IReadOnlyList<PlacementBroker> brokers, IReadOnlyDictionary<TKey, IReadOnlyList<int>> current, Goal goal)
        where TKey : notnull
    {
        Dictionary<int, PlacementBroker> byId = brokers.ToDictionary(broker => broker.Id);
        int[] targets = [.. byId.Keys.Where(id => CanStay(id) && !byId[id].IsFenced).Order()];
        Dictionary<TKey, Leveler.Choice> choices = [];
        // A fixed shuffle takes the moves from all topics, not only from the first ones.
        Prng prng = new(0);
        foreach ((TKey partition, IReadOnlyList<int> now) in current.OrderBy(_ => prng.NextBits()))
        {
            List<int> chosen = [.. now.Where(id => IsPinned(now, id))];
            int factor = goal.Factor ?? now.Count;
            while (chosen.Count < factor && targets.Except(chosen).Any())
            {
                chosen.Add(targets.Except(chosen).MinBy(id => (SharesRack(chosen, id), !now.Contains(id))));
            }

            if (chosen.Count >= factor)
            {
                choices[partition] = new(
                    now, chosen, (from, to) => !IsPinned(now, from) && KeepsRacks(chosen, from, to));
            }
        }

        new Leveler(targets).Level(choices.Values);
        var plan = choices.ToDictionary(pair => pair.Key, pair => InPlace(pair.Value.Current, pair.Value.Chosen));
        if (goal.Drained is not null)
        {
            return plan;
        }

        var leaders = plan.ToDictionary(pair => pair.Key, pair => new Leveler.Choice(
            [.. current[pair.Key].Take(1)], [pair.Value[0]], (_, to) => pair.Value.Contains(to)));
        new Leveler(targets).Level(leaders.Values);
        return plan.ToDictionary(
            pair => pair.Key, IReadOnlyList<int> (pair) => [.. leaders[pair.Key].Chosen.Union(pair.Value)]);

        // The controller rejects an assignment that names a cordoned broker, even one that has the replica already.
        bool CanStay(int id) => id != goal.Drained && byId.GetValueOrDefault(id) is { IsCordoned: false };

        bool IsPinned(IReadOnlyList<int> now, int id) =>
            goal.Drained is { } drained && now.Contains(id) && (CanStay(id) || !now.Contains(drained));

        bool SharesRack(IEnumerable<int> others, int id) => others.Any(other => byId[other].Rack == byId[id].Rack);

        bool KeepsRacks(List<int> chosen, int from, int to) =>
            chosen.FindAll(id => id != from) is var others && (SharesRack(others, from) || !SharesRack(others, to));
    }

    /// <summary>Gives each new broker the position of one that leaves.</summary>
    private static IReadOnlyList<int> InPlace(IReadOnlyList<int> current, List<int> chosen)
    {
        Queue<int> added = new(chosen.Except(current));
        return [.. current.Select(id => !chosen.Contains(id) && added.TryDequeue(out int next) ? next : id)
            .Intersect(chosen).Union(chosen)];
    }
}
