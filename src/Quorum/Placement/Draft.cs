using System.Runtime.InteropServices;

namespace KRaftSharp.Quorum.Placement;

/// <summary>The assignment of replicas to brokers while <see cref="Planner.Balance"/> changes it, with the load of each
/// broker.</summary>
/// <remarks>The planner works in passes (<see cref="LoadPass"/>), and can undo the moves of the current one. A move
/// here copies no data yet: the plan is the difference between the first assignment and the last. Brokers are named by
/// their position in <see cref="PlacementRules.Brokers"/>, and not by their id.</remarks>
internal sealed class Draft
{
    /// <summary>The most partitions that one search for candidates looks at. It limits the work in a cluster whose
    /// racks or full disks let hardly any partition move.</summary>
    public const int MaxReach = 1024;

    private const int Sample = 16;

    /// <summary>The bytes that a plan should copy at most, for each byte that a broker has above the mean.</summary>
    private const double CopyBound = 1.5;

    /// <summary>The bytes that each broker must copy.</summary>
    private readonly long[] _incoming;
    private readonly List<Step> _moves = [];
    private readonly Band _leaders;

    /// <summary>For each broker, the number of its partitions that have no other replica. It must lead all of these.
    /// </summary>
    private readonly int[] _sole;

    public Draft(PlacementRules rules, IReadOnlyList<PlacementPartition> partitions)
    {
        Rules = rules;
        int brokers = rules.Brokers.Length;
        Bytes = new long[brokers];
        _incoming = new long[brokers];
        _sole = new int[brokers];
        Dictionary<string, int[]?> spreads = partitions.CountBy(one => one.Id.Topic)
            .ToDictionary(topic => topic.Key, topic => topic.Value > 1 ? new int[brokers] : null);

        // Partitions with equal replicas share one list, so a large plan has half as many objects to collect.
        Dictionary<IReadOnlyList<int>, List<int>> lists = new(EqualityComparer<IReadOnlyList<int>>.Create(
            (one, other) => one!.SequenceEqual(other!), ids => ids.Aggregate(0, HashCode.Combine)));
        List<int> BrokersOf(PlacementPartition one) =>
            CollectionsMarshal.GetValueRefOrAddDefault(lists, one.Replicas, out _) ??= rules.PositionsOf(one.Replicas);

        // Partitions of equal size are ordered by their index first, so their topics alternate. A search near one size
        // then finds partitions of several topics.
        Partitions = [.. partitions.OrderBy(one => one.SizeBytes).ThenBy(one => one.Id.Partition)
            .ThenBy(one => one.Id.Topic, StringComparer.Ordinal)
            .Select((one, at) => new DraftPartition(one, at, BrokersOf(one), spreads[one.Id.Topic]))];
        Held = Array.ConvertAll(rules.Brokers, _ => new PartitionList(Partitions));
        foreach (DraftPartition partition in Partitions)
        {
            foreach (int broker in partition.Chosen)
            {
                Held[broker].Add(partition);
                Count(partition, broker, 1);
            }
        }

        _leaders = Band.OfCounts((double)Partitions.Length / Math.Max(1, rules.Targets.Length));
        Topics = [.. Enumerable.Reverse(Partitions).Where(one => one.Spread is not null)
            .GroupBy(one => one.Source.Id.Topic, DraftPartition[] (_, topic) => [.. topic.Reverse()])];
    }

    public PlacementRules Rules { get; }

    /// <summary>All partitions, the smallest first. Every other list of partitions has this order too.</summary>
    public DraftPartition[] Partitions { get; }

    /// <summary>The topics with several partitions, the one with the largest partition first.</summary>
    public IReadOnlyList<DraftPartition[]> Topics { get; }

    /// <summary>For each broker, the partitions of which it has a replica in this draft.</summary>
    public PartitionList[] Held { get; }

    /// <summary>For each broker, the size of its replicas in this draft.</summary>
    public long[] Bytes { get; }

    public double MeanBytes => Rules.Targets.Average(at => (double)Bytes[at]);

    public double MeanCount => Rules.Targets.Average(at => (double)Held[at].Count);

    /// <summary>The number of moves in this pass.</summary>
    public int Moves => _moves.Count;

