namespace KRaftSharp.Quorum.Configs;

/// <summary>Configs that can be set on brokers at run time only: replication quotas and the balancer.</summary>
internal static class DynamicBrokerConfigTable
{
    public static readonly ConfigKey[] Keys =
    [
        new("follower.replication.throttled.rate", ConfigType.Long, "9223372036854775807",
            new ConfigValidator.Range(0, null),
            "Bytes per second that this broker may fetch for throttled replicas.")
        { UpdateMode = UpdateMode.ClusterWide },
        new("leader.replication.throttled.rate", ConfigType.Long, "9223372036854775807",
            new ConfigValidator.Range(0, null),
            "Bytes per second that this broker may send to throttled replicas.")
        { UpdateMode = UpdateMode.ClusterWide },
        new("replica.alter.log.dirs.io.max.bytes.per.second", ConfigType.Long, "9223372036854775807",
            new ConfigValidator.Range(0, null),
            "Bytes per second for moves between log directories.")
        { UpdateMode = UpdateMode.ClusterWide },
        new(BalanceConfigs.Enable, ConfigType.Boolean, "false", null,
            "Lets the active controller move replicas when brokers join, stay dead or are unevenly loaded.")
        { UpdateMode = UpdateMode.ClusterWide },
        new(BalanceConfigs.IntervalMs, ConfigType.Long, "60000", new ConfigValidator.Range(1000, null),
            "The time between two checks of the balance.")
        { UpdateMode = UpdateMode.ClusterWide },
        new(BalanceConfigs.ThrottleBytes, ConfigType.Long, "52428800", new ConfigValidator.Range(1, null),
            "Bytes per second that the balancer copies into and out of each broker.")
        { UpdateMode = UpdateMode.ClusterWide },
        new(BalanceConfigs.HealAfterMs, ConfigType.Long, "1800000", new ConfigValidator.Range(-1, null),
            "The time after which the replicas of a fenced broker are created on other brokers. Disabled by -1.")
        { UpdateMode = UpdateMode.ClusterWide },
        new(BalanceConfigs.DiskMaxPercent, ConfigType.Int, "85", new ConfigValidator.Range(1, 100),
            "The percentage of a disk above which the balancer moves no replica onto it.")
        { UpdateMode = UpdateMode.ClusterWide },
    ];
}
