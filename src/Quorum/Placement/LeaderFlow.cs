namespace KRaftSharp.Quorum.Placement;

/// <summary>Chooses the preferred leader of each partition from its replicas. The goals are, in this order: the brokers
/// lead equally many partitions, they lead equally many of each topic, and few leaders change.</summary>
/// <remarks>
/// <para>Say broker 1 leads three partitions, broker 2 two, and broker 3 one, but broker 3 has no replica of broker 1's
/// partitions. Then broker 1 must pass a leadership to broker 2, and broker 2 another one to broker 3. Finding the
/// cheapest such paths is a minimum-cost flow, so the result is the best one.</para>
/// <para>The graph has a node for each broker, and a node for each broker's share of a topic, which counts its leaders
/// in that topic. An edge between two shares is a partition whose leader can change from the one broker to the other.
/// Each topic is evened out first, and then the brokers' totals. See docs/internals/balancing.md.</para>
/// </remarks>
internal static class LeaderFlow
{
    // The parts of a cost: an uneven topic weighs more than any number of changed leaders. Each edge also costs 1, so
    // that the cheapest paths are short and form no circle.
    private const long TopicCost = 1L << 40;
    private const long ChangeCost = 1L << 20;
    private const long Unreached = long.MaxValue;

    private static readonly Dictionary<int, Node> NoNodes = [];

    /// <summary>Sets the leader of each seat.</summary>
    /// <param name="seats">The partitions. The candidates of each must begin with its current leader, if that is a
    /// candidate.</param>
    public static void Level(IEnumerable<int> brokers, IEnumerable<Seat> seats)
    {
        Dictionary<int, Node> totals = brokers.ToDictionary(id => id, id => new Node(id));
        List<Node> all = [.. totals.Values];
        foreach (Seat[] topic in seats.GroupBy(seat => seat.Topic, (_, same) => same.ToArray()))
        {
            if (topic is [var only])
            {
                Connect(only, totals);
                continue;
            }

            Dictionary<int, Node> shares = topic.SelectMany(seat => seat.Candidates).Distinct()
                .ToDictionary(id => id, id => new Node(id) { IsShare = true });
            Array.ForEach(topic, seat => Connect(seat, shares));
            List<Node> nodes = [.. shares.Values];
            EvenOut(nodes, nodes);
            all.AddRange(nodes);
            foreach (Node share in nodes)
            {
                Node total = totals[share.Broker];
                total.Count += share.Count;
                total.Edges.Add(new Edge(share, null));
                share.Edges.Add(new Edge(total, null));
            }
        }

        EvenOut([.. totals.Values], all);
    }

    private static void Connect(Seat seat, Dictionary<int, Node> nodes)
    {
        seat.Nodes = nodes;
        nodes[seat.Leader].Count++;
        Offer(seat, nodes[seat.Leader]);
    }

    /// <summary>Makes a node the leader of a partition, and gives it an edge to each other candidate. These edges stay
    /// next to each other in its list, so that <see cref="Push"/> can remove them as one range.</summary>
    private static void Offer(Seat seat, Node leader)
    {
        seat.Leader = leader.Broker;
        foreach (int broker in seat.Candidates)
        {
            if (broker != leader.Broker)
            {
                leader.Edges.Add(new Edge(seat.Nodes[broker], seat, seat.CostAt(broker) - seat.CostAt(leader.Broker)));
            }
        }
    }

    /// <summary>Evens out the numbers of leaders among the <paramref name="ends"/>, which are the shares of one topic
    /// or the totals of the brokers. A path between two of them may lead through any node.</summary>
    private static void EvenOut(List<Node> ends, List<Node> all)
    {
        for (bool hasMoved = ends.Count > 1; hasMoved;)
        {
            // Moving leaders from above the mean to below it does most of the work. If some brokers cannot reach the
            // mean, the levels between the remaining counts even them out among each other.
            int mean = ends.Sum(end => end.Count) / ends.Count;
            Drain(mean);
            int[] counts = [.. ends.Select(end => end.Count).Distinct().Order()];
            hasMoved = false;
            foreach (int level in counts.Zip(counts.Skip(1), (low, high) => (low + high) / 2))
            {
                hasMoved |= level != mean && Drain(level);
            }
        }

        bool Drain(int level)
        {
            // An end takes leaders up to one above the level. If it gave that one away at once, it would be the nearest
            // giver in each pass, and the surplus of a farther end would arrive one leader at a time.
            int passes = 0;
            while (Pass(ends, all, level, kept: level + 1) || Pass(ends, all, level, kept: level))
            {
                passes++;
            }

            return passes > 0;
        }
    }

