using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Counts the unclean elections that this node decides as the active controller. Every node also reports the
/// age of the last election that can have lost acknowledged records.</summary>
/// <remarks>After a power cut, the election happens before the first scrape. If the node has a new address, the
/// counter's series then begins with 1, and Prometheus sees no increase. So the alert needs a gauge.</remarks>
internal sealed class ElectionMetrics : IMetricsSource, IMetadataSubscriber
{
    private const long Never = long.MinValue;

    private readonly KafkaNode _node;
    private readonly TimeProvider _time;
    private readonly EffectiveConfigs _configs;
    private long _unclean;
    private long _lossMs = Never;

    public ElectionMetrics(KafkaNode node, TimeProvider time)
    {
        _node = node;
        _time = time;
        _configs = new EffectiveConfigs(node.Config.Properties, node.Config.NodeId);
        node.Subscribe(this);
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (_node.Quorum.Leader == new LeaderAndEpoch(_node.Config.NodeId, image.Provenance.Epoch))
        {
            Interlocked.Add(
                ref _unclean, delta.Topics.Changed.Values.Sum(topic => topic.Partitions.Values.Count(IsUnclean)));
        }

        if (delta.Topics.Changed.Values.Any(
            topic => topic.Partitions.Values.Any(change => MayLoseRecords(topic.Name, change, image))))
        {
            Interlocked.Exchange(ref _lossMs, _time.MonotonicMs());
        }
    }

    public void Write(MetricsSink sink)
    {
        sink.Counter(
            "kafka_controller_controllerstats_uncleanleaderelections_total",
            "Elections of a leader that was not in sync.", Interlocked.Read(ref _unclean));
        long lossMs = Interlocked.Read(ref _lossMs);
        sink.Gauge(
            "kraftsharp_unclean_election_age_seconds",
            "Time since the last election that can have lost acknowledged records. Absent if this process saw none.",
            lossMs == Never ? null : (_time.MonotonicMs() - lossMs) / 1000.0);
    }

    private static bool IsUnclean(PartitionChange change) =>
        change is ({ } before, { HasLeader: true, LeaderRecoveryState: LeaderRecoveryState.Recovering } after)
        && !before.Isr.Contains(after.Leader) && !before.Elr.Contains(after.Leader);

    private bool MayLoseRecords(string topic, PartitionChange change, MetadataImage image)
    {
        if (change is not ({ } before, { HasLeader: true, LeaderRecoveryState: LeaderRecoveryState.Recovering } after)
            || before.LeaderEpoch == after.LeaderEpoch)
        {
            return false;
        }

        // A replica that crashed while it was in sync has all acknowledged records, if it has flushed each of them. A
        // broker whose file is unknown runs Apache Kafka or an earlier release, and those do not flush by default.
        bool wasInSync = before.Isr.Concat(before.Elr).Concat(before.LastKnownElr).Contains(after.Leader);
        return !wasInSync || !FileSettings.AreKnown(image, after.Leader)
            || _configs.LogOptionsOf(image.Configs, topic).FlushMessages > 1;
    }
}
