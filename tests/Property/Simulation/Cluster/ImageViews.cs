using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Tests.Property.Simulation.Checkers;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>Converts one node's successive metadata images into views for the checkers.</summary>
internal sealed class ImageViews(int nodeId)
{
    private MetadataImage? _last;
    private ulong _topics;
    private ulong _cluster;
    private ulong _others;

    public ImageView Next(int life, MetadataImage image) => new(
        nodeId,
        life,
        image.Provenance.EndOffset - 1,
        HashOf(image),
        from topic in image.Topics.ById.Values
        from partition in topic.Partitions
        select new PartitionState(
            $"{topic.Id}-{partition.Key}",
            partition.Value.Leader,
            partition.Value.LeaderEpoch,
            partition.Value.PartitionEpoch,
            partition.Value.LeaderRecoveryState != LeaderRecoveryState.Recovered,
            partition.Value.Replicas,
            partition.Value.Isr)
        {
            Elr = partition.Value.Elr,
            IsReassigning = partition.Value.IsReassigning,
        },
        image.Cluster.Brokers.Values.ToDictionary(
            broker => broker.Id,
            broker => new BrokerState(broker.Id, broker.Epoch, broker.IsFenced, broker.InControlledShutdown)));

    /// <summary>Hashes an image. Reuses the hashes of parts that it shares with the previous image.</summary>
    private ulong HashOf(MetadataImage image)
    {
        MetadataImage? last = ReferenceEquals(_last?.Features, image.Features) ? _last : null;
        _last = image;
        MetadataImage none = MetadataImage.Empty with { Features = image.Features };
        if (!ReferenceEquals(last?.Topics, image.Topics))
        {
            _topics = HashOfRecords(none with { Topics = image.Topics });
        }

        if (!ReferenceEquals(last?.Cluster, image.Cluster))
        {
            _cluster = HashOfRecords(none with { Cluster = image.Cluster });
        }

        if (last is null || !SharesOthers(last, image))
        {
            _others = HashOfRecords(image with { Topics = none.Topics, Cluster = none.Cluster });
        }

        return Mix(Mix(_topics, _cluster), _others);
    }

    private static bool SharesOthers(MetadataImage last, MetadataImage now) =>
        ReferenceEquals(last.Configs, now.Configs) && ReferenceEquals(last.ProducerIds, now.ProducerIds)
        && ReferenceEquals(last.ClientQuotas, now.ClientQuotas) && ReferenceEquals(last.Scram, now.Scram)
        && ReferenceEquals(last.Acls, now.Acls) && ReferenceEquals(last.DelegationTokens, now.DelegationTokens)
        && ReferenceEquals(last.Mirrors, now.Mirrors);

    /// <summary>Hashes the snapshot records of an image.</summary>
    private static ulong HashOfRecords(MetadataImage image)
    {
        ulong hash = 0xCBF29CE484222325UL;
        foreach (VersionedRecord record in ImageWriter.Records(image))
        {
            hash = Mix(hash, RecordBytes.HashOf(record.Record, record.Version));
        }

        return hash;
    }

    private static ulong Mix(ulong hash, ulong value)
    {
        ulong mixed = (hash ^ value) * 0x9E3779B97F4A7C15UL;
        return mixed ^ (mixed >> 29);
    }
}