    /// <summary>Moves leaders to the ends that are not above a level. Returns false if no move is a gain.</summary>
    /// <param name="kept">The number of leaders that a giver keeps.</param>
    private static bool Pass(List<Node> ends, List<Node> all, int level, int kept)
    {
        Node[] givers = [.. ends.Where(end => end.Count > kept).OrderByDescending(end => end.Count)];
        if (givers.Length == 0)
        {
            return false;
        }

        FindDistances(givers, all);
        bool hasMoved = false;
        foreach (Node giver in givers.Where(giver => giver.Distance == 0))
        {
            while (giver.Count > kept && Push(giver, giver, level))
            {
                giver.Count--;
                hasMoved = true;
            }
        }

        return hasMoved;
    }

    // Bellman-Ford. No circle has a negative cost, because leaders move only along cheapest paths. Each round takes the
    // nodes in the order of their list, in which the shares of a topic follow each other, and finishes a topic before
    // the next. With thousands of topics, any other order misses the processor's cache at almost each edge.
    private static void FindDistances(Node[] givers, List<Node> all)
    {
        all.ForEach(node => (node.Distance, node.NextEdge) = (Unreached, 0));
        Array.ForEach(givers, node => (node.Distance, node.IsOpen) = (0, true));
        Queue<Node> topic = new();
        for (bool hasOpen = true; hasOpen;)
        {
            hasOpen = false;
            foreach (Node first in all)
            {
                for (Node? from = first.IsOpen ? first : null; from is not null; topic.TryDequeue(out from))
                {
                    hasOpen = true;
                    Relax(from, topic);
                }
            }
        }
    }

    /// <param name="topic">Receives the shares of the same topic that have come nearer.</param>
    private static void Relax(Node from, Queue<Node> topic)
    {
        from.IsOpen = false;
        foreach (Edge edge in from.Edges)
        {
            long distance = from.Distance + CostOf(from, edge);
            if (distance < edge.To.Distance)
            {
                if (!edge.To.IsOpen && from.IsShare && edge.To.IsShare)
                {
                    topic.Enqueue(edge.To);
                }

                (edge.To.Distance, edge.To.IsOpen) = (distance, true);
            }
        }
    }

    /// <summary>Passes one leader on, to an end at which it evens out the counts or lowers the cost.</summary>
    private static bool Push(Node giver, Node at, int level)
    {
        if (at.IsShare == giver.IsShare && at.Count <= level && (giver.Count - at.Count > 1 || at.Distance < 0))
        {
            at.Count++;
            return true;
        }

        for (; at.NextEdge < at.Edges.Count; at.NextEdge++)
        {
            Edge edge = at.Edges[at.NextEdge];
            if (at.Distance + CostOf(at, edge) != edge.To.Distance || !Push(giver, edge.To, level))
            {
                continue;
            }

            if (edge.Seat is { } seat)
            {
                while (at.NextEdge > 0 && ReferenceEquals(at.Edges[at.NextEdge - 1].Seat, seat))
                {
                    at.NextEdge--;
                }

                at.Edges.RemoveRange(at.NextEdge, seat.Candidates.Count - 1);
                Offer(seat, edge.To);
            }
            else if (at.IsShare)
            {
                at.Count++;
            }
            else
            {
                edge.To.Count--;
            }

            return true;
        }

        return false;
    }

    // The more leaders of a topic a broker has, the more a further one costs. That keeps each topic even.
    private static long CostOf(Node from, Edge edge) => 1 + edge switch
    {
        { Seat: not null } => edge.Cost,
        _ when from.IsShare => TopicCost * from.Count,
        _ => TopicCost * (1 - edge.To.Count),
    };

    /// <summary>The preferred leader of one partition.</summary>
    /// <param name="Current">The leader that needs no change.</param>
    /// <param name="Candidates">The brokers that may lead. The first one does at the start.</param>
    internal sealed record Seat(string Topic, int Current, List<int> Candidates)
    {
        public int Leader { get; set; } = Candidates[0];

        /// <summary>The nodes of its topic, by broker.</summary>
        public Dictionary<int, Node> Nodes { get; set; } = NoNodes;

        public long CostAt(int broker) => broker == Current ? 0 : ChangeCost;
    }

    /// <param name="Seat">Null between a broker and one of its shares.</param>
    internal readonly record struct Edge(Node To, Seat? Seat, long Cost = 0);

    internal sealed class Node(int broker)
    {
        public int Broker => broker;

        /// <summary>True if it counts the leaders of one topic, and not all those of its broker.</summary>
        public bool IsShare { get; init; }

        public List<Edge> Edges { get; } = [];

        public int Count { get; set; }

        public long Distance { get; set; }

        public bool IsOpen { get; set; }

        /// <summary>The edges before this one lead to no gain in the current pass.</summary>
        public int NextEdge { get; set; }
    }
}
