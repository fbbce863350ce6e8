using System.Collections.Immutable;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Config;

/// <summary>Rules for dynamic broker configs, in addition to the startup rules (KIP-226).</summary>
internal static class DynamicConfigRules
{
    private const string NodePrefix = "log.";

    // These keys can be updated only with a listener prefix.
    private static readonly string[] OfListeners =
    [
        "ssl.key.password", "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.keystore.location",
        "ssl.keystore.password", "ssl.keystore.type", "ssl.truststore.certificates", "ssl.truststore.location",
        "ssl.truststore.password", "ssl.truststore.type",
    ];

    private static readonly string[] NotZero = ["max.connections", "max.connection.creation.rate"];

    /// <summary>Checks the individual values. Returns the first error with Kafka's text, or null.</summary>
    public static string? Validate(IReadOnlyDictionary<string, string> values)
    {
        List<string> ofListeners = [.. OfListeners.Where(values.ContainsKey)];
        return ofListeners.Count > 0
            ? "These security configs can be dynamically updated only per-listener using the listener prefix: "
                + $"[{string.Join(", ", ofListeners)}]"
            : values.Select(entry => Validate(entry.Key, entry.Value)).FirstOrDefault(reason => reason is not null);
    }

    /// <summary>Checks the config that would result from an update. Returns the first error, or null.</summary>
    public static string? Validate(NodeConfig running, IReadOnlyDictionary<string, string> values)
    {
        try
        {
            // The resulting config must also pass all startup rules.
            return Validate(running, Apply(running, values));
        }
        catch (NodeConfigException error)
        {
            return error.Message;
        }
    }

    /// <summary>Finds the stored values that break a startup rule on this node, each with the error.</summary>
    /// <remarks>A controller stores values without these rules, and the static config can change afterwards.</remarks>
    /// <param name="inherited">The valid values that <paramref name="values"/> override.</param>
    public static Dictionary<string, string> FindInvalid(
        NodeConfig running, ImmutableSortedDictionary<string, string> inherited,
        IReadOnlyDictionary<string, string> values)
    {
        return FindInvalid(inherited.Clear().AddRange(inherited.Where(Applies)), values.Where(Applies), ErrorOf);

        bool Applies(KeyValuePair<string, string> entry) =>
            !ConfigVariables.ContainsVariable(entry.Value) && IgnoredKeys.ReasonForDynamic(running, entry.Key) is null;

        string? ErrorOf(IReadOnlyDictionary<string, string> changes)
        {
            try
            {
                _ = Apply(running, changes);
                return null;
            }
            catch (NodeConfigException error)
            {
                return error.Message;
            }
        }
    }

    /// <summary>Adds the values one by one to a valid set, for as long as the set stays valid. Returns the values that
    /// could not be added, each with its error.</summary>
    /// <param name="errorOf">Checks a set of values. Returns the first error, or null.</param>
    public static Dictionary<string, string> FindInvalid(
        ImmutableSortedDictionary<string, string> valid, IEnumerable<KeyValuePair<string, string>> values,
        Func<ImmutableSortedDictionary<string, string>, string?> errorOf)
    {
        List<KeyValuePair<string, string>> open = [.. values];
        if (open.Count == 0 || errorOf(valid.SetItems(open)) is null)
        {
            return [];
        }

        // One value can be valid only together with a later one, so each success starts the search again.
        while (open.FindIndex(entry => errorOf(valid.SetItems([entry])) is null) is >= 0 and int at)
        {
            valid = valid.SetItems([open[at]]);
            open.RemoveAt(at);
        }

        return open.ToDictionary(entry => entry.Key, entry => errorOf(valid.SetItems([entry]))!);
    }

    // Parses the running config with the dynamic values on top. A dynamic config.providers is left out, because Kafka
    // does not check it.
    private static NodeConfig Apply(NodeConfig running, IReadOnlyDictionary<string, string> values) =>
        NodeConfig.Parse(running.Properties.Where(entry => !values.ContainsKey(entry.Key))
            .Concat(values.Where(entry => entry.Key != ConfigVariables.ProvidersKey)));

    private static string? Validate(NodeConfig running, NodeConfig after)
    {
        if (!after.Listeners.ToHashSet().SetEquals(running.Listeners))
        {
            return "listeners cannot be changed while the node runs. Change the node's configuration file, "
                + "delete any dynamic value of listeners, and restart the node.";
        }

        if (ListenerConfig.UsedBy(running).Any(one => one.Protocol != after.SecurityProtocols[one.Name]))
        {
            return "Security protocol cannot be updated for existing listener";
        }

        if (NotZero.FirstOrDefault(key => after.GetLong(key) == 0) is { } zero)
        {
            return $"Invalid {zero} 0";
        }

        EffectiveConfigs configs = new(after.Properties, after.NodeId);
        (TieringLimits time, TieringLimits bytes) = (TieringLimits.OfTime(Default), TieringLimits.OfBytes(Default));
        return time.CheckLocal(NodePrefix) ?? bytes.CheckLocal(NodePrefix)
            ?? time.CheckCopyLag(NodePrefix) ?? bytes.CheckCopyLag(NodePrefix);

        string? Default(string key) => configs.TopicValue(ConfigsImage.Empty, topic: "", key);
    }

    private static string? Validate(string name, string value)
    {
        if (BrokerConfigs.FindDynamic(name) is not { } key)
        {
            return null;
        }

        if (key.Type == ConfigType.Class)
        {
            return value == key.Default
                ? null
                : $"Invalid value {value} for configuration {name}: Class {value} could not be found.";
        }

        IReadOnlyList<string> items = key.Type == ConfigType.List ? ConfigValue.ParseList(value) : [];
        if (key.HasUniqueItems && items.Distinct().Count() < items.Count)
        {
            return $"Configuration '{name}' values must not be duplicated.";
        }

        return name == "metric.reporters" && items.Any(item => item != key.Default)
            ? $"Validation of dynamic config update of Set({name}) failed"
            : null;
    }
}
