using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Tests.Property.Placement;

/// <summary>A cluster with sizes, and the properties of a plan for it. They use none of the planner's own measures.
/// </summary>
internal sealed record BalanceCase(PlacementBroker[] Brokers, PlacementPartition[] Partitions)
{
    /// <summary>True if nothing stands in the way of the goals: no rack, full disk or large partition.</summary>
    public bool IsEasy { get; private init; }

    /// <summary>True if brokers have joined a cluster whose topics were spread evenly.</summary>
    public bool HasGrown { get; private init; }

    private int[] Targets => [.. Brokers.Where(one => !one.IsFenced && !one.IsCordoned).Select(one => one.Id)];

    public static BalanceCase Of(ulong seed) => seed % 2 == 0 ? Hard(new Prng(seed)) : Easy(new Prng(seed));

    /// <summary>Returns the violated properties, separated by commas.</summary>
    public string Violations(Func<BalanceCase, IReadOnlyList<PlannedMove>> planner)
    {
        IReadOnlyList<PlannedMove> moves = planner(this);
        BalanceCase after = After(moves);
        BalanceCase shuffled = new([.. Brokers.Reverse()], [.. Partitions.Reverse()]);
        (string Name, bool Holds)[] properties =
        [
            ("factor", moves.All(move => move.Replicas.Distinct().Count() == move.Current.Count)),
            ("usable targets", moves.All(move => move.Replicas.All(Targets.Contains))),
            ("pinned", Partitions.Zip(after.Partitions).All(pair => !pair.First.IsPinned || pair.First == pair.Second)),
            ("racks", moves.All(move => Racks(move.Replicas) >= Racks(move.Current.Intersect(Targets)))
                && after.Partitions.All(after.UsesAllRacks)),
            ("room", Brokers.All(one => CopiedTo(one.Id, moves) <= Math.Max(0, one.RoomBytes))),
            ("drained", !IsEasy || after.Partitions.All(one => one.Replicas.All(Targets.Contains))),
            ("even bytes", !IsEasy || after.IsEven(after.BytesOf, slack: 0)),
            ("even replicas", !IsEasy || after.IsEven(id => after.Partitions.Count(one => one.Replicas.Contains(id)))),
            ("even leaders", !IsEasy || after.IsEven(id => after.Partitions.Count(one => one.Replicas[0] == id))),
            ("even topics", !HasGrown || after.Partitions.GroupBy(one => one.Id.Topic).All(
                topic => after.IsEven(id => topic.Count(one => one.Replicas.Contains(id))))),
            ("leaders of topics", moves.Count == 0 || !after.HasBetterLeaders()),
            ("few bytes", !HasGrown || moves.Sum(move => move.CopiedBytes) <= 1.5 * BytesAboveMean()),
            ("same plan", Text(moves) == Text(planner(shuffled))),
            ("second plan is empty", planner(after).Count == 0 || moves.SelectMany(move => move.Adding)
                .Any(id => double.IsFinite(Brokers[id - 1].RoomBytes))),
            ("no way back", !IsEasy || !MovesBack(moves, after, planner)),
        ];
        return string.Join(", ", properties.Where(one => !one.Holds).Select(one => one.Name));
    }

    /// <summary>Any racks, fences, cordons, disks and sizes, with few partitions.</summary>
    private static BalanceCase Hard(Prng random)
    {
        int racks = random.Below(5);
        PlacementBroker[] brokers = [.. Enumerable.Range(1, random.Between(2, 7)).Select(id => new PlacementBroker(
            id, racks == 0 ? null : $"{random.Below(racks)}", random.Below(10) == 0, random.Below(8) == 0)
        {
            RoomBytes = random.Below(6) == 0 ? random.Between(-1000, 20_000) : double.PositiveInfinity,
        })];
        int old = random.Between(1, brokers.Length);
        return new(brokers, [.. Enumerable.Range(0, random.Between(1, 30)).Select(index => new PlacementPartition(
            new($"t{random.Below(4)}", index), Draw(random, old, random.Between(1, 3)),
            random.Below(4) == 0 ? 0 : random.Between(1, 100) * (random.Below(10) == 0 ? 1000 : 50),
            IsPinned: random.Below(15) == 0))]);
    }

