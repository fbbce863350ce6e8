namespace KRaftSharp.Quorum.Placement;

/// <summary>Swaps chosen brokers until each is chosen as evenly as the rules allow, with the fewest changes.</summary>
/// <remarks>A broker may get rid of a partition only through others: 1 gives one to 2, and 2 gives another to 3. The
/// search for the cheapest such chain is a step of a minimum-cost flow, so the result is the best one.</remarks>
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
            // A search costs as much as many swaps, and a chain stays the cheapest while its cost stays.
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
                // Of equally cheap chains, only the shortest can swap twice in one choice and still keep its rules.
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

    /// <summary>The brokers of one partition. At first, it must keep as many current ones as its rules allow.</summary>
    /// <param name="CanSwap">True if the choice may give up the first broker for the second.</param>
    internal sealed record Choice(List<int> Current, List<int> Chosen, Func<int, int, bool> CanSwap)
    {
        public int Version { get; set; }

        public int CostOf(int broker) => Current.Contains(broker) ? 0 : 1;
    }

    private sealed record Chain(int Start, int End, int Cost, int Length, Chain? Before, Choice? Choice);
}
