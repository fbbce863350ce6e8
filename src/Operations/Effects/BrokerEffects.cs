namespace KRaftSharp.Operations.Effects;

/// <summary>The effects of unregistering a broker.</summary>
internal static class BrokerEffects
{
    /// <param name="replicas">The number of partitions with a replica on it.</param>
    public static IEnumerable<Effect> OfRemoval(int broker, bool isRunning, int replicas)
    {
        if (isRunning)
        {
            yield return Effect.Loss(
                $"Broker {broker} is running. It serves no partitions until it registers again. Check the id, and "
                + "stop the broker first.");
        }

        if (replicas > 0)
        {
            yield return Effect.Notice(
                $"Broker {broker} still has {Amounts.Of(replicas, "replica")}. Unregistering moves none to another "
                + "broker.");
        }
    }
}
