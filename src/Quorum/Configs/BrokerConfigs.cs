using KRaftSharp.Protocol.Properties;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The static and dynamic configs of brokers and controllers.</summary>
public static class BrokerConfigs
{
    private const string ListenerPrefix = "listener.name.";

    /// <summary>The Kafka keys of server.properties.</summary>
    public static ConfigTable All { get; } = new(BrokerConfigTable.Keys);

    /// <summary>The keys that can be changed at run time, without listener prefixes.</summary>
    public static ConfigTable Dynamic { get; } = new(
        [.. All.All.Where(key => key.UpdateMode != UpdateMode.ReadOnly), .. DynamicBrokerConfigTable.Keys]);

    /// <summary>Declares a key of topics or groups that overrides a broker's key, and has its type, default and
    /// validator.</summary>
    internal static ConfigKey Inherit(string name, string brokerName, string? doc = null) => All[brokerName] with
    {
        Name = name,
        Doc = doc ?? All[brokerName].Doc,
        UpdateMode = UpdateMode.ReadOnly,
        Synonyms = [new(brokerName)],
    };

    /// <summary>Finds a dynamic key, ignoring a listener prefix. Returns null if it is unknown.</summary>
    public static ConfigKey? FindDynamic(string name)
    {
        if (Dynamic.TryGet(name, out ConfigKey? key))
        {
            return key;
        }

        return WithoutListener(name) is { } bare && Dynamic.TryGet(bare, out key) ? key : null;
    }

    /// <summary>Finds a key, ignoring a listener prefix. Returns null if it is unknown.</summary>
    public static ConfigKey? Find(string name)
    {
        if (All.TryGet(name, out ConfigKey? key))
        {
            return key;
        }

        return WithoutListener(name) is { } bare && All.TryGet(bare, out key) ? key : null;
    }

    /// <summary>Checks that the keys can be changed at run time. Returns Kafka's error message or null.</summary>
    /// <param name="isForAll">True for the defaults of all brokers, false for one broker.</param>
    public static string? CheckDynamic(IEnumerable<string> names, bool isForAll)
    {
        List<string> fixedNames =
        [
            .. names.Where(name => name != ConfigVariables.ProvidersKey
                && All.TryGet(name, out ConfigKey? key) && key.UpdateMode == UpdateMode.ReadOnly),
        ];
        if (fixedNames.Count > 0)
        {
            return $"Cannot update these configs dynamically: [{string.Join(", ", fixedNames)}]";
        }

        if (!isForAll && names.FirstOrDefault(name => name.StartsWith(BalanceConfigs.Prefix, StringComparison.Ordinal))
            is { } ofCluster)
        {
            return $"Cannot update {ofCluster} for one broker. Set it for all: 'configs alter broker default'.";
        }

        List<string> perBroker =
        [
            .. names.Where(name => WithoutListener(name) is { } bare
                ? bare is not ("max.connections" or "max.connection.creation.rate" or "num.network.threads")
                : FindDynamic(name) is { UpdateMode: UpdateMode.PerBroker }),
        ];
        return isForAll && perBroker.Count > 0
            ? "Cannot update these configs at default cluster level, broker id must be specified: "
                + $"[{string.Join(", ", perBroker)}]"
            : null;
    }

    /// <summary>Checks the types and ranges of dynamic values. Returns Kafka's error message or null.</summary>
    public static string? CheckValues(IEnumerable<KeyValuePair<string, string>> values) => values
        .Select(entry => FindDynamic(entry.Key)?.Check(entry.Value)).FirstOrDefault(error => error is not null);

    /// <summary>Like <see cref="CheckValues"/>, but skips variables if the values list providers (KIP-421).</summary>
    /// <remarks>The controller resolves no variables, so the keys that it reads cannot have one.</remarks>
    public static string? CheckWritten(IReadOnlyDictionary<string, string> values) => CheckValues(values.Where(entry =>
        !values.ContainsKey(ConfigVariables.ProvidersKey) || !ConfigVariables.ContainsVariable(entry.Value)
        || entry.Key is "min.insync.replicas" or "unclean.leader.election.enable"));

    // listener.name.{listener}.{key}, where the key may have dots but the listener's name has none.
    private static string? WithoutListener(string name)
    {
        if (!name.StartsWith(ListenerPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        int dot = name.IndexOf('.', ListenerPrefix.Length);
        return dot < 0 ? null : name[(dot + 1)..];
    }
}
