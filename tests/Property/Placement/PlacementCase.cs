using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Placement;
using Assignment = System.Collections.Generic.Dictionary<int, System.Collections.Generic.IReadOnlyList<int>>;

namespace KRaftSharp.Tests.Property.Placement;

/// <summary>A small cluster and a goal, with the properties of a plan for them.</summary>
internal sealed record PlacementCase(PlacementBroker[] Brokers, Assignment Current, Goal Goal)
{
    private int[] Targets => [.. Brokers.Where(one => !one.IsFenced && !one.IsCordoned && one.Id != Goal.Drained)
        .Select(one => one.Id)];

    public static PlacementCase Of(ulong seed)
    {
        Prng random = new(seed);
        int racks = random.Below(5);
        PlacementBroker[] brokers = [.. Enumerable.Range(0, random.Between(2, 7)).Select(id => new PlacementBroker(
            id, racks == 0 ? null : $"{random.Below(racks)}", random.Below(8) == 0, random.Below(8) == 0))];
        int old = random.Between(1, brokers.Length);
        Assignment current = Enumerable.Range(0, random.Between(1, 8)).ToDictionary(
            partition => partition,
            IReadOnlyList<int> (_) =>
                [.. Enumerable.Range(0, old).OrderBy(id => random.NextBits()).Take(random.Between(1, 4))]);
        Goal[] goals = [new(), new(Factor: random.Between(1, 3)), new(Drained: random.Below(old))];
        return new(brokers, current, goals[random.Below(goals.Length)]);
    }

    /// <summary>Returns the violated properties, separated by commas.</summary>
    public string Violations(Func<PlacementCase, Assignment> planner)
    {
        Assignment plan = planner(this);
        int[] possible = [.. Current.Keys.Where(partition => Options(partition).Count > 0)];
        if (!plan.Keys.Order().SequenceEqual(possible) || plan.Any(one => one.Value.Count != FactorOf(one.Key))
            || plan.Values.Any(ids => ids.Distinct().Count() < ids.Count))
        {
            return "factor";
        }

        (int unevenness, int copies) = Best(possible, Options, partition => Current[partition]);
        Assignment again = planner(this with { Current = plan });
        (string Name, bool Holds)[] properties =
        [
            ("usable targets", plan.All(one => IsAllowed(one.Key, one.Value))),
            ("racks", plan.All(one => Racks(one.Value) >= Racks(Options(one.Key)[0]))),
            ("even replicas", Unevenness(plan.Values.SelectMany(ids => ids)) <= unevenness),
            ("no needless move", plan.Sum(one => one.Value.Except(Current[one.Key]).Count()) <= copies),
            ("even leaders", Goal.Drained is not null || HasBestLeaders(plan)),
            ("second plan is empty", plan.All(one => one.Value.SequenceEqual(again.GetValueOrDefault(one.Key, [])))),
        ];
        return string.Join(", ", properties.Where(one => !one.Holds).Select(one => one.Name));
    }

    /// <summary>Returns the sum of the squared counts. It is lowest if the counts are as even as possible.</summary>
    private static int Unevenness(IEnumerable<int> ids) => ids.CountBy(id => id).Sum(one => one.Value * one.Value);

    /// <summary>Tries all combinations, and keeps the cheapest way to each list of counts.</summary>
    private static (int Unevenness, int Changes) Best(
        IEnumerable<int> partitions, Func<int, List<int[]>> options, Func<int, IEnumerable<int>> current)
    {
        // Four bits hold the count of one broker.
        Dictionary<int, int> cheapest = new() { [0] = 0 };
        foreach (int partition in partitions)
        {
            Dictionary<int, int> next = [];
            foreach (int[] option in options(partition))
            {
                (int added, int changes) = (option.Sum(id => 1 << (4 * id)), option.Except(current(partition)).Count());
                foreach ((int counts, int cost) in cheapest)
                {
                    next[counts + added] = Math.Min(cost + changes, next.GetValueOrDefault(counts + added, 1000));
                }
            }

            cheapest = next;
        }

        return cheapest.Min(
            one => (Enumerable.Range(0, 7).Select(id => (one.Key >> (4 * id)) & 15).Sum(n => n * n), one.Value));
    }

    private bool HasBestLeaders(Assignment plan) =>
        Best(plan.Keys, one => [.. plan[one].Select(id => new[] { id })], one => Current[one].Take(1))
        == (Unevenness(plan.Values.Select(ids => ids[0])), plan.Count(one => one.Value[0] != Current[one.Key][0]));

    private int FactorOf(int partition) => Goal.Factor ?? Current[partition].Count;

    private int Racks(IEnumerable<int> ids) => ids.DistinctBy(id => Brokers[id].Rack).Count();

    private bool IsAllowed(int partition, IReadOnlyList<int> replicas)
    {
        IReadOnlyList<int> now = Current[partition];
        int[] staying = Goal.Drained is { } drained
            ? [.. now.Where(id => !now.Contains(drained) || (id != drained && !Brokers[id].IsCordoned))]
            : [];
        return staying.All(replicas.Contains) && replicas.Except(staying).All(Targets.Contains);
    }

    /// <summary>Returns the allowed sets of replicas that use the highest number of racks.</summary>
    private List<int[]> Options(int partition) => [.. Enumerable.Range(0, 1 << Brokers.Length)
        .Where(bits => int.PopCount(bits) == FactorOf(partition))
        .Select(bits => Enumerable.Range(0, Brokers.Length).Where(id => (bits >> id) % 2 == 1).ToArray())
        .Where(ids => IsAllowed(partition, ids)).GroupBy(Racks).OrderBy(same => -same.Key).Take(1)
        .SelectMany(same => same)];
}
