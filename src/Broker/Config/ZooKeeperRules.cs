namespace KRaftSharp.Broker.Config;

/// <summary>Refuses a node whose cluster still needs ZooKeeper. The message says how such a cluster can move to
/// KRaftSharp.</summary>
internal static class ZooKeeperRules
{
    public const string MigrationKey = "zookeeper.metadata.migration.enable";

    public const string WaysIn = "KRaftSharp cannot replace it in place. Either mirror the cluster into a new one "
        + "('kraftsharp mirror create'), or first migrate it to KRaft with Apache Kafka 3.9. "
        + "See docs/recover/migration-from-kafka.md.";

    public const string UnfinishedMigration = "The migration from ZooKeeper to KRaft is not finished. Finish it with "
        + $"Apache Kafka: restart all brokers in KRaft mode, and then all controllers without {MigrationKey}. "
        + "Or mirror the cluster into a new one.";

    /// <summary>Checks the keys before any other rule does, because the other errors of such a file only follow from
    /// this one.</summary>
    /// <exception cref="NodeConfigException">The node uses ZooKeeper.</exception>
    public static void Check(IEnumerable<KeyValuePair<string, string>> properties)
    {
        // A broker that has been migrated to KRaft may still have the migration key and zookeeper.connect in its file.
        // Both are ignored there, so they must not refuse its start.
        string roles = ValueOf("process.roles");
        if (roles != "broker" && ValueOf(MigrationKey).Equals("true", StringComparison.OrdinalIgnoreCase))
        {
            throw new NodeConfigException(UnfinishedMigration);
        }

        if (roles.Length == 0 && ValueOf("zookeeper.connect").Length > 0)
        {
            throw new NodeConfigException($"zookeeper.connect is set, so this broker uses ZooKeeper. {WaysIn}");
        }

        string ValueOf(string key) => properties.LastOrDefault(entry => entry.Key == key).Value?.Trim() ?? "";
    }
}
