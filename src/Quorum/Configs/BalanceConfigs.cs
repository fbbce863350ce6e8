namespace KRaftSharp.Quorum.Configs;

/// <summary>The keys of the balancer. They are dynamic, and only for the whole cluster.</summary>
public static class BalanceConfigs
{
    public const string Prefix = "kraftsharp.balance.";
    public const string Enable = "kraftsharp.balance.enable";
    public const string IntervalMs = "kraftsharp.balance.interval.ms";
    public const string ThrottleBytes = "kraftsharp.balance.throttle.bytes";
    public const string HealAfterMs = "kraftsharp.balance.heal.after.ms";

    /// <summary>The start of the undeclared keys in which the balancer stores its work in progress.</summary>
    public const string RunPrefix = "kraftsharp.balance.run|";

    public static bool IsRunKey(string key) => key.StartsWith(RunPrefix, StringComparison.Ordinal);
}