    /// <summary>Many small partitions: in turn on the old brokers, or anywhere with the large ones together.</summary>
    private static BalanceCase Easy(Prng random)
    {
        (int old, bool hasGrown) = (random.Between(3, 5), random.Below(2) == 0);
        int count = old + random.Between(hasGrown ? 1 : 0, 3), drained = count > 4 && !hasGrown ? random.Below(8) : 0;
        List<PlacementPartition> partitions = [];
        for (int topic = random.Between(3, 6); topic > 0; topic--)
        {
            (int factor, int size) = (random.Between(1, 3), random.Between(2, 10) * 1000);
            for (int index = 0, end = old * random.Between(4, 8); index < end; index++)
            {
                int[] replicas = hasGrown
                    ? [.. Enumerable.Range(index, factor).Select(at => 1 + (at % old))]
                    : Draw(random, old, factor);
                int skew = !hasGrown && replicas[0] == 1 ? 2 : 1;
                partitions.Add(new(new($"t{topic}", index), replicas, skew * random.Between(size / 2, size)));
            }
        }

        PlacementBroker[] brokers =
            [.. Enumerable.Range(1, count).Select(id => new PlacementBroker(id, null, IsCordoned: id == drained))];
        return new(brokers, [.. partitions]) { IsEasy = true, HasGrown = hasGrown };
    }

    private static int[] Draw(Prng random, int brokers, int factor) =>
        [.. Enumerable.Range(1, brokers).OrderBy(_ => random.NextBits()).Take(factor)];

    private static string Text(IEnumerable<PlannedMove> moves) =>
        string.Join(' ', moves.Select(move => $"{move.Partition}:{string.Join(',', move.Replicas)}"));

    /// <summary>True if sizes that rise and fall by 2 % bring a replica back to a broker that it has left.</summary>
    private static bool MovesBack(
        IEnumerable<PlannedMove> first, BalanceCase now, Func<BalanceCase, IReadOnlyList<PlannedMove>> planner)
    {
        Prng random = new(1);
        var left = first.SelectMany(move => move.Current.Except(move.Replicas), (move, id) => (move.Partition, id));
        BalanceCase drifted = now with
        {
            Partitions = [.. now.Partitions.Select(
                one => one with { SizeBytes = one.SizeBytes * random.Between(98, 102) / 100 })],
        };
        return planner(drifted).SelectMany(move => move.Adding, (move, id) => (move.Partition, id))
            .Intersect(left).Any();
    }

    private BalanceCase After(IReadOnlyList<PlannedMove> moves)
    {
        var targets = moves.ToDictionary(move => move.Partition, move => move.Replicas);
        return this with
        {
            Partitions = [.. Partitions.Select(
                one => targets.TryGetValue(one.Id, out var to) ? one with { Replicas = to } : one)],
            Brokers = [.. Brokers.Select(one => one with { RoomBytes = one.RoomBytes - CopiedTo(one.Id, moves) })],
        };
    }

    private static long CopiedTo(int id, IEnumerable<PlannedMove> moves) =>
        moves.Where(move => move.Adding.Contains(id)).Sum(move => move.SizeBytes);

    /// <summary>True if two brokers can exchange two leaders so that the topics are led more evenly.</summary>
    private bool HasBetterLeaders()
    {
        var led = Partitions.CountBy(one => (one.Id.Topic, one.Replicas[0])).ToDictionary();
        int[] targets = Targets;
        var gains = (from one in Partitions
                     where !one.IsPinned && one.Replicas.All(targets.Contains)
                     from to in one.Replicas.Skip(1)
                     let gain = led[(one.Id.Topic, one.Replicas[0])] - led.GetValueOrDefault((one.Id.Topic, to)) - 1
                     group gain by (From: one.Replicas[0], To: to)).ToDictionary(way => way.Key, way => way.Max());
        return gains.Any(way => gains.TryGetValue((way.Key.To, way.Key.From), out int back) && way.Value + back > 0);
    }

    private double BytesOf(int id) => Partitions.Where(one => one.Replicas.Contains(id)).Sum(one => one.SizeBytes);

    private double BytesAboveMean() => Targets.Sum(id => Math.Max(0, BytesOf(id) - Targets.Average(BytesOf)));

    private bool IsEven(Func<int, double> loadOf, int slack = 1) => Targets.Average(loadOf) is var mean
        && Targets.All(id => Math.Abs(loadOf(id) - mean) <= Math.Max(slack, mean / 10) + 1e-9);

    private int Racks(IEnumerable<int> ids) => ids.DistinctBy(id => Brokers[id - 1].Rack).Count();

    private bool UsesAllRacks(PlacementPartition one) => one.IsPinned || !one.Replicas.All(Targets.Contains)
        || Racks(one.Replicas) >= Math.Min(
            one.Replicas.Count, Racks(Targets.Where(id => Brokers[id - 1].RoomBytes >= one.SizeBytes)));
}
