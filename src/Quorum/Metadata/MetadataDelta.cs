using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The changes between two images: replay records, then call <see cref="Apply"/>. This is the only interpreter
/// of metadata records, shared by brokers, controllers and snapshots.</summary>
/// <remarks>Not thread-safe during replay. Immutable once published.</remarks>
public sealed class MetadataDelta(MetadataImage before)
{
    private readonly SortedSet<ConfigResource> _changedConfigs = [];
    private readonly ClusterDelta _cluster = new(before.Cluster);
    private readonly SecurityDelta _security = new(before);
    private FeaturesImage _features = before.Features;
    private ConfigsImage _configs = before.Configs;
    private MirrorsImage _mirrors = before.Mirrors;
    private ProducerIdsImage _producerIds = before.ProducerIds;

    public MetadataImage Before => before;

    public TopicsDelta Topics { get; } = new(before.Topics);

    /// <summary>Brokers registered, changed or unregistered.</summary>
    public IReadOnlySet<int> ChangedBrokers => _cluster.ChangedBrokers;

    /// <summary>The resources with changed configs, including deleted topics that had configs.</summary>
    public IReadOnlySet<ConfigResource> ChangedConfigs => _changedConfigs;

    public bool QuotasChanged => _security.Quotas != before.ClientQuotas;

    /// <summary>Computes the delta between two images, for example after a snapshot is loaded.</summary>
    public static MetadataDelta Between(MetadataImage before, MetadataImage after)
    {
        MetadataDelta delta = new(before);
        delta.Topics.SetToDifference(after.Topics);
        delta._cluster.SetToDifference(after.Cluster);
        delta._security.Become(after);
        delta._features = after.Features;
        delta._configs = after.Configs;
        delta._mirrors = after.Mirrors;
        delta._producerIds = after.ProducerIds;
        ImageMaps.AddDifferentKeys(delta._changedConfigs, before.Configs.Resources, after.Configs.Resources);
        return delta;
    }

    /// <summary>Returns the image that results from the replayed records.</summary>
    /// <param name="provenance">The log position after the last record.</param>
    /// <param name="timestampMs">The append time of the last record.</param>
    public MetadataImage Apply(LogPoint provenance, long timestampMs) => new()
    {
        Provenance = provenance,
        LastTimestampMs = timestampMs,
        Features = _features,
        Cluster = _cluster.After,
        Topics = Topics.After,
        Configs = _configs,
        Mirrors = _mirrors,
        ProducerIds = _producerIds,
        ClientQuotas = _security.Quotas,
        Scram = _security.Scram,
        Acls = _security.Acls,
        DelegationTokens = _security.Tokens,
    };

    /// <exception cref="InvariantViolationException">The record is inconsistent with the current state.</exception>
    public void Replay(IMetadataRecord record)
    {
        switch (record)
        {
            case TopicRecord topic:
                Topics.Create(topic.TopicId, topic.Name);
                break;
            case PartitionRecord partition:
                Topics.SetPartition(partition.TopicId, partition.PartitionId, PartitionRegistration.From(partition));
                break;
            case PartitionChangeRecord change:
                Replay(change);
                break;
            case RemoveTopicRecord removal:
                Replay(removal);
                break;
            case ClearElrRecord clear:
                Replay(clear);
                break;
            case ConfigRecord config:
                Replay(config);
                break;
            case FeatureLevelRecord feature:
                Replay(feature);
                break;
            case ProducerIdsRecord ids:
                _producerIds = new ProducerIdsImage(ids.NextProducerId);
                break;
            case ZkMigrationStateRecord migration:
                _features = _features with { ZkMigrationState = migration.ZkMigrationState };
                break;
            case NoOpRecord:
                break;
            default:
                Invariant.Require(
                    _cluster.TryReplay(record) || _security.TryReplay(record),
                    "the metadata record type is supported", record.RecordKey, record.GetType().Name);
                break;
        }
    }

    private void Replay(PartitionChangeRecord change)
    {
        PartitionRegistration? old = Topics.PartitionToChange(change.TopicId, change.PartitionId);
        Invariant.Require(old is not null, "a changed partition exists", change.TopicId, change.PartitionId);
        Topics.SetPartition(change.TopicId, change.PartitionId, old!.Merge(change));
    }

    private void Replay(RemoveTopicRecord removal)
    {
        TopicImage? topic = Topics.Delete(removal.TopicId);
        Invariant.Require(topic is not null, "a removed topic exists", removal.TopicId, "");
        ConfigResource resource = ConfigResource.Topic(topic.Name);
        if (_configs.Resources.ContainsKey(resource))
        {
            _configs = _configs.Without(resource);
            _changedConfigs.Add(resource);
        }
    }

    // An empty name stands for all topics.
    private void Replay(ClearElrRecord clear)
    {
        TopicImage[] named = Topics.After.TryGet(clear.TopicName, out TopicImage? one) ? [one] : [];
        IEnumerable<TopicImage> topics = clear.TopicName.Length == 0 ? Topics.After.ById.Values : named;
        foreach (TopicImage topic in topics)
        {
            foreach ((int id, PartitionRegistration partition) in topic.Partitions)
            {
                if (partition.Elr.Length > 0 || partition.LastKnownElr.Length > 0)
                {
                    Topics.SetPartition(topic.Id, id, partition with { Elr = [], LastKnownElr = [] });
                }
            }
        }
    }

    private void Replay(ConfigRecord config)
    {
        ConfigResource resource = new((ConfigResourceType)config.ResourceType, config.ResourceName);
        if (MirrorKeys.Covers(resource, config.Name))
        {
            _mirrors = _mirrors.With(config.Name, config.Value);
            return;
        }

        _configs = _configs.With(resource, config.Name, config.Value);
        _changedConfigs.Add(resource);
    }

    private void Replay(FeatureLevelRecord feature) => _features = _features with
    {
        FinalizedLevels = feature.FeatureLevel == 0
            ? _features.FinalizedLevels.Remove(feature.Name)
            : _features.FinalizedLevels.SetItem(feature.Name, feature.FeatureLevel),
    };
}
