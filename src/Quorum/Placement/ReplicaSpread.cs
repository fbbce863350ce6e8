namespace KRaftSharp.Quorum.Placement;

/// <summary>Places new partitions on the brokers that have the fewest of their topic.</summary>
/// <remarks>A rotation alone is uneven with racks or existing partitions: a topic that grows from two partitions to
/// four can leave one of four brokers empty. So this class counts leaders and replicas, and the rotation only breaks
/// ties. Brokers are named by their position in the list.</remarks>
internal sealed class ReplicaSpread
{
    private readonly List<PlacementBroker> _brokers;
    private readonly int[] _racks;
    private readonly int[] _leaders;
    private readonly int[] _replicas;

    // For each broker, the replica lists of the new partitions in which it is a follower.
    private readonly List<List<int>>[] _followed;

    /// <param name="existing">The broker ids of each partition that the topic has, the preferred leader first.</param>
    public ReplicaSpread(List<PlacementBroker> brokers, IReadOnlyList<int[]> existing)
    {
        var leaders = existing.SelectMany(ids => ids.Take(1)).CountBy(id => id).ToDictionary();
        var replicas = existing.SelectMany(ids => ids).CountBy(id => id).ToDictionary();
        _brokers = brokers;
        _racks = [.. brokers.Select(broker => brokers.FindIndex(first => first.Rack == broker.Rack))];
        _leaders = [.. brokers.Select(broker => leaders.GetValueOrDefault(broker.Id))];
        _replicas = [.. brokers.Select(broker => replicas.GetValueOrDefault(broker.Id))];
        _followed = [.. brokers.Select(_ => new List<List<int>>())];
    }

    /// <summary>Returns the replicas of the new partitions, each with its leader first.</summary>
    /// <param name="orders">For each partition, the order in which equally good brokers are taken.</param>
    public List<List<int>> Place(int[][] orders, int factor)
    {
        List<List<int>> partitions = ChooseLeaders(orders);
        foreach ((List<int> chosen, int[] order) in partitions.Zip(orders))
        {
            while (chosen.Count < factor)
            {
                int[] costs = CostsBeside(chosen);
                int follower = order.MinBy(at => (costs[at], _replicas[at]));
                chosen.Add(follower);
                _followed[follower].Add(chosen);
                _replicas[follower]++;
            }
        }

        // The last partitions may have had to take the brokers with the most replicas, so followers are now moved.
        List<int> open = [.. Enumerable.Range(0, _brokers.Count)];
        while (open.Count > 1)
        {
            RelieveFullest(open);
        }

        return partitions;
    }

    private List<List<int>> ChooseLeaders(int[][] orders)
    {
        List<List<int>> partitions = [];
        int[] inRack = new int[_brokers.Count];
        foreach (int[] order in orders)
        {
            int leader = order.MinBy(at => (_brokers[at].IsFenced, _leaders[at], _replicas[at], inRack[_racks[at]]));
            _leaders[leader]++;
            _replicas[leader]++;
            inRack[_racks[leader]]++;
            partitions.Add([leader]);
        }

        return partitions;
    }

    /// <summary>Ranks each broker as a further replica. A rack with fewer of the replicas comes first (KIP-36), and
    /// among such racks an unfenced broker.</summary>
    private int[] CostsBeside(List<int> chosen)
    {
        int[] inRack = new int[_brokers.Count];
        chosen.ForEach(at => inRack[_racks[at]]++);
        int[] costs = new int[_brokers.Count];
        for (int at = 0; at < costs.Length; at++)
        {
            costs[at] = (2 * inRack[_racks[at]]) + (_brokers[at].IsFenced ? 1 : 0);
        }

        chosen.ForEach(at => costs[at] = int.MaxValue);
        return costs;
    }

    /// <summary>Searches breadth-first for a chain of follower moves from the fullest open broker to one with at least
    /// two replicas less. If there is none, all brokers that the search has reached are final, and leave the list.
    /// </summary>
    private void RelieveFullest(List<int> open)
    {
        int fullest = open.MaxBy(at => _replicas[at]);
        Dictionary<int, (int From, List<int> Partition)> moves = [];
        List<int> unreached = open.FindAll(at => at != fullest);
        Queue<int> queue = new([fullest]);
        while (unreached.Count > 0 && queue.TryDequeue(out int giver))
        {
            foreach (List<int> partition in _followed[giver])
            {
                int[] costs = CostsBeside(partition.FindAll(at => at != giver));
                foreach (int taker in unreached.FindAll(at => costs[at] <= costs[giver]))
                {
                    moves[taker] = (giver, partition);
                    if (_replicas[taker] + 1 < _replicas[fullest])
                    {
                        Apply(moves, taker);
                        return;
                    }

                    unreached.Remove(taker);
                    queue.Enqueue(taker);
                }
            }
        }

        open.RemoveAll(at => at == fullest || moves.ContainsKey(at));
    }

    private void Apply(Dictionary<int, (int From, List<int> Partition)> moves, int last)
    {
        for (int to = last; moves.TryGetValue(to, out var move); to = move.From)
        {
            move.Partition[move.Partition.IndexOf(move.From)] = to;
            _followed[move.From].Remove(move.Partition);
            _followed[to].Add(move.Partition);
            _replicas[move.From]--;
            _replicas[to]++;
        }
    }
}
