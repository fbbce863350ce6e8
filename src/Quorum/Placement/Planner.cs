using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Placement;

/// <summary>Chooses the brokers of replicas: for new partitions, a reassignment and a balanced cluster.</summary>
/// <remarks>It only computes, and changes nothing in the cluster. There are three entry points. <see cref="Place"/>
/// serves the controller when partitions are created. <c>Plan</c> evens out the numbers of replicas for a reassignment
/// or a drain, without sizes (<see cref="Leveler"/>). <see cref="Balance"/> serves the balancer, and evens out bytes
/// too (<see cref="LoadPass"/>). All spread a partition over as many racks as they can. See docs/internals/quorum.md
/// and docs/internals/balancing.md.</remarks>
public static class Planner
{
    /// <summary>Returns the replicas of <paramref name="count"/> new partitions, or an error message.</summary>
    /// <param name="existing">The replicas of the partitions that the topic already has.</param>
    public static (int[][] Replicas, string? Error) Place(
        IEnumerable<PlacementBroker> brokers, int count, int factor, Prng prng, params IReadOnlyList<int[]> existing)
    {
        if (factor <= 0)
        {
            return ([], $"Invalid replication factor {factor}: the replication factor must be positive.");
        }

        List<PlacementBroker> usable = [.. brokers.Where(broker => !broker.IsCordoned)];
        if (usable.TrueForAll(broker => broker.IsFenced))
        {
            return ([], "All brokers are currently fenced, or have all their log directories cordoned.");
        }

        if (factor > usable.Count)
        {
            return ([], TooFewBrokers(factor, usable.Count));
        }

        IEnumerable<int[]> orders = Rotation.Orders(usable, prng).Take(count);
        bool hasOneRack = usable.TrueForAll(broker => broker.Rack == usable[0].Rack);
        IEnumerable<IEnumerable<int>> placed = hasOneRack && existing.Count == 0
            ? orders.Select(order => order.Take(factor))
            : new ReplicaSpread(usable, existing).Place([.. orders], factor);
        return ([.. placed.Select(replicas => replicas.Select(at => usable[at].Id).ToArray())], null);
    }

    public static string TooFewBrokers(int factor, int brokers) =>
        $"The target replication factor of {factor} cannot be reached because only {brokers} broker(s) are registered "
        + "or some brokers have all their log directories cordoned.";

    /// <summary>Returns the new replicas of each partition, except those for which there are too few brokers.</summary>
    /// <remarks>In this order: a partition uses as many racks as it can, the brokers hold equal numbers of replicas,
    /// few replicas are copied, the brokers lead equal numbers of partitions, also of each topic, and few leaders
    /// change.</remarks>
    /// <param name="topicOf">Null if all partitions belong to one topic.</param>
    public static Dictionary<TKey, IReadOnlyList<int>> Plan<TKey>(
        IReadOnlyList<PlacementBroker> brokers, IReadOnlyDictionary<TKey, IReadOnlyList<int>> current, Goal goal,
        Func<TKey, string>? topicOf = null)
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
        Order[] orders = [.. choices.Select(
            one => new Order(topicOf?.Invoke(one.Key) ?? "", one.Value.Current, one.Value.Chosen, false))];
        if (goal.Drained is null)
        {
            LevelLeaders(rules, orders);
        }

        return choices.Keys.Zip(orders).ToDictionary(pair => pair.First, pair => rules.IdsOf(pair.Second.Replicas));

        // A drain keeps all other replicas where they are. But the controller rejects an assignment that names a
        // cordoned broker, even one that has the replica already. So a partition that moves must leave all cordoned
        // brokers.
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

        Order[] orders = [.. draft.Partitions.Select(
            one => new Order(one.Source.Id.Topic, one.Current, one.Chosen, one.IsPinned))];

        // A change of the preferred leader copies nothing. So if the plan moves replicas anyway, it also evens out the
        // leaders fully, even if they are within their band.
        bool areEven = Measure.Leaders.IsEven(before);
        if ((cause != BalanceCause.None || !areEven || draft.Topics.Any(topic => IsLedUnevenly(draft, topic)))
            && LevelLeaders(rules, orders))
        {
            BalanceCause found = areEven ? BalanceCause.Topics : BalanceCause.Leaders;
            cause = cause > found ? cause : found;
        }

        PlannedMove[] moves = [.. draft.Partitions.Zip(orders)
            .Where(pair => !pair.Second.Replicas.SequenceEqual(pair.First.Current))
            .Select(pair => new PlannedMove(
                pair.First.Source.Id, pair.First.Source.Replicas, rules.IdsOf(pair.Second.Replicas), pair.First.Size))
            .OrderBy(move => move.Partition)];
        return new BalancePlan(moves.Length == 0 ? BalanceCause.None : cause, moves, before, Loads());

        IReadOnlyList<BrokerLoad> Loads() => LoadsOf(draft, orders.Select(order => order.Replicas[0]));
    }

    /// <summary>Improves a draft until no step helps, so that a plan made after this one's execution finds nothing to
    /// do either. Returns the most important cause so far.</summary>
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

    private static bool IsLedUnevenly(Draft draft, DraftPartition[] topic)
    {
        int[] led = new int[draft.Rules.Brokers.Length];
        Array.ForEach(topic, partition => led[partition.Current[0]]++);
        return draft.Rules.Targets is [_, ..] targets && draft.BandOf(led) is var band
            && Array.Exists(targets, at => band.Excess(led[at]) > 0);
    }

    /// <summary>Evens out the preferred leaders with the fewest changes. Returns true if it has changed one.</summary>
    private static bool LevelLeaders(PlacementRules rules, Order[] orders)
    {
        Predicate<int> isTarget = at => rules.Brokers[at].IsTarget;
        Order[] led = Array.FindAll(orders, order => isTarget(order.Replicas[0]));
        LeaderFlow.Seat[] seats = Array.ConvertAll(led, order => new LeaderFlow.Seat(
            order.Topic, order.Current.FirstOrDefault(-1), CandidatesOf(order)));
        LeaderFlow.Level(rules.Targets, seats);
        bool hasChanged = false;
        foreach ((Order order, LeaderFlow.Seat seat) in led.Zip(seats))
        {
            if (order.Replicas[0] != seat.Leader)
            {
                (order.Replicas, hasChanged) = ([.. order.Replicas.Prepend(seat.Leader).Distinct()], true);
            }
        }

        return hasChanged;

        List<int> CandidatesOf(Order order) => order switch
        {
            { IsPinned: true } => [order.Replicas[0]],
            _ when order.Replicas.TrueForAll(isTarget) => order.Replicas,
            _ => order.Replicas.FindAll(isTarget),
        };
    }

    /// <summary>The chosen brokers of a partition, with the preferred leader first.</summary>
    private sealed record Order(string Topic, List<int> Current, List<int> Chosen, bool IsPinned)
    {
        public List<int> Replicas { get; set; } = PlacementRules.InPlace(Current, Chosen);
    }
}
