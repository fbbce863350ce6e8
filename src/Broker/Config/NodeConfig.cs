using System.Diagnostics.CodeAnalysis;
using System.Net;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Config;

/// <summary>A node's typed configuration, with Kafka's keys, defaults and units.</summary>
public sealed class NodeConfig
{
    private readonly Dictionary<string, string> _properties;

    private NodeConfig(Dictionary<string, string> properties, IReadOnlyList<string> unknownKeys, Lazy<string> hostName)
    {
        _properties = properties;
        UnknownKeys = unknownKeys;
        IReadOnlyList<string> roles = GetList("process.roles");
        IsController = roles.Contains("controller");
        IsBroker = roles.Contains("broker");
        NodeId = GetInt("node.id");
        ControllerListenerNames = [.. GetList("controller.listener.names").Select(name => name.ToUpperInvariant())];
        Listeners = [.. GetList("listeners").Select(text => ListenerAddress.Parse("listeners", text))];
        SecurityProtocols = SecurityProtocolMap.Of(this);
        InterBrokerListener =
            GetString("inter.broker.listener.name")?.ToUpperInvariant() ?? GetString("security.inter.broker.protocol")!;
        Voters =
        [
            .. GetList("controller.quorum.voters").Select(AddressText.ParseVoter)
                .GroupBy(voter => voter.NodeId, (_, entries) => entries.Last()),
        ];
        BootstrapServers = [.. GetList("controller.quorum.bootstrap.servers").Select(AddressText.ParseBootstrapServer)];
        AdvertisedListeners = Advertise(hostName);
        LogDirectories = GetList(IsSet("log.dirs") ? "log.dirs" : "log.dir");
        MetadataDirectory = GetString("metadata.log.dir") ?? LogDirectories[0];
    }

    /// <summary>The keys that were set, as text.</summary>
    public IReadOnlyDictionary<string, string> Properties => _properties;

    /// <summary>The keys that were set but are unknown. The node warns about them.</summary>
    public IReadOnlyList<string> UnknownKeys { get; }

    /// <summary>The values of the <see cref="UnknownKeys"/>. They can be secrets.</summary>
    internal Dictionary<string, string> UnknownValues { get; private init; } = [];

    /// <summary>The keys that list and configure the config providers.</summary>
    internal Dictionary<string, string>? Providers { get; private init; }

    /// <summary>The keys whose values came from other files, each with a function that reads its value again or
    /// throws a <see cref="NodeConfigException"/>.</summary>
    internal IReadOnlyDictionary<string, Func<string>>? Readers { get; set; }

    public int NodeId { get; }

    public bool IsController { get; }

    public bool IsBroker { get; }

    public IReadOnlyList<ListenerAddress> Listeners { get; }

    /// <summary>The addresses that the node registers. No host is empty.</summary>
    public IReadOnlyList<ListenerAddress> AdvertisedListeners { get; private set; }

    /// <summary>The controller listeners that the node advertises to the quorum.</summary>
    internal IReadOnlyList<VoterListener> VoterListeners =>
    [
        .. AdvertisedListeners.Where(listener => IsControllerListener(listener.Name))
            .Select(listener => new VoterListener(listener.Name, listener.Host, listener.Port)),
    ];

    /// <summary>The security protocol of each listener name.</summary>
    public IReadOnlyDictionary<string, string> SecurityProtocols { get; }

    public IReadOnlyList<string> ControllerListenerNames { get; }

    /// <summary>The listener that brokers use among themselves.</summary>
    public string InterBrokerListener { get; }

    /// <summary>The static voters (controller.quorum.voters). Empty for a dynamic quorum (KIP-853).</summary>
    public IReadOnlyList<PeerEndpoint> Voters { get; }

    /// <summary>controller.quorum.bootstrap.servers, without ids.</summary>
    public IReadOnlyList<PeerEndpoint> BootstrapServers { get; }

    public IReadOnlyList<string> LogDirectories { get; }

    public string MetadataDirectory { get; }

    public string? Rack => GetString("broker.rack");

    /// <summary>Parses and validates a configuration.</summary>
    /// <param name="hostName">Returns the name to advertise for a listener without a host.</param>
    /// <exception cref="NodeConfigException">A value or a combination of values is invalid.</exception>
    public static NodeConfig Parse(IEnumerable<KeyValuePair<string, string>> properties, Func<string>? hostName = null)
    {
        try
        {
            return Read(properties, hostName);
        }
        catch (NodeConfigException error) when (ConfigValue.AdviceOnQuotes(error.Message, properties) is { } advice)
        {
            throw new NodeConfigException($"{error.Message.TrimEnd('.')}; {advice}", error);
        }
    }

