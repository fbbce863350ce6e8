using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Tests.Property.Placement;

/// <summary>Checks the plans with sizes on generated clusters, and on those where a goal is out of reach.</summary>
public sealed class BalancePlannerTests
{
    private const int Seeds = 400;

    [Fact]
    [Trait("Category", "Slow")]
    public void Balance_AnyCluster_HasEveryProperty()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), Seeds))
        {
            string violations = BalanceCase.Of((ulong)seed).Violations(Plan);
            Assert.True(violations == "", $"seed {seed}: {violations}");
        }
    }

    [Theory]
    [InlineData("factor", "a replica is dropped")]
    [InlineData("usable targets", "fences are ignored")]
    [InlineData("drained", "cordons are ignored")]
    [InlineData("pinned", "pins are ignored")]
    [InlineData("racks", "racks are ignored")]
    [InlineData("room", "disks are ignored")]
    [InlineData("even bytes", "sizes are ignored")]
    [InlineData("even replicas", "half of the moves are left out")]
    [InlineData("even leaders", "replicas are sorted")]
    [InlineData("even topics", "topics are ignored")]
    [InlineData("leaders of topics", "topics are ignored")]
    [InlineData("few bytes", "the plan starts from nothing")]
    [InlineData("same plan", "the order of the input decides")]
    [InlineData("second plan is empty", "half of the moves are left out")]
    [InlineData("no way back", "the plan starts from nothing")]
    public void Property_PlantedFault_IsViolated(string property, string fault) => PlantedFaultAssert.CaughtBy(
        property, Seeds, seed => BalanceCase.Of(seed).Violations(one => PlanWith(fault, one)));

    [Fact]
    public void Balance_EqualCountsOfUnequalSizes_SwapsLargeForSmall()
    {
        BalancePlan plan = Planner.Balance(Brokers(2), [.. Topic("a", 8, i => [1 + (i / 4)], i => i < 4 ? 1000 : 100)]);

        Assert.All(plan.After, load => Assert.Equal((2200, 4), (load.Bytes, load.Replicas)));
        Assert.Equal((BalanceCause.Load, 2200), (plan.Cause, plan.CopiedBytes));
    }

    [Fact]
    public void Balance_AFewLargePartitions_CopiesWithinTheBound()
    {
        int[] sizes = [145, 175, 158, 236, 1228, 206, 1864, 342, 1217, 346, 2769, 397];
        int[][] replicas =
            [[3, 4], [4, 2], [2, 1], [1, 3], [3, 2], [2, 1], [1, 4], [4, 3], [4, 1], [1, 3], [3, 2], [2, 4]];

        BalancePlan plan = Planner.Balance(Brokers(4), [.. Topic("a", 12, i => replicas[i], i => sizes[i])]);

        double mean = plan.Before.Average(load => load.Bytes);
        Assert.All(plan.After, load => Assert.InRange(load.Bytes, 0.9 * mean, 1.1 * mean));
        Assert.InRange(plan.CopiedBytes, 1, 1.5 * plan.Before.Sum(load => Math.Max(0, load.Bytes - mean)));
    }

    [Fact]
    public void Balance_OnlyLeadersAreUneven_CopiesNothing()
    {
        BalancePlan plan = Planner.Balance(Brokers(3), [.. Topic("a", 9, _ => [1, 2, 3], _ => 1000)]);

        Assert.Equal((BalanceCause.Leaders, 0, 6), (plan.Cause, plan.CopiedBytes, plan.Moves.Count));
    }

    [Fact]
    public void Balance_AnIdleTopicIsLedUnevenly_ChangesOnlyItsLeaders()
    {
        BalancePlan plan = Planner.Balance(Brokers(3),
            [.. Topic("idle", 48, i => LedBy(1 + (i % 2)), _ => 0), .. Topic("busy", 18, LedBy, _ => 1000)]);

        Assert.Equal(Enumerable.Repeat("idle", 16), plan.Moves.Select(move => move.Partition.Topic));
    }

    [Fact]
    public void Balance_EvenTotalsButOneLeaderForEachTopic_SpreadsTheLeaders()
    {
        BalancePlan plan = Planner.Balance(
            Brokers(3), [.. Enumerable.Range(0, 3).SelectMany(id => Topic($"t{id}", 6, _ => LedBy(id), _ => 1000))]);

        Assert.Equal((BalanceCause.Topics, 0, 12), (plan.Cause, plan.CopiedBytes, plan.Moves.Count));
    }

    [Fact]
    public void Leaders_AnySmallCluster_AreTheBestOfAllChoices()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(1), Seeds))
        {
            Prng random = new((ulong)seed);
            int[] brokers = [.. Enumerable.Range(0, random.Between(2, 5))];
            LeaderFlow.Seat[] seats = [.. Enumerable.Range(0, random.Between(1, 9))
                .Select(_ => brokers.OrderBy(id => id + random.Below(6)).Take(random.Between(1, 3)).ToList())
                .Select(ids => new LeaderFlow.Seat($"t{random.Below(3)}", random.Below(5) == 0 ? -1 : ids[0], ids))];
            IEnumerable<int[]> choices = seats.Aggregate<LeaderFlow.Seat, IEnumerable<int[]>>(
                [[]], (all, seat) => all.SelectMany(_ => seat.Candidates, int[] (some, id) => [.. some, id]));

            LeaderFlow.Level(brokers, seats);

            Assert.Equal((seed, choices.Min(CostOf)), (seed, CostOf([.. seats.Select(seat => seat.Leader)])));

            (int, int, int) CostOf(int[] leaders) => (
                leaders.CountBy(id => id).Sum(one => one.Value * one.Value),
                leaders.Zip(seats).CountBy(one => (one.First, one.Second.Topic)).Sum(one => one.Value * one.Value),
                leaders.Zip(seats).Count(one => one.First != one.Second.Current));
        }
    }

    [Fact]
    public void Balance_OneBrokerHasAllSoleReplicas_SwapsThemForEvenLeaders()
    {
        BalancePlan plan = Planner.Balance(Brokers(3), [.. Enumerable.Range(0, 24).SelectMany(
            i => Topic($"t{i}", 1, _ => i < 12 ? [1] : [2, 3], _ => 1000))]);

        Assert.All(plan.After, load => Assert.Equal((12, 8), (load.Replicas, load.Leaders)));
    }

    [Fact]
    public void Balance_EachTopicOnOneBroker_SpreadsThem()
    {
        BalancePlan plan = Planner.Balance(
            Brokers(2), [.. Topic("a", 8, _ => [1], _ => 1000), .. Topic("b", 8, _ => [2], _ => 1000)]);

        Assert.Equal(BalanceCause.Topics, plan.Cause);
        Assert.Equal([4, 4], plan.Moves.CountBy(move => move.Partition.Topic).Select(topic => topic.Value));
    }

    [Theory]
    [InlineData(1090, false)]
    [InlineData(1300, true)]
    public void Balance_SizesDrift_StartsOnlyBeyondTheToleranceAndEndsWellInside(int size, bool moves)
    {
        BalancePlan plan = Planner.Balance(
            Brokers(3), [.. Topic("a", 60, i => [1 + (i % 3)], i => i % 3 == 0 ? size : 1000)]);

        Assert.Equal(moves, plan.Moves.Count > 0);
        Assert.InRange(Math.Abs(Measure.Bytes.Deviation(plan.After)), 0, moves ? 0.06 : 0.1);
    }

    [Fact]
    public void Balance_OneHugePartitionAndSizesThatDrift_ComesNearAndRests()
    {
        Prng random = new(1);
        PlacementPartition[] now = [.. Topic("a", 24, i => [1 + (i % 3)], i => i == 0 ? 100_000 : 500 + (100 * i))];
        BalancePlan plan = Planner.Balance(Brokers(4), now);
        var moved = plan.Moves.ToDictionary(move => move.Partition, move => move.Replicas);

        Assert.DoesNotContain(now[0].Id, moved.Keys);
        Assert.True(Measure.Replicas.IsEven(plan.After));
        for (int round = 0; round < 50; round++)
        {
            Assert.Empty(Planner.Balance(Brokers(4), [.. now.Select(one => new PlacementPartition(
                one.Id, moved.GetValueOrDefault(one.Id, one.Replicas),
                one.SizeBytes * random.Between(90, 110) / 100))]).Moves);
        }
    }

    [Fact]
    public void Balance_RacksOfUnequalSize_EvensOutEachRack()
    {
        PlacementBroker[] brokers = [new(1, "a"), new(2, "b"), new(3, "b"), new(4, "b")];

        BalancePlan plan = Planner.Balance(brokers, [.. Topic("a", 30, _ => [1, 2], _ => 1000)]);

        Assert.Equal([30, 10, 10, 10], plan.After.Select(load => load.Replicas));
        Assert.Equal(20_000, plan.CopiedBytes);
    }

    private static int[] LedBy(int turn) => [.. Enumerable.Range(turn, 3).Select(at => 1 + (at % 3))];

    private static PlacementBroker[] Brokers(int count) =>
        [.. Enumerable.Range(1, count).Select(id => new PlacementBroker(id, null))];

    private static IEnumerable<PlacementPartition> Topic(
        string name, int count, Func<int, int[]> replicasOf, Func<int, long> sizeOf) =>
        Enumerable.Range(0, count).Select(i => new PlacementPartition(new(name, i), replicasOf(i), sizeOf(i)));

    private static IReadOnlyList<PlannedMove> Plan(BalanceCase one) =>
        Planner.Balance(one.Brokers, one.Partitions).Moves;

    private static IReadOnlyList<PlannedMove> PlanWith(string fault, BalanceCase one)
    {
        return fault switch
        {
            "fences are ignored" => WithBrokers(broker => broker with { IsFenced = false }),
            "cordons are ignored" => WithBrokers(broker => broker with { IsCordoned = false }),
            "racks are ignored" => WithBrokers(broker => broker with { Rack = null }),
            "disks are ignored" => WithBrokers(broker => broker with { RoomBytes = double.PositiveInfinity }),
            "pins are ignored" => WithPartitions(partition => partition with { IsPinned = false }),
            "sizes are ignored" => WithPartitions(partition => partition with { SizeBytes = 0 }),
            "topics are ignored" => WithPartitions(partition => partition with { Id = new($"{partition.Id}", 0) }),
            "the plan starts from nothing" => WithPartitions(
                partition => partition with { Replicas = [.. Enumerable.Range(100, partition.Replicas.Count)] }),
            "a replica is dropped" => Changed(move => [.. move.Replicas.Take(2)]),
            "replicas are sorted" => Changed(move => [.. move.Replicas.Order()]),
            "the order of the input decides" => [.. Plan(one).Where(move => move.Partition != one.Partitions[0].Id)],
            _ => [.. Plan(one).Where((_, at) => at % 2 == 0)],
        };

        IReadOnlyList<PlannedMove> WithBrokers(Func<PlacementBroker, PlacementBroker> change) =>
            Plan(one with { Brokers = [.. one.Brokers.Select(change)] });

        IReadOnlyList<PlannedMove> WithPartitions(Func<PlacementPartition, PlacementPartition> change)
        {
            var real = one.Partitions.ToDictionary(partition => change(partition).Id);
            return [.. from move in Plan(one with { Partitions = [.. one.Partitions.Select(change)] })
                       let partition = real[move.Partition]
                       select new PlannedMove(partition.Id, partition.Replicas, move.Replicas, partition.SizeBytes)];
        }

        IReadOnlyList<PlannedMove> Changed(Func<PlannedMove, int[]> replicasOf) =>
            [.. Plan(one).Select(
                move => new PlannedMove(move.Partition, move.Current, replicasOf(move), move.SizeBytes))];
    }
}
