using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Configs;

/// <summary>Resolves the configs of one node. Precedence: dynamic for this broker, dynamic for all brokers, static,
/// default.</summary>
/// <param name="staticConfigs">The keys that are set explicitly in the static configuration.</param>
/// <param name="nodeId">The broker whose dynamic configs apply.</param>
public sealed class EffectiveConfigs(IReadOnlyDictionary<string, string> staticConfigs, int nodeId)
{
    private readonly ConfigResource _self = ConfigResource.Broker(nodeId);

    /// <summary>Returns a topic's configs, sorted by name. Omits internal keys that are not set.</summary>
    /// <param name="overrides">The configs that are set on the topic.</param>
    public IEnumerable<ConfigEntry> Topic(ConfigsImage configs, IReadOnlyDictionary<string, string> overrides) =>
        from key in TopicConfigs.All.All
        where !key.IsInternal || overrides.ContainsKey(key.Name)
        select Topic(configs, overrides, key);

    public ConfigEntry Topic(ConfigsImage configs, IReadOnlyDictionary<string, string> overrides, ConfigKey key)
    {
        List<SourcedValue> synonyms = [];
        if (overrides.TryGetValue(key.Name, out string? own))
        {
            synonyms.Add(new(key.Name, Shown(key, own), ConfigSource.DynamicTopic));
        }

        if (key.Synonyms.Count > 0)
        {
            AddBrokerChain(configs, key.Synonyms[0].Name, synonyms);
        }

        (string? value, ConfigSource source) = synonyms.Count > 0 && synonyms[0].Source != ConfigSource.Default
            ? (synonyms[0].Value, synonyms[0].Source)
            : InheritedTopicValue(configs, key);
        return new ConfigEntry(key, Shown(key, value), source, IsReadOnly: false, synonyms);
    }

    /// <summary>Returns the effective value of a topic config.</summary>
    public string? TopicValue(ConfigsImage configs, string topic, string name)
    {
        ConfigKey key = TopicConfigs.All[name];
        return ConfigValue.Normalize(key, configs.For(ConfigResource.Topic(topic)).TryGetValue(name, out string? own)
            ? own
            : InheritedTopicValue(configs, key).Value);
    }

    public LogOptions LogOptionsOf(ConfigsImage configs, string topic) => TopicConfigs.ToLogOptions(
        name => TopicValue(configs, topic, name),
        name => IsSet(configs, configs.For(ConfigResource.Topic(topic)), name));

    public bool IsUncleanElectionEnabled(ConfigsImage configs, string topic) =>
        bool.TryParse(TopicValue(configs, topic, "unclean.leader.election.enable"), out bool isEnabled) && isEnabled;

    public int MinInsyncReplicas(ConfigsImage configs, string topic) =>
        int.Parse(TopicValue(configs, topic, "min.insync.replicas")!, CultureInfo.InvariantCulture);

    public ConfigEntry Broker(ConfigsImage configs, ConfigKey key)
    {
        List<SourcedValue> synonyms = [];
        AddBrokerChain(configs, key.Name, synonyms);
        (string? value, ConfigSource source) = synonyms.Count > 0
            ? (synonyms[0].Value, synonyms[0].Source)
            : (key.Default, ConfigSource.Default);
        return new ConfigEntry(
            key, Shown(key, value), source, key.UpdateMode == UpdateMode.ReadOnly, synonyms);
    }

    /// <summary>Returns this broker's configs, sorted by name, then dynamic-only keys such as throttles, then
    /// keys of listeners and undeclared keys. Omits internal and dynamic-only keys that are not set.</summary>
    public IEnumerable<ConfigEntry> Broker(ConfigsImage configs) => BrokerConfigs.All.All
        .Concat(BrokerConfigs.Dynamic.All.Where(key => !BrokerConfigs.All.TryGet(key.Name, out _)))
        .Select(key => Broker(configs, key))
        .Where(entry => entry.Source != ConfigSource.Default
            || (!entry.Key.IsInternal && BrokerConfigs.All.TryGet(entry.Name, out _)))
        .Concat(configs.For(_self).Keys.Union(configs.For(ConfigResource.DefaultBroker).Keys)
            .Union(staticConfigs.Keys
                .Where(name => IsOfAuthorizer(name) || FindBase(name) is not null
                    || TieringKeys.IsOfPlugin(staticConfigs, name))
                .Order(StringComparer.Ordinal))
            .Where(name => !BrokerConfigs.All.TryGet(name, out _) && !BrokerConfigs.Dynamic.TryGet(name, out _))
            .Select(name => Additional(configs, name)));

