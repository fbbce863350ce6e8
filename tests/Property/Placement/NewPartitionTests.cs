using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Tests.Property.Placement;

/// <summary>Creates a topic on a generated cluster, and adds partitions twice.</summary>
public sealed class NewPartitionTests
{
    private const int Seeds = 1500;

    [Fact]
    public void Place_AnyCluster_HasEveryProperty()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), Seeds))
        {
            string violations = Run((ulong)seed, fault: null);
            Assert.True(violations == "", $"seed {seed}: {violations}");
        }
    }

    [Theory]
    [InlineData("racks", "racks are ignored")]
    [InlineData("unfenced leaders", "fences are ignored")]
    [InlineData("unfenced followers", "fences are ignored")]
    [InlineData("even leaders", "existing partitions are ignored")]
    [InlineData("no better follower", "existing partitions are ignored")]
    [InlineData("even replicas", "racks are ignored")]
    public void Property_PlantedFault_IsViolated(string property, string fault) =>
        PlantedFaultAssert.CaughtBy(property, Seeds, seed => Run(seed, fault));

    private static string Run(ulong seed, string? fault)
    {
        Prng prng = new(seed);
        (int racks, bool isRegular) = (1 + prng.Below(4), prng.Below(2) == 0);
        PlacementBroker[] brokers = [.. Enumerable.Range(0, racks * (1 + prng.Below(4))).Select(id => isRegular
            ? new PlacementBroker(id, $"{id % racks}")
            : new PlacementBroker(id, $"{prng.Below(racks)}", IsFenced: id > 0 && prng.Below(4) == 0))];
        IEnumerable<PlacementBroker> shown = brokers.Select(broker => fault switch
        {
            "racks are ignored" => broker with { Rack = null },
            "fences are ignored" => broker with { IsFenced = false },
            _ => broker,
        });
        int factor = 1 + prng.Below(Math.Min(5, brokers.Length));
        List<int[]> all = [];
        List<string> violations = [];
        for (int step = 0; step < 3; step++)
        {
            List<int[]> known = fault == "existing partitions are ignored" ? [] : all;
            int[][] added = Planner.Place(shown, 1 + prng.Below(20), factor, prng, known).Replicas;
            all.AddRange(added);
            violations.AddRange(Properties(brokers, all, added, factor, isRegular)
                .Where(property => !property.Value).Select(property => property.Key));
        }

        return string.Join(", ", violations);
    }

    private static Dictionary<string, bool> Properties(
        PlacementBroker[] brokers, List<int[]> all, int[][] added, int factor, bool isRegular)
    {
        int[] held = [.. brokers.Select(broker => all.Count(ids => ids.Contains(broker.Id)))];
        int[] led = [.. brokers.Where(one => !one.IsFenced).Select(one => all.Count(ids => ids[0] == one.Id))];
        bool isNew = all.Count == added.Length;

        // A new topic in one rack is a plain rotation, whose followers are even only after full rounds.
        bool isRotation = isNew && brokers.All(broker => broker.Rack == brokers[0].Rack);
        var swaps = (
            from ids in added
            from used in ids.Skip(1)
            from free in brokers.Where(broker => !ids.Contains(broker.Id))
            let others = ids.Where(id => id != used).Select(id => brokers[id].Rack)
            let gain = others.Count(rack => rack == brokers[used].Rack) - others.Count(rack => rack == free.Rack)
            select (Used: brokers[used], Free: free, RackGain: gain)).ToList();
        return new()
        {
            ["factor"] = added.All(ids => ids.Length == factor && ids.Distinct().Count() == factor),
            ["racks"] = !swaps.Exists(swap => swap.RackGain > 0),
            ["unfenced leaders"] = added.All(ids => !brokers[ids[0]].IsFenced),
            ["unfenced followers"] = !swaps.Exists(swap => swap is ({ IsFenced: true }, { IsFenced: false }, 0)),
            ["even leaders"] = led.Max() - led.Min() <= 1,
            ["even replicas"] = !isRegular || !isNew || held.Max() - held.Min() <= (isRotation ? factor : 1),
            ["no better follower"] = isRotation || !swaps.Exists(swap => swap.RackGain == 0
                && swap.Used.IsFenced == swap.Free.IsFenced && held[swap.Used.Id] > held[swap.Free.Id] + 1),
        };
    }
}
