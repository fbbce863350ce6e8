using KRaftSharp.Broker.Node;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Counts the unclean elections that this node decides as the active controller.</summary>
internal sealed class ElectionMetrics : IMetricsSource, IMetadataSubscriber
{
    private readonly KafkaNode _node;
    private long _unclean;

    public ElectionMetrics(KafkaNode node)
    {
        _node = node;
        node.Subscribe(this);
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (_node.Quorum.Leader == new LeaderAndEpoch(_node.Config.NodeId, image.Provenance.Epoch))
        {
            Interlocked.Add(
                ref _unclean, delta.Topics.Changed.Values.Sum(topic => topic.Partitions.Values.Count(IsUnclean)));
        }
    }

    public void Write(MetricsSink sink) => sink.Counter(
        "kafka_controller_controllerstats_uncleanleaderelections_total",
        "Elections of a leader that was not in sync.", Interlocked.Read(ref _unclean));

    private static bool IsUnclean(PartitionChange change) =>
        change is ({ } before, { HasLeader: true, LeaderRecoveryState: LeaderRecoveryState.Recovering } after)
        && !before.Isr.Contains(after.Leader) && !before.Elr.Contains(after.Leader);
}
