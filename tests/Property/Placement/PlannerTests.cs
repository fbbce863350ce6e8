using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Placement;
using Assignment = System.Collections.Generic.Dictionary<int, System.Collections.Generic.IReadOnlyList<int>>;

namespace KRaftSharp.Tests.Property.Placement;

/// <summary>Compares the planner with a search of all assignments.</summary>
public sealed class PlannerTests
{
    private const int Seeds = 2000;

    [Fact]
    [Trait("Category", "Slow")]
    public void Plan_AnySmallCluster_HasEveryProperty()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), Seeds))
        {
            string violations = PlacementCase.Of((ulong)seed).Violations(Plan);
            Assert.True(violations == "", $"seed {seed}: {violations}");
        }
    }

    [Theory]
    [InlineData("usable targets", "cordons are ignored")]
    [InlineData("usable targets", "fences are ignored")]
    [InlineData("racks", "racks are ignored")]
    [InlineData("even replicas", "each partition is planned alone")]
    [InlineData("even leaders", "replicas are sorted")]
    [InlineData("no needless move", "partitions are exchanged")]
    [InlineData("second plan is empty", "replicas are reversed")]
    [InlineData("factor", "the factor is ignored")]
    public void Property_PlantedFault_IsViolated(string property, string fault) => PlantedFaultAssert.CaughtBy(
        property, Seeds, seed => PlacementCase.Of(seed).Violations(one => PlanWith(fault, one)));

    [Theory]
    [InlineData(3, 4, 60, 0)]
    [InlineData(9, 12, 1200, 0)]
    [InlineData(9, 12, 1200, 3)]
    public void Plan_BrokersJoin_GivesEachTheSameWithTheFewestCopies(int before, int after, int partitions, int racks)
    {
        PlacementBroker[] brokers = [.. Enumerable.Range(0, after).Select(
            id => new PlacementBroker(id, racks == 0 ? null : $"{id % racks}"))];
        Assignment current = Planner.Place(brokers[..before], partitions, 3, new Prng(1)).Replicas.Index()
            .ToDictionary(one => one.Index, IReadOnlyList<int> (one) => one.Item);

        Assignment plan = Planner.Plan(brokers, current, new Goal());

        int share = partitions * 3 / after;
        Assert.All(plan.Values.SelectMany(ids => ids).CountBy(id => id), one => Assert.Equal(share, one.Value));
        Assert.All(plan.Values.CountBy(ids => ids[0]), one => Assert.Equal(share / 3, one.Value));
        Assert.Equal(share * (after - before), plan.Sum(one => one.Value.Except(current[one.Key]).Count()));
    }

    [Fact]
    public void Plan_Drain_PutsTheNewBrokerInThePlaceOfTheOld()
    {
        PlacementBroker[] brokers = [new(1, null), new(2, null), new(3, null)];

        Assignment plan = Planner.Plan(brokers, new Assignment { [0] = [1, 2], [1] = [3, 1] }, new Goal(Drained: 1));

        Assert.Equal([3, 2], plan[0]);
        Assert.Equal([3, 2], plan[1]);
    }

    private static Assignment Plan(PlacementCase one) => Planner.Plan(one.Brokers, one.Current, one.Goal);

    private static Assignment PlanWith(string fault, PlacementCase one) => fault switch
    {
        "cordons are ignored" =>
            Plan(one with { Brokers = [.. one.Brokers.Select(b => b with { IsCordoned = false })] }),
        "fences are ignored" => Plan(one with { Brokers = [.. one.Brokers.Select(b => b with { IsFenced = false })] }),
        "racks are ignored" => Plan(one with { Brokers = [.. one.Brokers.Select(b => b with { Rack = null })] }),
        "each partition is planned alone" =>
            one.Current.SelectMany(pair => Plan(one with { Current = new([pair]) })).ToDictionary(),
        "partitions are exchanged" =>
            Plan(one with { Current = one.Current.Keys.Zip(one.Current.Values.Reverse()).ToDictionary() }),
        "replicas are sorted" => Reorder(Plan(one), ids => ids.Order()),
        "replicas are reversed" => Reorder(Plan(one), ids => ids.Reverse()),
        _ => Plan(one with { Goal = new() }),
    };

    private static Assignment Reorder(Assignment plan, Func<IEnumerable<int>, IEnumerable<int>> order) =>
        plan.ToDictionary(one => one.Key, IReadOnlyList<int> (one) => [.. order(one.Value)]);
}
