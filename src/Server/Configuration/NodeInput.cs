using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Protocol.Properties;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Server.Configuration;

/// <summary>Collects a node's keys from their sources, and completes them to a config.</summary>
internal sealed class NodeInput(IConfigSources sources)
{
    /// <summary>The key in which the container image lists the defaults that it has applied or asks for.</summary>
    private const string ImageDefaults = "kraftsharp.image.defaults";

    /// <summary>The variable that the container image sets if it has chosen <c>log.dirs</c>.</summary>
    private const string ImageDirectory = "KRAFTSHARP_DEFAULT_LOG_DIRS";

    private const string BitnamiVolume = "/bitnami/kafka";

    private readonly Dictionary<string, string> _properties = new(StringComparer.Ordinal);
    private readonly BitnamiLeftovers _leftovers = new();
    private bool _isBitnami;

    /// <summary>The data directory of the bitnami/kafka image, if the keys are for it and its volume exists.</summary>
    public string? VolumeDirectory =>
        _isBitnami && sources.RealPath(BitnamiVolume) is not null ? BitnamiVolume + "/data" : null;

    /// <summary>The format of the log output, which is known even if other keys are invalid.</summary>
    public string? LoggingFormat => _properties.GetValueOrDefault(OwnConfigs.LoggingFormat);

    /// <summary>Takes the default URL of the admin endpoint and returns the one to use.</summary>
    public Func<string, string> ChooseAdminUrl { get; init; } = static url => url;

    /// <summary>Adds a source, which overrides the earlier ones.</summary>
    /// <exception cref="NodeConfigException">The source has two values for a key.</exception>
    public void Add(Dictionary<string, string> source)
    {
        _isBitnami |= BitnamiKeys.DescribeNode(source);
        foreach ((string key, string value) in BitnamiKeys.WithoutPrefix(_leftovers.Sift(source)))
        {
            _properties[key] = value;
        }
    }

    /// <summary>Removes the keys that ask for what this server lacks, so that the rest can be checked.</summary>
    public void RemoveUnsupported() => _properties.Keys
        .Where(static key => UnsupportedFeatures.Covers(key) || key == ZooKeeperRules.MigrationKey).ToList()
        .ForEach(key => _properties.Remove(key));

    /// <param name="defaultData">The data directory for <see cref="ServerDefaults"/>; null for none of them.</param>
    /// <exception cref="NodeConfigException">The configuration is invalid.</exception>
    public NodeSetup Complete(string? defaultData) => _leftovers.Complete(dropped => Complete(defaultData, dropped));

    private NodeSetup Complete(string? defaultData, string[] dropped)
    {
        GivenKeys given = new(Resolve(_properties.ExceptBy(dropped, one => one.Key), sources));
        Dictionary<string, Func<string>> readers = _properties.Keys.Except(dropped)
            .Where(key => given.Properties[key] != _properties[key]).ToDictionary(key => key, ReaderOf);
        HashSet<string> defaults = [.. given.List(ImageDefaults)];
        given.Properties.Remove(ImageDefaults);
        BitnamiVariables variables = new(given.Properties, sources);
        IReadOnlyList<DynamicVoter>? initial = BitnamiQuorum.InitialControllers(given, variables);
        bool isBitnami = _isBitnami || initial is not null || defaults.Contains("bitnami");
        bool hasListeners = given["listeners"] is not null && !defaults.Contains("listeners");
        List<string> warnings = [];
        if (isBitnami)
        {
            BitnamiQuorum.AddDefaults(given, initial, warnings);
            BitnamiKeys.Respell(given);
        }

        bool hasQuorum = (given[GivenKeys.Voters] ?? given[GivenKeys.BootstrapServers]) is not null
            && !defaults.Contains("voters");
        string[] written =
            [.. given.Properties.Keys.Where(key => key != "log.dirs" || sources.Variable(ImageDirectory) is null)];
        if (defaultData is not null)
        {
            AddServerDefaults(given.Properties, defaultData);
        }

        if (!hasQuorum && given[GivenKeys.Voters] is not null && given.IsController)
        {
            SingleNodeRules.CheckDefaultVoter(given);
        }

        // If the key listeners is still unset here, the node comes from a config file and gets Kafka's default
        // listener. That is not checked, because Kafka accepts such a file too.
        if (!hasListeners && given["listeners"] is not null)
        {
            CheckDefaultListeners(given, variables);
        }

        BitnamiLogins logins = new(given, variables, sources);
        if (isBitnami || variables.SecurityVariable is not null)
        {
            logins.AddKeys(warnings);
            new BitnamiTls(given, variables, sources, readers).AddKeys();
        }

        NodeConfig config = NodeConfig.Parse(given.Properties, HostAddresses.CanonicalName);
        MistypedSettings.Check(config, [.. given.Properties.Keys.Except(written)]);
        config.Readers = readers;
        return new NodeSetup(config)
        {
            Warnings = warnings,
            FormatsItself = FormatsItself(variables, isBitnami || defaults.Contains("format")),
            NewClusterId = (variables["cluster.id"] ?? variables["kraft.cluster.id"])?.Trim(),
            InitialControllers = initial,
            ScramUsers = logins.ScramUsers,
        };
    }

    private static bool? FormatsItself(BitnamiVariables variables, bool isBitnami)
    {
        if (variables["skip.kraft.storage.init"]?.ToLowerInvariant() is "yes" or "true" or "1")
        {
            return false;
        }

        return isBitnami ? true : null;
    }

    // Returns a function that resolves a key's config provider again. It uses LimitedSources, because the provider's
    // file can be a pipe, whose second read would block.
    private Func<string> ReaderOf(string key) => () =>
        Resolve([new(key, _properties[key])], new LimitedSources())[key] is { Length: > 0 } value
        && value != _properties[key]
            ? value
            : throw new NodeConfigException($"{key}: its config provider no longer finds a value");

    private Dictionary<string, string> Resolve(IEnumerable<KeyValuePair<string, string>> values, IConfigSources from)
    {
        try
        {
            return ConfigVariables.Resolve(values, from, trusted: _properties);
        }
        catch (ConfigProviderException error)
        {
            throw new NodeConfigException($"{ConfigVariables.ProvidersKey}: {error.Message}", error);
        }
    }

    private void AddServerDefaults(Dictionary<string, string> properties, string data)
    {
        bool hasAdmin = properties.ContainsKey(OwnConfigs.AdminListeners);
        ServerDefaults.AddTo(properties, data);
        if (!hasAdmin && properties.GetValueOrDefault(OwnConfigs.AdminListeners) is { Length: > 0 } url)
        {
            properties[OwnConfigs.AdminListeners] = ChooseAdminUrl(url);
        }
    }

    private void CheckDefaultListeners(GivenKeys given, BitnamiVariables variables)
    {
        string? sign = variables.SecurityVariable;
        if (sign is null && sources.Variable("KAFKA_OPTS") is { } options && new JaasEntries(options).File is not null)
        {
            sign = "The JAAS file in KAFKA_OPTS";
        }

        SingleNodeRules.CheckDefaultListeners(given, sign);
    }
}
