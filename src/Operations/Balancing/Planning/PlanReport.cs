using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Planning;

/// <summary>Explains a balancer's plan to an operator: why it moves replicas, and which goals it cannot reach and why.
/// </summary>
internal sealed record PlanReport(Survey Survey, BalancePlan Plan)
{
    /// <summary>One sentence with the reason and the size of the plan.</summary>
    public string Summary => Plan.Moves.Count == 0
        ? "no partition needs to move"
        : $"{Reason()}: changing {Amounts.Of(Plan.Moves.Count, "partition")} copies {Amounts.Bytes(Plan.CopiedBytes)}";

    /// <summary>Returns the findings for an operator.</summary>
    public IEnumerable<PlanNote> Notes()
    {
        foreach (BrokerLoad load in Plan.After.Where(load => !load.Broker.IsTarget && load.Replicas > 0))
        {
            (int id, string replicas) = (load.Broker.Id, Amounts.Of(load.Replicas, "replica"));
            yield return new($"holder {id}", load.Broker.IsCordoned
                ? $"broker {id} keeps {replicas}: too few other brokers can take them, or they are offline or moving"
                    + string.Concat(TooFullFor(id).Select(full => $"; {DiskLimit(full)}"))
                : $"broker {id} is fenced, so the partitions of its {replicas} stay as they are; decommission it "
                    + "if it will not return");
        }

        foreach (Measure measure in Measure.All.Where(measure => !measure.IsEven(Plan.After)))
        {
            yield return new(measure.Name, $"the {measure.Name} stay uneven, because {Obstacle(measure)}: "
                + Deviation(measure, Plan.After));
        }

        foreach (int id in Survey.Disks.Keys.Where(id => Survey.Disks[id].StrayBytes > 0))
        {
            yield return new($"strays {id}", $"broker {id} keeps {Amounts.Bytes(Survey.Disks[id].StrayBytes)} of stray "
                + "logs, which use disk space until you delete them: see 'kraftsharp storage strays'");
        }
    }

    private static string Deviation(Measure measure, IReadOnlyList<BrokerLoad> loads)
    {
        double deviation = measure.Deviation(loads);
        return $"broker {measure.Farthest(loads)!.Broker.Id} is {Math.Abs(deviation) * 100:0} % "
            + $"{(deviation < 0 ? "below" : "above")} the mean in {measure.Name}";
    }

    private string Reason() => Plan.Cause switch
    {
        BalanceCause.Drain or BalanceCause.Heal => string.Join(" and ", Plan.Before.Zip(Plan.After)
            .Where(load => load.First.Broker.IsCordoned && load.Second.Replicas < load.First.Replicas)
            .Select(load => load.First.Broker)
            .Select(broker => $"broker {broker.Id} is {(broker.IsFenced ? "dead" : "cordoned")}")),
        BalanceCause.Racks => "partitions use fewer racks than they can",
        BalanceCause.Load => Deviation(
            Measure.All.FirstOrDefault(measure => !measure.IsEven(Plan.Before)) ?? Measure.Bytes, Plan.Before),
        BalanceCause.Leaders => Deviation(Measure.Leaders, Plan.Before),
        _ => "topics are spread unevenly",
    };

    private double RoomLeft(PlacementBroker broker) =>
        broker.RoomBytes - Plan.Moves.Where(move => move.Adding.Contains(broker.Id)).Sum(move => move.SizeBytes);

    /// <summary>Returns the brokers without room for the largest replica of another.</summary>
    private IEnumerable<PlacementBroker> TooFullFor(int holder)
    {
        long size = Survey.State.Partitions.Values.Where(one => one.Replicas.Contains(holder)).Select(Survey.SizeOf)
            .DefaultIfEmpty().Max();
        return Survey.State.Brokers.Where(broker => broker.IsTarget && RoomLeft(broker) < size);
    }

    private string DiskLimit(PlacementBroker broker)
    {
        string limit = $"of broker {broker.Id} must stay below {Survey.Disks[broker.Id].MaxPercent} %";
        return Survey.Disks[broker.Id].Dirs is [var fullest, _, ..]
            ? $"the disk {fullest} {limit} (add it to that broker's {BalanceConfigs.Cordon} to fill only the others)"
            : $"the disk {limit}";
    }

    private string Obstacle(Measure measure)
    {
        BrokerLoad[] targets = [.. Plan.After.Where(load => load.Broker.IsTarget)];
        BrokerLoad emptiest = targets.MinBy(measure.Of)!;
        if (RoomLeft(emptiest.Broker) < Math.Max(0, Measure.Bytes.MeanOf(Plan.After) - emptiest.Bytes))
        {
            return DiskLimit(emptiest.Broker);
        }

        if (Survey.State.Reassignments.Count > 0 || Plan.After.Any(load => !load.Broker.IsTarget && load.Replicas > 0))
        {
            return "some partitions cannot move now";
        }

        if (targets.GroupBy(load => load.Broker.Rack).Select(rack => rack.Count()).Distinct().Count() > 1
            && !Measure.Replicas.IsEven(Plan.After))
        {
            return "the racks have different numbers of brokers, and each partition uses as many racks as it can";
        }

        PartitionState largest = Survey.State.Partitions.Values.MaxBy(Survey.SizeOf)!;
        return measure == Measure.Bytes
            ? $"a partition cannot be split, and {largest.Id} has {Amounts.Bytes(Survey.SizeOf(largest))}"
            : "the replicas of the partitions allow nothing better";
    }
}

/// <summary>A finding about a plan.</summary>
/// <param name="Subject">A key for the finding that stays the same while the figures in its text change, so that it is
/// reported only once.</param>
internal sealed record PlanNote(string Subject, string Text);
