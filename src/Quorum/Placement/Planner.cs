using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>Chooses the brokers of replicas: for new partitions, a reassignment and a balanced cluster.</summary>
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
        PlacementRules rules = new(
            brokers.Select(broker => broker.Id == goal.Drained ? broker with { IsCordoned = true } : broker),
            current.Values.SelectMany(ids => ids));
        Dictionary<TKey, Leveler.Choice> choices = [];
        // A fixed shuffle takes the moves from all topics, not only from the first ones.
        Prng prng = new(0);
        foreach ((TKey partition, IReadOnlyList<int> ids) in current.OrderBy(_ => prng.NextBits()))
        {
            List<int> now = rules.PositionsOf(ids), pinned = now.FindAll(at => IsPinned(ids, at)), chosen = [.. pinned];
            if (rules.Complete(chosen, now, goal.Factor ?? now.Count, static _ => 0))
            {
                choices[partition] = new(
                    now, chosen, (from, to) => !pinned.Contains(from) && rules.KeepsRacks(chosen, from, to));
            }
        }

        new Leveler(rules.Targets).Level(choices.Values);
        Order[] orders = [.. choices.Values.Select(choice => new Order(choice.Current, choice.Chosen, false))];
        if (goal.Drained is null)
        {
            LevelLeaders(rules, orders);
        }

        return choices.Keys.Zip(orders).ToDictionary(pair => pair.First, pair => rules.IdsOf(pair.Second.Replicas));

        // The controller rejects an assignment that names a cordoned broker, even one that has the replica already.
        bool IsPinned(IReadOnlyList<int> ids, int at) =>
            goal.Drained is { } drained && (!rules.Brokers[at].IsCordoned || !ids.Contains(drained));
    }

    /// <summary>Plans with the sizes of the partitions. It changes only what is unsafe or clearly uneven.</summary>
    /// <remarks>In this order: cordoned brokers are emptied, and a partition uses as many racks as it can; bytes,
    /// replicas and preferred leaders are within a <see cref="Band"/>; each topic is spread evenly; few bytes are
    /// copied. A partition with a replica on a fenced broker that is not cordoned stays as it is.</remarks>
    public static BalancePlan Balance(IEnumerable<PlacementBroker> brokers, IReadOnlyList<PlacementPartition> current)
    {
        PlacementRules rules = new(brokers, current.SelectMany(partition => partition.Replicas));
        Draft draft = new(rules, current);
        IReadOnlyList<BrokerLoad> before = LoadsOf(draft, draft.Partitions.Select(partition => partition.Current[0]));
        BalanceCause cause = Settle(draft, BalanceCause.None);
        if (LoadSearch.Save(draft, draft.MaxCopiedBytes([.. before.Select(load => load.Bytes)])))
        {
            cause = Settle(draft, cause);
        }

        Order[] orders = [.. draft.Partitions.Select(one => new Order(one.Current, one.Chosen, one.IsPinned))];

        // A change of leader copies nothing, so a plan that moves replicas evens them out fully.
        bool levelsLeaders = cause != BalanceCause.None || !Measure.Leaders.IsEven(before);
        if (levelsLeaders && LevelLeaders(rules, orders) && !Measure.Leaders.IsEven(before))
        {
            cause = cause > BalanceCause.Leaders ? cause : BalanceCause.Leaders;
        }

        PlannedMove[] moves = [.. draft.Partitions.Zip(orders)
            .Where(pair => !pair.Second.Replicas.SequenceEqual(pair.First.Current))
            .Select(pair => new PlannedMove(
                pair.First.Source.Id, pair.First.Source.Replicas, rules.IdsOf(pair.Second.Replicas), pair.First.Size))
            .OrderBy(move => move.Partition)];
        return new BalancePlan(moves.Length == 0 ? BalanceCause.None : cause, moves, before, Loads());

        IReadOnlyList<BrokerLoad> Loads() => LoadsOf(draft, orders.Select(order => order.Replicas[0]));
    }

    /// <summary>Changes a draft until nothing helps, which the next plan then finds too. Returns the most important
    /// cause so far.</summary>
    private static BalanceCause Settle(Draft draft, BalanceCause cause)
    {
        for (BalanceCause found; (found = Improve()) != BalanceCause.None;)
        {
            cause = found > cause ? found : cause;
        }

        return cause;

        BalanceCause Improve() => LoadPass.Run(draft) switch
        {
            BalanceCause.None when LoadSearch.EvenOut(draft) => BalanceCause.Load,
            var found => found,
        };
    }

    private static IReadOnlyList<BrokerLoad> LoadsOf(Draft draft, IEnumerable<int> leaders)
    {
        Dictionary<int, int> led = leaders.CountBy(at => at).ToDictionary();
        return [.. draft.Rules.Brokers.Select(
            (broker, at) => new BrokerLoad(broker, draft.Bytes[at], draft.Held[at].Count, led.GetValueOrDefault(at)))];
    }

    /// <summary>Evens out the preferred leaders with the fewest changes. Returns true if it has changed one.</summary>
    private static bool LevelLeaders(PlacementRules rules, Order[] orders)
    {
        Leveler.Choice[] leaders = Array.ConvertAll(orders, order => new Leveler.Choice(
            [.. order.Current.Take(1)], [order.Replicas[0]],
            (_, to) => !order.IsPinned && order.Replicas.Contains(to)));
        new Leveler(rules.Targets).Level(leaders);
        bool hasChanged = false;
        foreach ((Order order, Leveler.Choice leader) in orders.Zip(leaders))
        {
            if (order.Replicas[0] != leader.Chosen[0])
            {
                (order.Replicas, hasChanged) = ([.. leader.Chosen.Union(order.Replicas)], true);
            }
        }

        return hasChanged;
    }

    /// <summary>The chosen brokers of a partition, with the preferred leader first.</summary>
    private sealed record Order(List<int> Current, List<int> Chosen, bool IsPinned)
    {
        public List<int> Replicas { get; set; } = PlacementRules.InPlace(Current, Chosen);
    }
}
