using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>
/// Refuses the keys with which Kafka protects a cluster or keeps data elsewhere, and which this server does not
/// implement. Ignoring them would open the cluster or lose data. All such refusals are in this class.
/// </summary>
internal static class UnsupportedFeatures
{
    private const string PrincipalBuilder = "principal.builder.class";
    private const string ClientAuth = "ssl.client.auth";

    // The node refuses to start if one of these keys differs from its default. The only exception is Kafka's standard
    // authorizer, which is built in.
    private static readonly (string Key, string Reason)[] Keys =
    [
        (AuthorizerOptions.ClassKey, $"Java plugins cannot be loaded; ACLs need {AuthorizerOptions.StandardClass}"),
        (PrincipalBuilder, "Java plugins cannot be loaded, so clients would get other principals"),
        ("create.topic.policy.class.name", "Java plugins cannot be loaded, so the policy would not be enforced"),
        ("alter.config.policy.class.name", "Java plugins cannot be loaded, so the policy would not be enforced"),
        ("client.quota.callback.class", "Java plugins cannot be loaded, so its quotas would not be enforced"),
    ];

    /// <summary>Tests for a key that <see cref="Check"/> can refuse, also with the prefix of a listener.</summary>
    public static bool Covers(string key) =>
        Array.Exists(Keys, row => key.EndsWith(row.Key, StringComparison.Ordinal));

    /// <exception cref="NodeConfigException">The config needs such a feature. The message lists every key.</exception>
    public static void Check(NodeConfig config)
    {
        List<string> errors =
            [.. ChangedKeys(config)];
        if (errors.Count > 0)
        {
            throw new NodeConfigException($"Unsupported configuration. {string.Join(". ", errors)}. "
                + "Keep this node on Apache Kafka, or remove these settings if the cluster does not need them.");
        }
    }

    /// <summary>Checks the dynamic broker configs in the metadata. Returns the first error, or null.</summary>
    public static string? CheckDynamic(NodeConfig config, IReadOnlyDictionary<string, string> values)
    {
        string map = values.GetValueOrDefault(SecurityProtocolMap.Key, "").ToUpperInvariant();
        Dictionary<string, string> protocols = AddressText.TryParseMap(map) ?? [];
        return ListenerConfig.UsedBy(config)
            .FirstOrDefault(one => protocols.GetValueOrDefault(one.Name, one.Protocol) != one.Protocol) is { } listener
            ? $"Unsupported dynamic broker configuration. {listener.Name} uses {protocols[listener.Name]} in the "
                + $"dynamic {SecurityProtocolMap.Key}, but only the file's value applies. Put it into the file."
            : CheckClientAuth(config, values);
    }

    private static string? CheckClientAuth(NodeConfig config, IReadOnlyDictionary<string, string> values) => (
        from address in config.Listeners
        let listener = new ListenerConfig(config, address.Name)
        let name = (listener with { Dynamic = values }).NameOf(ClientAuth)
        where listener.Protocol == "SSL" || (listener.UsesTls && name != ClientAuth)
        where values.GetValueOrDefault(name)?.Trim() == "required" && listener.GetString(ClientAuth) != "required"
        select $"Unsupported dynamic broker configuration. {name} is required, but only the file's value applies, so "
            + "clients would need no certificate. Put it into the file.").FirstOrDefault();

    private static IEnumerable<string> ChangedKeys(NodeConfig config) =>
        from row in Keys
        let key = BrokerConfigs.All[row.Key]
        from name in row.Key == PrincipalBuilder
            ? config.Listeners.Select(listener => listener.KeyPrefix + row.Key).Prepend(row.Key)
            : [row.Key]
        where config.IsSet(name) && ConfigValue.Normalize(key, config.Properties[name]) != key.Default
        where (name, config.Properties[name]) != (AuthorizerOptions.ClassKey, AuthorizerOptions.StandardClass)
        select $"{name}={config.Properties[name]}: {row.Reason}";
}
