using System.Globalization;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Broker.Config;

/// <summary>The configs of <c>__remote_log_metadata</c>, the topic that lists the segments in tiered storage. The code
/// calls it the catalog. They are Kafka's keys after <c>rlmm.config.</c> (KIP-405).</summary>
internal sealed class CatalogOptions
{
    private const string ClassKey = "remote.log.metadata.manager.class.name";
    private const int KafkaFactor = 3;

    private readonly NodeConfig _config;
    private readonly string _prefix;
    private readonly int? _factor;
    private readonly int? _minInSync;

    private CatalogOptions(NodeConfig config)
    {
        _config = config;
        _prefix = TieringKeys.CatalogPrefix(config.Properties);
        Partitions = (int)Number(CatalogConfigs.Partitions)!;
        RetentionMs = (long)Number(CatalogConfigs.Retention)!;
        WaitMs = (long)Number(CatalogConfigs.Wait)!;
        RetryIntervalMs = (long)Number(CatalogConfigs.Retry)!;
        _factor = (int?)Number(CatalogConfigs.Factor);
        _minInSync = (int?)Number(CatalogConfigs.MinInSync);
    }

    public int Partitions { get; }

    public long RetentionMs { get; }

    /// <summary>The time within which a record must be written to the topic and read back from it.</summary>
    public long WaitMs { get; }

    /// <summary>The first pause between two attempts to create the topic.</summary>
    public long RetryIntervalMs { get; }

    /// <exception cref="NodeConfigException">A value is invalid, or another store of metadata is named.</exception>
    public static CatalogOptions From(NodeConfig config)
    {
        config.Require(config.GetString(ClassKey) == BrokerConfigs.All[ClassKey].Default, ClassKey,
            "Java plugins cannot be loaded, so the segments that this one lists would be unreadable. Only "
            + "__remote_log_metadata is supported");
        return new CatalogOptions(config);
    }

    /// <summary>Returns the reason why a key with the prefix of the catalog's configs has no effect, or null for any
    /// other key.</summary>
    public static string? ReasonFor(NodeConfig config, string key)
    {
        string prefix = TieringKeys.CatalogPrefix(config.Properties);
        return key.StartsWith(prefix, StringComparison.Ordinal)
            && !CatalogConfigs.All.TryGet(key[prefix.Length..], out _)
            && TieringKeys.IsOfPlugin(config.Properties, key)
            ? "a node reaches __remote_log_metadata as it reaches other brokers, and never stops trying"
            : null;
    }

    /// <summary>Returns a key as it is written in the node's configuration.</summary>
    public string KeyOf(string name) => _prefix + name;

    /// <summary>Returns the replication factor of the topic: the configured one, or else Kafka's default of three. A
    /// cluster with fewer brokers that has lowered offsets.topic.replication.factor gets a lower factor here too, so
    /// that it need not set a second key.</summary>
    public int ReplicationFactorFor(int brokers) =>
        _factor ?? Math.Min(KafkaFactor, Math.Max(brokers, _config.GetInt("offsets.topic.replication.factor")));

    public int MinInSyncFor(int factor) => _minInSync ?? (factor < KafkaFactor ? 1 : 2);

    private long? Number(string name)
    {
        ConfigKey key = CatalogConfigs.All[name] with { Name = KeyOf(name) };
        if ((_config.Properties.GetValueOrDefault(key.Name) ?? key.Default) is not { } text)
        {
            return null;
        }

        return key.Check(text) is { } error
            ? throw new NodeConfigException(error)
            : long.Parse(ConfigValue.Normalize(key, text)!, CultureInfo.InvariantCulture);
    }
}
