namespace KRaftSharp.Quorum.Configs;

/// <summary>The switch of tiered storage, and the prefixes of the keys for Kafka's plugins (KIP-405).</summary>
/// <remarks>No table declares the keys of plugins, so DescribeConfigs hides their values.</remarks>
public static class TieringKeys
{
    public const string Enable = "remote.log.storage.system.enable";

    /// <summary>Returns the prefix of the store's keys: <c>rsm.config.</c> by default.</summary>
    public static string StorePrefix(IReadOnlyDictionary<string, string> properties) =>
        Prefix(properties, "remote.log.storage.manager.impl.prefix");

    /// <summary>Returns the prefix of the keys of the metadata topic: <c>rlmm.config.</c> by default.</summary>
    public static string CatalogPrefix(IReadOnlyDictionary<string, string> properties) =>
        Prefix(properties, "remote.log.metadata.manager.impl.prefix");

    /// <summary>Returns true for an undeclared key with one of the prefixes.</summary>
    public static bool IsOfPlugin(IReadOnlyDictionary<string, string> properties, string key) =>
        (key.StartsWith(StorePrefix(properties), StringComparison.Ordinal)
            || key.StartsWith(CatalogPrefix(properties), StringComparison.Ordinal))
        && !BrokerConfigs.All.TryGet(key, out _) && !OwnConfigs.All.TryGet(key, out _);

    private static string Prefix(IReadOnlyDictionary<string, string> properties, string key) =>
        properties.GetValueOrDefault(key) ?? BrokerConfigs.All[key].Default!;
}
