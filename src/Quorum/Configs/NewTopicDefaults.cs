using System.Globalization;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The values that a new topic gets if its request leaves them open.</summary>
/// <remarks>Kafka gives such a topic one replica, even in a cluster of three, so one new disk empties it. Here it gets
/// as many as the offsets topic, whose setting the operator of a smaller cluster has had to lower already.</remarks>
/// <param name="configs">The configs of the node that asks.</param>
public sealed class NewTopicDefaults(EffectiveConfigs configs, MetadataImage image)
{
    private const int SafeReplicas = 3;

    public int Partitions => Stated(FileSettings.Partitions) ?? 1;

    public int Replicas => Stated(FileSettings.Replicas) ?? DerivedReplicas;

    /// <summary>The default of default.replication.factor.</summary>
    public int DerivedReplicas =>
        Stated(FileSettings.OffsetsReplicas) ?? Math.Clamp(ExpectedBrokers, 1, SafeReplicas);

    /// <summary>The min.insync.replicas of a new cluster whose files have none.</summary>
    internal int MinInSync => StatedReplicas < SafeReplicas ? 1 : 2;

    /// <summary>True if no file has default.replication.factor.</summary>
    internal bool AreReplicasDerived => Stated(FileSettings.Replicas) is null;

    private int? StatedReplicas => Stated(FileSettings.Replicas) ?? Stated(FileSettings.OffsetsReplicas);

    // If three nodes start one after the other, a topic that is created early must not get fewer replicas. So the
    // configured controllers count as brokers to come. But a broker of Apache Kafka does not tell what its file has,
    // and may be the only one on purpose.
    private int ExpectedBrokers => image.Cluster.Brokers.Keys.Any(id => !FileSettings.AreKnown(image, id))
        ? image.Cluster.Brokers.Count
        : Math.Max(image.Cluster.Brokers.Count, Controllers);

    private int Controllers =>
        Math.Max(CountOf("controller.quorum.voters"), CountOf("controller.quorum.bootstrap.servers"));

    private int CountOf(string name) => ConfigValue.ParseList(configs.BrokerValue(image.Configs, name) ?? "").Count;

    private int? Stated(string name) =>
        configs.Broker(image.Configs, BrokerConfigs.All[name]) is { Source: not ConfigSource.Default } own
            ? int.Parse(own.Value!, CultureInfo.InvariantCulture)
            : FileSettings.InController(image, name) ?? FileSettings.HighestInBrokers(image, name);
}