    /// <summary>Returns the KRaftSharp-specific configs among the names. Full listings omit them.</summary>
    public IEnumerable<ConfigEntry> Own(IEnumerable<string> names) =>
        from name in names
        where OwnConfigs.All.TryGet(name, out _) && !IsOfAuthorizer(name)
        let key = OwnConfigs.All[name]
        let isSet = staticConfigs.ContainsKey(name)
        select new ConfigEntry(
            key, isSet ? staticConfigs[name] : key.Default, isSet ? ConfigSource.StaticBroker : ConfigSource.Default,
            IsReadOnly: true, []);

    /// <summary>Returns the effective value of a broker config.</summary>
    public string? BrokerValue(ConfigsImage configs, string name) =>
        ConfigValue.Normalize(BrokerConfigs.All[name], Broker(configs, BrokerConfigs.All[name]).Value);

    public int BrokerInt(ConfigsImage configs, string name) =>
        int.Parse(BrokerValue(configs, name)!, CultureInfo.InvariantCulture);

    /// <summary>Returns the cluster-wide dynamic defaults: the broker resource with an empty name.</summary>
    public static IEnumerable<ConfigEntry> DefaultBroker(ConfigsImage configs) =>
        from config in configs.Written(ConfigResource.DefaultBroker)
        let key = BrokerConfigs.Dynamic.TryGet(config.Key, out ConfigKey? known)
            || BrokerConfigs.All.TryGet(config.Key, out known)
            ? known
            : Undeclared(config.Key)
        select new ConfigEntry(
            key, config.Value, ConfigSource.DynamicDefaultBroker, IsReadOnly: key.Type == ConfigType.Unknown,
            [new(config.Key, config.Value, ConfigSource.DynamicDefaultBroker)]);

    /// <summary>Returns a group's configs, sorted by name. Omits internal keys that are not set.</summary>
    public IEnumerable<ConfigEntry> Group(ConfigsImage configs, string group)
    {
        IReadOnlyDictionary<string, string> overrides = configs.For(new(ConfigResourceType.Group, group));
        foreach (ConfigKey key in GroupConfigs.All.All)
        {
            List<SourcedValue> synonyms = [];
            if (overrides.TryGetValue(key.Name, out string? own))
            {
                synonyms.Add(new(key.Name, Shown(key, own), ConfigSource.Group));
            }
            else if (key.IsInternal)
            {
                continue;
            }

            if (key.Synonyms.Count > 0)
            {
                AddBrokerChain(configs, key.Synonyms[0].Name, synonyms);
            }
            else
            {
                synonyms.Add(new(key.Name, key.Default, ConfigSource.Default));
            }

            yield return new ConfigEntry(
                key, Shown(key, synonyms[0].Value), synonyms[0].Source, IsReadOnly: false, synonyms);
        }
    }

    /// <summary>Returns the effective value of a group config, clamped to the broker's bounds.</summary>
    public string? GroupValue(ConfigsImage configs, string group, string name)
    {
        ConfigKey key = GroupConfigs.All[name];
        if (!configs.For(new(ConfigResourceType.Group, group)).TryGetValue(name, out string? value))
        {
            value = key.Synonyms.Count > 0 ? BrokerText(configs, key.Synonyms[0].Name) : key.Default;
        }

        return ConfigValue.Normalize(key, value) is { } known
            ? GroupConfigs.Clamp(name, known, bound => BrokerText(configs, bound))
            : null;
    }

    /// <summary>Returns the configs of a client metrics subscription, sorted by name.</summary>
    public static IEnumerable<ConfigEntry> ClientMetrics(ConfigsImage configs, string subscription)
    {
        IReadOnlyDictionary<string, string> own = configs.For(new(ConfigResourceType.ClientMetrics, subscription));
        return ClientMetricsConfigs.All.All.Select(key => own.TryGetValue(key.Name, out string? value)
            ? new ConfigEntry(key, Shown(key, value), ConfigSource.ClientMetrics, false,
                [new(key.Name, Shown(key, value), ConfigSource.ClientMetrics)])
            : new ConfigEntry(key, key.Default, ConfigSource.Default, false, []));
    }

