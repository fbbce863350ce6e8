namespace KRaftSharp.Quorum.Configs;

/// <summary>The keys of the balancer. They are dynamic, and only for the whole cluster.</summary>
/// <remarks>A run of the balancer must survive its process, so it also keeps its state in the cluster's configs, under
/// keys that begin with <see cref="RunPrefix"/>. For example, <c>kraftsharp.balance.run|cordon|4</c> says that broker 4
/// must still be cordoned. See docs/internals/balancing.md.</remarks>
public static class BalanceConfigs
{
    public const string Prefix = "kraftsharp.balance.";
    public const string Enable = "kraftsharp.balance.enable";
    public const string IntervalMs = "kraftsharp.balance.interval.ms";
    public const string ThrottleBytes = "kraftsharp.balance.throttle.bytes";
    public const string HealAfterMs = "kraftsharp.balance.heal.after.ms";
    public const string DiskMaxPercent = "kraftsharp.balance.disk.max.percent";

    /// <summary>The start of the undeclared keys in which the balancer stores its work in progress.</summary>
    public const string RunPrefix = "kraftsharp.balance.run|";

    /// <summary>The client id of a run's requests, unless the user has given the CLI one.</summary>
    public const string ClientId = "balancer";

    /// <summary>The key of one broker that a drain sets to <see cref="AllDirs"/> (KIP-1066).</summary>
    public const string Cordon = "cordoned.log.dirs";
    public const string AllDirs = "*";

    /// <summary>Returns the run's key for a broker that must still be cordoned.</summary>
    public static string PendingCordon(int broker) => $"{RunPrefix}cordon|{broker}";

    /// <summary>Returns the run's key for its client id, which tells the steps of a balance from the changes that an
    /// operator makes meanwhile.</summary>
    public static string RunClient(string? clientId) => $"{RunPrefix}client|{clientId}";

    /// <summary>Returns the run's key for a throttle that it has set.</summary>
    public static string Override(int resourceType, string resource, string key, string value) =>
        $"{RunPrefix}set|{resourceType}|{resource}|{key}|{value}";

    public static bool IsOwnKey(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    public static bool IsRunKey(string key) => key.StartsWith(RunPrefix, StringComparison.Ordinal);
}
