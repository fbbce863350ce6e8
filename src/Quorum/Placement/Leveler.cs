namespace KRaftSharp.Quorum.Placement;

/// <summary>Evens out the number of replicas on each broker, with the fewest copies that the rules of racks allow. It
/// ignores sizes.</summary>
/// <remarks>Say broker 1 has too many replicas and broker 3 too few, but none of broker 1's may move to broker 3. Then
/// 1 gives a replica to 2, and 2 gives another to 3. The search for the cheapest such chain is a step of a minimum-cost
/// flow, so the result is the best one. A swap replaces one broker of a partition by another, and costs 1 if it adds a
/// copy.</remarks>
internal sealed class Leveler(IReadOnlyList<int> brokers)
{
    private readonly Dictionary<int, int> _counts = brokers.ToDictionary(id => id, _ => 0);

    private readonly Dictionary<(int From, int To), PriorityQueue<(Choice Choice, int Version), int>> _swaps =
        (from one in brokers from other in brokers select (one, other))
        .ToDictionary(pair => pair, _ => new PriorityQueue<(Choice, int), int>());

    public void Level(IEnumerable<Choice> choices)
    {
        foreach (Choice choice in choices)
        {
            choice.Chosen.FindAll(_counts.ContainsKey).ForEach(id => _counts[id]++);
            Offer(choice);
        }

        while (brokers.OrderByDescending(id => _counts[id]).Select(FindChain).FirstOrDefault(IsGain) is { } chain)
        {
            // A search costs as much time as many swaps. So the path through the same brokers is used again, for as
            // long as its cost stays the same, because it is then still the cheapest.
            int left = Math.Max(1, (_counts[chain.Start] - _counts[chain.End]) / 4);
            for (Chain? next = chain; left > 0 && next?.Cost == chain.Cost; left--, next = Again(chain))
            {
                Apply(next);
            }
        }
    }

    private void Apply(Chain chain)
    {
        for (; chain is { Before: { } before, Choice: { } choice }; chain = before)
        {
            choice.Chosen[choice.Chosen.IndexOf(before.End)] = chain.End;
            _counts[before.End]--;
            _counts[chain.End]++;
            Offer(choice);
        }
    }

    /// <summary>Returns the cheapest chain through the same brokers, or null if there is none any more.</summary>
    private Chain? Again(Chain chain)
    {
        if (chain.Before is null)
        {
            return chain;
        }

        return Again(chain.Before) is { } before ? Extend(before, chain.End) : null;
    }

    /// <summary>Lists the swaps that a choice allows now. Its earlier entries become outdated.</summary>
    private void Offer(Choice choice)
    {
        choice.Version++;
        foreach (int from in choice.Chosen.Where(_counts.ContainsKey))
        {
            foreach (int to in brokers.Where(to => !choice.Chosen.Contains(to) && choice.CanSwap(from, to)))
            {
                _swaps[(from, to)].Enqueue((choice, choice.Version), choice.CostOf(to) - choice.CostOf(from));
            }
        }
    }

    /// <summary>Finds the cheapest chain to the emptiest broker within reach (Bellman-Ford).</summary>
    private Chain FindChain(int start)
    {
        Dictionary<int, Chain> chains = new() { [start] = new(start, start, Cost: 0, Length: 0, null, null) };
        Queue<int> open = new([start]);
        while (open.TryDequeue(out int from))
        {
            foreach (int to in brokers)
            {
                // Of equally cheap chains, the shortest wins. A longer one could swap twice in one partition, in a way
                // that breaks that partition's rules.
                if (Extend(chains[from], to) is { } chain && (!chains.TryGetValue(to, out Chain? known)
                    || (chain.Cost, chain.Length).CompareTo((known.Cost, known.Length)) < 0))
                {
                    chains[to] = chain;
                    open.Enqueue(to);
                }
            }
        }

        return chains.Values.MinBy(chain => (_counts[chain.End], chain.Cost))!;
    }

    private Chain? Extend(Chain chain, int to)
    {
        var swaps = _swaps[(chain.End, to)];
        for (; swaps.TryPeek(out var swap, out int cost); swaps.Dequeue())
        {
            if (swap.Version == swap.Choice.Version)
            {
                return new(chain.Start, to, chain.Cost + cost, chain.Length + 1, chain, swap.Choice);
            }
        }

        return null;
    }

    /// <summary>True if the chain evens out the counts, or keeps them as even with fewer changes.</summary>
    private bool IsGain(Chain chain) =>
        _counts[chain.Start] - _counts[chain.End] is int gap && (gap > 1 || (gap == 1 && chain.Cost < 0));

    /// <summary>The brokers of one partition.</summary>
    /// <param name="CanSwap">True if the choice may give up the first broker for the second.</param>
    /// <param name="Current">The brokers that have a replica now.</param>
    /// <param name="Chosen">The brokers of the plan, which the leveler changes. At the start, they must include as many
    /// current ones as the rules allow.</param>
    internal sealed record Choice(List<int> Current, List<int> Chosen, Func<int, int, bool> CanSwap)
    {
        public int Version { get; set; }

        public int CostOf(int broker) => Current.Contains(broker) ? 0 : 1;
    }

    private sealed record Chain(int Start, int End, int Cost, int Length, Chain? Before, Choice? Choice);
}
