namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of unregistering a broker.</summary>
internal static class BrokerEffects
{
    private const int MaxNamed = 3;

    public static IEnumerable<Effect> OfRemoval(int broker, bool isRunning, IEnumerable<ReplicaSet> partitions)
    {
        if (isRunning)
        {
            yield return Effect.Loss(
                $"Broker {broker} is running. It serves no partitions until it registers again. Check the id, and "
                + "stop the broker first.");
        }

        ReplicaSet[] own = [.. partitions.Where(one => one.Replicas.Contains(broker))];
        if (own.Length > 0)
        {
            yield return Effect.Notice(
                $"Broker {broker} still has {Amounts.Of(own.Length, "replica")}. Unregistering moves none to another "
                + "broker.");
        }

        if (Array.FindAll(own, one => one.Replicas.Count == 1) is [_, ..] only)
        {
            yield return Effect.Loss(
                $"Broker {broker} has the only copy of {Describe(only)}. Those records are lost unless it returns "
                + "with its disk.");
        }

        if (Array.FindAll(own, one => one.Replicas.Count > 1 && one.Isr.All(id => id == broker)) is [_, ..] last)
        {
            yield return Effect.Loss(
                $"No other replica is in sync for {Describe(last)}, so broker {broker} may have the only copy of the "
                + "newest records.");
        }
    }

    private static string Describe(ReplicaSet[] partitions)
    {
        string names = string.Join(", ", partitions.Take(MaxNamed).Select(one => one.Partition));
        return $"{Amounts.Of(partitions.Length, "partition")} ({names}{(partitions.Length > MaxNamed ? ", ..." : "")})";
    }
}

/// <summary>The brokers that have a partition, and those of them that are in sync.</summary>
internal sealed record ReplicaSet(string Partition, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr);