    /// <summary>The bytes that the moves of this pass copy.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>Returns a sample of a broker's partitions that pass a test: some whose size is nearest to a wanted one,
    /// and some of all sizes. A step chooses from this sample, so that it need not try every partition.</summary>
    /// <param name="reach">The number of neighbours after which the search gives up.</param>
    public static List<DraftPartition> Candidates(
        PartitionList held, double size, Func<DraftPartition, bool> fits, int reach = MaxReach)
    {
        int up = 0;
        for (int end = held.Count; up < end;)
        {
            int middle = (up + end) / 2;
            (up, end) = held[middle].Size < size ? (middle + 1, end) : (up, middle);
        }

        List<DraftPartition> found = [];
        int down = up - 1;
        while (found.Count < Sample && up - down <= Math.Min(reach, held.Count))
        {
            bool goesUp = down < 0 || (up < held.Count && held[up].Size - size < size - held[down].Size);
            Offer(goesUp ? up++ : down--);
        }

        for (int at = held.Count - 1; at >= 0; at -= Math.Max(1, held.Count / Sample))
        {
            if (at >= up || at <= down)
            {
                Offer(at);
            }
        }

        return found;

        void Offer(int at)
        {
            if (fits(held[at]))
            {
                found.Add(held[at]);
            }
        }
    }

    /// <summary>Returns the numbers of replicas or leaders with which a topic counts as evenly spread.</summary>
    public Band BandOf(int[] spread)
    {
        double mean = Rules.Targets.Average(at => spread[at]), slack = Math.Max(1, mean * Band.Tolerance);
        return new Band(mean, mean - slack, mean + slack, MinGap: 1);
    }

    /// <summary>Returns the bytes that a plan should copy at most, if the brokers had these sizes at its start.
    /// </summary>
    public double MaxCopiedBytes(long[] startBytes)
    {
        double mean = Rules.Targets.Length == 0 ? 0 : MeanBytes;
        return CopyBound * startBytes.Select(
            (bytes, at) => Math.Max(0, bytes - (Rules.Brokers[at].IsTarget ? mean : Bytes[at]))).Sum();
    }

    /// <summary>Counts the leaders that no choice of preferred leaders could even out. A partition with one replica
    /// must be led by its broker, so a broker with too many of them leads too many partitions.</summary>
    public double LeaderExcess()
    {
        (double above, double needed) = (0, 0);
        foreach (int at in Rules.Targets)
        {
            above += Math.Max(0, _sole[at] - _leaders.High);
            needed += Math.Max(_sole[at], _leaders.Low);
        }

        return above + Math.Max(0, needed - Partitions.Length);
    }

    /// <summary>Returns the growth of the <see cref="LeaderExcess"/> by a move or a swap.</summary>
    public double LeaderHarm(DraftPartition given, DraftPartition? taken, int from, int to)
    {
        int shift = given.Sole - (taken?.Sole ?? 0);
        if (shift == 0)
        {
            return 0;
        }

        (_sole[from], _sole[to]) = (_sole[from] - shift, _sole[to] + shift);
        double after = LeaderExcess();
        (_sole[from], _sole[to]) = (_sole[from] + shift, _sole[to] - shift);
        return after - LeaderExcess();
    }

    public bool HasRoom(int broker, long size) => _incoming[broker] + size <= Rules.Brokers[broker].RoomBytes;

    public bool CanMove(DraftPartition partition, int from, int to) => !partition.IsPinned
        && Rules.KeepsRacks(partition.Chosen, from, to) && !partition.Chosen.Contains(to)
        && HasRoom(to, partition.Size);

    public void Move(DraftPartition partition, int from, int to)
    {
        _moves.Add(new Step(partition, from, to));
        Apply(partition, from, to);
    }

    /// <summary>Moves a replica, and another one in return unless that is null.</summary>
    public void Exchange(DraftPartition given, DraftPartition? taken, int from, int to)
    {
        Move(given, from, to);
        if (taken is not null)
        {
            Move(taken, to, from);
        }
    }

    /// <summary>Takes back the moves of this pass after the first <paramref name="kept"/>.</summary>
    public void Undo(int kept)
    {
        for (; _moves.Count > kept; _moves.RemoveAt(_moves.Count - 1))
        {
            Apply(_moves[^1].Partition, _moves[^1].To, _moves[^1].From);
        }
    }

    /// <summary>Continues as if the moves so far had been executed.</summary>
    public void BeginPass()
    {
        _moves.ForEach(move => move.Partition.Start = move.Partition.Chosen);
        _moves.Clear();
        CopiedBytes = 0;
    }

    private void Apply(DraftPartition partition, int from, int to)
    {
        CopiedBytes += partition.CostOf(from, to);
        partition.Move(from, to);
        Held[from].Remove(partition);
        Held[to].Add(partition);
        Count(partition, from, -1);
        Count(partition, to, 1);
    }

    private void Count(DraftPartition partition, int broker, int change)
    {
        Bytes[broker] += change * partition.Size;
        _incoming[broker] += partition.Current.Contains(broker) ? 0 : change * partition.Size;
        _sole[broker] += change * partition.Sole;
        if (partition.Spread is { } spread)
        {
            spread[broker] += change;
        }
    }

    private sealed record Step(DraftPartition Partition, int From, int To);
}