    private static NodeConfig Read(IEnumerable<KeyValuePair<string, string>> properties, Func<string>? hostName)
    {
        ZooKeeperRules.Check(properties);
        Dictionary<string, string> known = new(StringComparer.Ordinal);
        List<KeyValuePair<string, string>> others = [];
        Dictionary<string, string> providers = new(StringComparer.Ordinal);
        foreach ((string key, string value) in properties)
        {
            if (ConfigVariables.IsProviderKey(key))
            {
                providers[key] = value;
            }

            if (Declared(key) is { } declared)
            {
                if (declared.Check(value) is { } error)
                {
                    string allowed = declared.Validator is { } validator ? $" (allowed: {validator.Describe()})" : "";
                    throw new NodeConfigException(error + allowed);
                }

                known[key] = ConfigValue.Trim(value);
            }
            else if (key.StartsWith("listener.name.", StringComparison.Ordinal))
            {
                known[key] = ConfigValue.Trim(value);
            }
            else if (!providers.ContainsKey(key))
            {
                others.Add(new(key, value));
            }
        }

        // The keys of tiered storage's plugins are found in a second pass. Their prefixes are settings too, and may
        // come later in the file than those keys.
        Dictionary<string, string> unknown = [];
        foreach ((string key, string value) in others)
        {
            if (TieringKeys.IsOfPlugin(known, key))
            {
                known[key] = ConfigValue.Trim(value);
            }
            else
            {
                unknown[key] = ConfigValue.Trim(value);
            }
        }

        foreach ((string key, string other) in new[] { ("node.id", "broker.id"), ("broker.id", "node.id") })
        {
            // The two keys are synonyms, and Kafka reports both as set.
            if (known.TryGetValue(key, out string? id))
            {
                known.TryAdd(other, id);
            }
        }

        NodeConfig config = new(known, [.. unknown.Keys], new Lazy<string>(hostName ?? Dns.GetHostName))
        {
            Providers = providers,
            UnknownValues = unknown,
        };
        NodeConfigRules.Check(config);
        return config;
    }

    public bool IsSet(string key) => _properties.ContainsKey(key);

    public bool IsControllerListener(string name) => ControllerListenerNames.Contains(name);

    /// <summary>Returns Kafka's number of a listener's security protocol.</summary>
    public short ProtocolNumberOf(string listener) => SecurityProtocolMap.NumberOf(SecurityProtocols[listener]);

    public string? GetString(string key) => (string?)Get<object>(key);

    public int GetInt(string key) => (int)GetLong(key);

    public long GetLong(string key) => Get<object>(key) is { } value
        ? Convert.ToInt64(value, System.Globalization.CultureInfo.InvariantCulture)
        : throw new NodeConfigException($"{key} must be set");

    /// <summary>Returns the value of a numeric key, or null if it has none.</summary>
    public long? TryGetLong(string key) => Get<object>(key) is { } value
        ? Convert.ToInt64(value, System.Globalization.CultureInfo.InvariantCulture)
        : null;

    public bool GetBool(string key) => Get<object>(key) is true;

    public IReadOnlyList<string> GetList(string key) => Get<IReadOnlyList<string>>(key) ?? [];

    /// <summary>Returns a copy that advertises the bound port wherever this config advertises port 0.</summary>
    internal NodeConfig WithBoundPorts(IReadOnlyDictionary<string, int> ports)
    {
        NodeConfig copy = (NodeConfig)MemberwiseClone();
        copy.AdvertisedListeners =
        [
            .. AdvertisedListeners.Select(listener =>
                listener.Port == 0 ? listener with { Port = ports.GetValueOrDefault(listener.Name) } : listener),
        ];
        return copy;
    }

    /// <exception cref="NodeConfigException">The condition is false.</exception>
    internal void Require([DoesNotReturnIf(false)] bool condition, string key, string allowed)
    {
        if (!condition)
        {
            bool isSecret = Declared(key) is { IsSensitive: true } || TieringKeys.IsOfPlugin(_properties, key)
                || key.EndsWith(".sasl.jaas.config", StringComparison.Ordinal);
            throw NodeConfigException.InvalidValue(
                key, isSecret ? "[hidden]" : _properties.GetValueOrDefault(key, "(not set)"), allowed);
        }
    }

    private T? Get<T>(string key)
        where T : class
    {
        ConfigKey declared = Declared(key) ?? throw new ArgumentException($"There is no setting {key}", nameof(key));
        string? text = _properties.GetValueOrDefault(key) ?? declared.Default;
        return ConfigValue.TryParse(declared, text, out object? value, out _) ? value as T : null;
    }

    private static ConfigKey? Declared(string key) =>
        BrokerConfigs.All.TryGet(key, out ConfigKey? declared) || OwnConfigs.All.TryGet(key, out declared)
            ? declared
            : null;

    private List<ListenerAddress> Advertise(Lazy<string> hostName)
    {
        List<ListenerAddress> advertised =
            [.. GetList("advertised.listeners").Select(text => ListenerAddress.Parse("advertised.listeners", text))];
        foreach (ListenerAddress listener in Listeners.Where(one => !advertised.Exists(it => it.Name == one.Name)))
        {
            if (IsControllerListener(listener.Name))
            {
                advertised.Add(listener.IsWildcard ? VoterAddress(listener) ?? listener with { Host = "" } : listener);
            }
            else if (!IsSet("advertised.listeners"))
            {
                advertised.Add(listener.Host == "::" ? listener with { Host = "" } : listener);
            }
        }

        return advertised.ConvertAll(one => one.Host.Length == 0 ? one with { Host = hostName.Value } : one);
    }

    // Returns this node's address in controller.quorum.voters, or null. A controller that listens on all addresses
    // advertises that one, because the other voters already reach it there.
    private ListenerAddress? VoterAddress(ListenerAddress listener) => Voters
        .Where(voter => voter.NodeId == NodeId && listener.Name == ControllerListenerNames[0])
        .Select(voter => listener with { Host = voter.Host, Port = voter.Port })
        .FirstOrDefault(address => !address.IsWildcard);
}
