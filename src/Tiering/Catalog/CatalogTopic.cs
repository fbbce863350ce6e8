using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Finds and creates <c>__remote_log_metadata</c>.</summary>
internal sealed class CatalogTopic(CatalogServices services)
{
    private const string Name = TopicNames.RemoteLogMetadata;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly BrokerRequests _lookups = new(services.Peers, "remote-metadata-lookups", CallTimeout);
    private readonly BrokerRequests _writes = new(services.Peers, "remote-metadata-writes", CallTimeout);
    private volatile string _creationError = "it does not exist yet";

    /// <summary>The topic for calls that do not wait, or null if it cannot be used.</summary>
    public PeerTopic? ForLookups => Find(_lookups);

    /// <summary>The topic for appends, or null if it cannot be used.</summary>
    public PeerTopic? ForWrites => Find(_writes);

    /// <summary>The reason why the topic cannot be used.</summary>
    /// <remarks>With another number of partitions, nodes would look for a segment in different places.</remarks>
    public string Error => _lookups.Topic(Name) is { Image.Partitions.Count: var count }
        ? $"cannot use {Name}: it has {count} partitions, but {Options.KeyOf(CatalogConfigs.Partitions)} is "
            + $"{Options.Partitions}. Set that setting to {count}"
        : $"cannot use {Name}: {_creationError}";

    private CatalogOptions Options => services.Options;

    /// <summary>Tries once to create the topic. The metadata shows a success.</summary>
    public async Task CreateIfMissingAsync()
    {
        ClusterImage cluster = services.Peers.Image.Cluster;
        int factor = Options.ReplicationFactorFor(cluster.Brokers.Count);
        if (_lookups.Topic(Name) is not null || cluster.Broker(services.BrokerId) is not { IsFenced: false })
        {
            return;
        }

        if (cluster.Brokers.Count < factor)
        {
            _creationError = $"it needs {factor} brokers, and the cluster has {cluster.Brokers.Count}. Start more "
                + $"brokers, or set {Options.KeyOf(CatalogConfigs.Factor)}={cluster.Brokers.Count}";
            return;
        }

        ErrorCode error =
            await _writes.CreateTopicAsync(services.BrokerId, TopicDefaults.OfCatalog(Options, cluster.Brokers.Count));
        if (error != ErrorCode.None)
        {
            _creationError = error is ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
                ? "this node may not create it. Add its principal to super.users"
                : $"its creation fails with {ErrorCodes.KafkaName(error)}";
        }
    }

    private PeerTopic? Find(BrokerRequests brokers) =>
        brokers.Topic(Name) is { } topic && topic.Image.Partitions.Count == Options.Partitions ? topic : null;
}
