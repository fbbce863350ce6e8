using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Operations.Balancing.Planning;

/// <summary>The settings of the balancer, parsed from the cluster's <see cref="BalanceConfigs"/>.</summary>
internal sealed record BalanceOptions(
    bool IsEnabled, long IntervalMs, long ThrottleBytes, long HealAfterMs, int DiskMaxPercent)
{
    /// <param name="valueOf">Returns a cluster-wide dynamic config. Apache Kafka stores invalid values too, which
    /// count as not set.</param>
    public static BalanceOptions Of(Func<string, string?> valueOf)
    {
        return new(
            Read(BalanceConfigs.Enable) is true, (long)Read(BalanceConfigs.IntervalMs),
            (long)Read(BalanceConfigs.ThrottleBytes), (long)Read(BalanceConfigs.HealAfterMs),
            (int)(long)Read(BalanceConfigs.DiskMaxPercent));

        object Read(string name)
        {
            ConfigKey key = BrokerConfigs.Dynamic[name];
            string? text = valueOf(name) is { } set && key.Check(set) is null ? set : key.Default;
            ConfigValue.TryParse(key, text, out object? value, out _);
            return value!;
        }
    }
}