    /// <summary>True if the user has set a topic config, on the topic or under one of its names on the broker.
    /// </summary>
    internal bool IsSet(ConfigsImage configs, IReadOnlyDictionary<string, string> overrides, string name) =>
        overrides.ContainsKey(name) || TopicConfigs.All[name].Synonyms.Any(
            synonym => Broker(configs, BrokerConfigs.All[synonym.Name]).Source != ConfigSource.Default);

    private static ConfigKey Undeclared(string name) =>
        new(name, ConfigType.Unknown, null, null, "");

    private static bool IsOfAuthorizer(string name) => name is OwnConfigs.SuperUsers or OwnConfigs.AllowWithoutAcl;

    /// <summary>Finds a key, ignoring the prefixes of a listener and a SASL mechanism.</summary>
    private static ConfigKey? FindBase(string name) => BrokerConfigs.Find(name)
        ?? (name.Split('.', 5) is ["listener", "name", _, _, var bare] ? BrokerConfigs.Find(bare) : null);

    /// <summary>Describes a listener's key with the type of the key that it overrides, and any other as sensitive.
    /// </summary>
    private ConfigEntry Additional(ConfigsImage configs, string name)
    {
        ConfigEntry entry = Broker(configs, Undeclared(name));
        return FindBase(name) is not { } key ? entry : entry with
        {
            Key = new(name, key.Type, null, null, key.Doc),
            Synonyms = [.. entry.Synonyms.Concat(Broker(configs, key).Synonyms).OrderBy(value => value.Source)],
        };
    }

    // Kafka shows internal configs as they were written.
    private static string? Shown(ConfigKey key, string? text) =>
        key.IsInternal ? text : ConfigValue.Normalize(key, text);

    private string? BrokerText(ConfigsImage configs, string name)
    {
        ConfigKey key = BrokerConfigs.All[name];
        return configs.For(_self).TryGetValue(name, out string? value)
            || configs.For(ConfigResource.DefaultBroker).TryGetValue(name, out value)
            || staticConfigs.TryGetValue(name, out value)
                ? ConfigValue.Normalize(key, value)
                : key.Default;
    }

    private (string? Value, ConfigSource Source) InheritedTopicValue(ConfigsImage configs, ConfigKey key)
    {
        foreach (ConfigSynonym synonym in key.Synonyms)
        {
            List<SourcedValue> chain = [];
            AddBrokerChain(configs, synonym.Name, chain);
            if (chain.Count > 0 && chain[0].Value is { } value)
            {
                // Kafka reports a source only for the first synonym. The others appear as defaults.
                return (Scale(value, synonym.Factor),
                    synonym == key.Synonyms[0] ? chain[0].Source : ConfigSource.Default);
            }
        }

        return (key.Default, ConfigSource.Default);
    }

    private static string Scale(string value, long factor)
    {
        if (factor == 1 || !long.TryParse(value, CultureInfo.InvariantCulture, out long number))
        {
            return value;
        }

        return (number < 0 ? number : number * factor).ToString(CultureInfo.InvariantCulture);
    }

    private void AddBrokerChain(ConfigsImage configs, string name, List<SourcedValue> chain)
    {
        if (configs.For(_self).TryGetValue(name, out string? value))
        {
            chain.Add(new(name, value, ConfigSource.DynamicBroker));
        }

        if (configs.For(ConfigResource.DefaultBroker).TryGetValue(name, out value))
        {
            chain.Add(new(name, value, ConfigSource.DynamicDefaultBroker));
        }

        // broker.id is the legacy name of node.id.
        if (staticConfigs.TryGetValue(name, out value)
            || (name == "broker.id" && staticConfigs.TryGetValue("node.id", out value)))
        {
            chain.Add(new(name, value, ConfigSource.StaticBroker));
        }

        if (BrokerConfigs.All.TryGet(name, out ConfigKey? key) && key.Default is { } preset)
        {
            chain.Add(new(name, preset, ConfigSource.Default));
        }
    }
}
