using System.Collections.Immutable;
using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Replication.Fetching;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers.Configs;

/// <summary>Validates config changes on the broker before they are forwarded to the controller (KIP-226).</summary>
internal sealed class ConfigChecks(
    NodeConfig config, Func<MetadataImage> image, StoreCheck? checkStores, DynamicVariables variables)
{
    private const string CleanerThreads = "log.cleaner.threads";
    private const string Fetchers = "num.replica.fetchers";

    // As in Kafka, one update may at most halve or double these thread counts.
    private static readonly string[] ThreadCounts =
    [
        "num.io.threads", Fetchers, "num.recovery.threads.per.data.dir", "background.threads",
        "num.network.threads", "remote.log.manager.copier.thread.pool.size",
        "remote.log.manager.expiration.thread.pool.size", "remote.log.manager.follower.thread.pool.size",
        "remote.log.reader.threads",
    ];

    private readonly EffectiveConfigs _configs = new(config.Properties, config.NodeId);

    /// <summary>Rejects duplicate keys and missing values.</summary>
    public static ConfigError CheckForm(ConfigAlteration alteration)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        if (!alteration.Changes.All(change => seen.Add(change.Name)))
        {
            return ConfigError.InvalidRequest("Error due to duplicate config keys");
        }

        List<string> nulls =
        [
            .. alteration.Changes.Where(change => change.Value is null && change.Operation != ConfigOperation.Delete)
                .Select(change => change.Name),
        ];
        return nulls.Count > 0
            ? ConfigError.InvalidRequest($"Null value not supported for : {string.Join(", ", nulls)}")
            : ConfigError.None;
    }

    /// <summary>Validates a change to this broker's configs or to the cluster-wide defaults.</summary>
    public ConfigError CheckBroker(ConfigAlteration alteration)
    {
        string name = alteration.Resource.Name;
        if (name.Length > 0)
        {
            if (!int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id))
            {
                return ConfigError.InvalidRequest($"Node id must be an integer, but it is: {name}");
            }

            if (id != config.NodeId)
            {
                return ConfigError.InvalidRequest(
                    $"Unexpected broker id, expected {config.NodeId}, but received {name}");
            }
        }

        foreach (ConfigKeyChange change in alteration.Changes)
        {
            if (change.Operation is < ConfigOperation.Set or > ConfigOperation.Subtract)
            {
                return ConfigError.InvalidRequest($"Unknown operations type {(sbyte)change.Operation}");
            }
        }

        ConfigsImage configs = image().Configs;
        SortedDictionary<string, string> after = new(StringComparer.Ordinal);
        if (!alteration.IsLegacy)
        {
            foreach ((string key, string value) in configs.Written(alteration.Resource))
            {
                after[key] = value;
            }
        }

        foreach (ConfigKeyChange change in alteration.Changes)
        {
            if (Apply(change, after) is { IsFailure: true } rejected)
            {
                return rejected;
            }
        }

        string? error = CheckResult(alteration, configs, after.ToImmutableSortedDictionary(StringComparer.Ordinal));
        return error is null ? ConfigError.None : ConfigError.InvalidRequest(error);
    }

    /// <summary>Checks the configs that a resource would have after the change, except the stored values that were
    /// invalid already. A stored value can become invalid when the node's file changes, and must not block changes of
    /// the other keys.</summary>
    private string? CheckResult(
        ConfigAlteration alteration, ConfigsImage configs, ImmutableSortedDictionary<string, string> after)
    {
        ConfigResource resource = alteration.Resource;
        ImmutableSortedDictionary<string, string> stored = configs.Written(resource);
        string[] changed = [.. alteration.Changes.Select(one => one.Name).Union(stored.Keys.Except(after.Keys))];
        if (after.TryGetValue(BalanceConfigs.Cordon, out string? cordoned)
            && LogPaths.UnknownIn(config, stored.GetValueOrDefault(BalanceConfigs.Cordon)) is [_, ..] gone)
        {
            after = after.SetItem(BalanceConfigs.Cordon, LogPaths.Without(cordoned, gone));
        }

        if (ErrorOf(after, changed) is not { } error)
        {
            return null;
        }

        // The search accepts the stored values one by one, and takes the keys of config providers first. A value with a
        // variable would pass as plain text if it were checked without its provider.
        var invalid = DynamicConfigRules.FindInvalid(
            stored.Clear(), stored.OrderByDescending(entry => ConfigVariables.IsProviderKey(entry.Key)),
            values => ErrorOf(values, []));
        return invalid.Count == 0 ? error : ErrorOf(after.RemoveRange(invalid.Keys.Except(changed)), changed);

        string? ErrorOf(ImmutableSortedDictionary<string, string> values, string[] keys) =>
            BrokerConfigs.CheckDynamic(values.Keys, isForAll: resource.IsDefault) ?? BrokerConfigs.CheckWritten(values)
            ?? variables.Resolve(resource, configs, ref values, resolved => BrokerConfigs.CheckValues(resolved)
                ?? DynamicConfigRules.Validate(resolved) ?? CheckThreads(resolved, configs)
                ?? DynamicConfigRules.Validate(config, resolved)
                ?? (resource.IsDefault ? null : checkStores?.Invoke(resolved, keys)));
    }

    private static ConfigError Apply(ConfigKeyChange change, SortedDictionary<string, string> values)
    {
        switch (change.Operation)
        {
            // KRaftSharp's own keys cannot be changed dynamically. The two keys of the authorizer are an exception,
            // because Kafka accepts and stores them, although without effect.
            case ConfigOperation.Set when OwnConfigs.All.TryGet(change.Name, out _)
                && change.Name is not (OwnConfigs.SuperUsers or OwnConfigs.AllowWithoutAcl):
                return ConfigError.InvalidRequest(
                    $"Cannot update {change.Name} dynamically. Change the node's configuration file and restart it.");
            case ConfigOperation.Set:
                values[change.Name] = change.Value!;
                return ConfigError.None;
            case ConfigOperation.Delete:
                values.Remove(change.Name);
                return ConfigError.None;
            default:
                break;
        }

        bool isAppend = change.Operation == ConfigOperation.Append;
        if (BrokerConfigs.Find(change.Name) is not { Type: ConfigType.List } key)
        {
            return ConfigError.InvalidConfig(
                $"Config value {(isAppend ? "append" : "subtract")} is not allowed for config key: {change.Name}");
        }

        string[] old = Parts(values.GetValueOrDefault(change.Name) ?? key.Default);
        string[] named = Parts(change.Value);
        values[change.Name] = string.Join(',', isAppend ? old.Union(named) : old.Except(named));
        return ConfigError.None;
    }

    private static string[] Parts(string? value) =>
        (value ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private string? CheckThreads(IReadOnlyDictionary<string, string> values, ConfigsImage configs)
    {
        foreach (string key in ThreadCounts.Append(CleanerThreads))
        {
            if (!values.TryGetValue(key, out string? text))
            {
                continue;
            }

            int wanted = int.Parse(
                ConfigValue.Normalize(BrokerConfigs.All[key], text)!, CultureInfo.InvariantCulture);

            // Without the setting, a broker chooses its number of fetchers itself, up to MaxPerLeader. So any value up
            // to that is accepted, even if it is more than twice the default.
            if (key == Fetchers && wanted <= FetcherCount.MaxPerLeader
                && _configs.Broker(configs, BrokerConfigs.All[key]).Source == ConfigSource.Default)
            {
                continue;
            }

            int current = _configs.BrokerInt(configs, key);
            bool isCleaner = key == CleanerThreads;
            if (wanted > current * 2)
            {
                return isCleaner
                    ? $"Log cleaner threads cannot be increased to more than double the current value {current}"
                    : $"Dynamic thread count update validation failed for {key}={wanted}: value should not be greater"
                        + $" than double the current value {current}";
            }

            if (wanted < current / 2)
            {
                return isCleaner
                    ? $"Log cleaner threads cannot be reduced to less than half the current value {current}"
                    : $"Dynamic thread count update validation failed for {key}={wanted}: value should be at least"
                        + $" half the current value {current}";
            }
        }

        return null;
    }
}
