using System.Globalization;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The broker, topic and partition metrics of kafka_exporter.</summary>
/// <remarks>Dashboards add these series up, so each comes from one node. A broker reports itself and the partitions
/// that it leads. The first unfenced broker also reports the topics and the partitions without a leader.</remarks>
internal sealed class ExporterMetrics(KafkaNode node) : IMetricsSource
{
    private const string Prefix = "kafka_topic_partition_";

    public void Write(MetricsSink sink)
    {
        MetadataImage image = node.Image;
        int id = node.Config.NodeId;
        int[] brokers = [.. image.Cluster.Brokers.Values.Where(broker => !broker.IsFenced).Select(broker => broker.Id)];
        bool reportsCluster = id == (brokers.Length > 0 ? brokers.Min() : node.Quorum.Leader.LeaderId);
        if (reportsCluster)
        {
            sink.Gauge("kafka_brokers", "Unfenced brokers.", brokers.Length);
            MetricFamily counts = sink.Begin("kafka_topic_partitions", "gauge", "The number of partitions.", "topic");
            foreach (TopicImage topic in image.Topics.InNameOrder)
            {
                counts.Add(topic.Partitions.Count, topic.Name);
            }
        }

        if (image.Cluster.Broker(id) is { IsFenced: false } self
            && self.Listeners.TryGetValue(node.Config.InterBrokerListener, out ListenerEndpoint? listener))
        {
            string host = HostText.Bracket(listener.Host);
            sink.Begin("kafka_broker_info", "gauge", "1 for an unfenced broker.", "address", "id")
                .Add(1, $"{host}:{listener.Port}", $"{id}");
        }

        Predicate<string> hasSeries = PartitionSeries.Of(node);
        List<Row> rows =
        [
            .. from topic in image.Topics.InNameOrder
               where hasSeries(topic.Name)
               from entry in topic.Partitions
               where entry.Value.HasLeader ? entry.Value.Leader == id : reportsCluster
               select new Row(
                   topic.Name, entry.Key.ToString(CultureInfo.InvariantCulture), entry.Value,
                   entry.Value.HasLeader ? node.Replicas?.Get(topic.Id, entry.Key) : null),
        ];
        Gauge("current_offset", "The high watermark.", row => row.Leader?.HighWatermark);
        Gauge("oldest_offset", "The log start offset.", row => row.Leader?.Log.LogStartOffset);
        Gauge("leader", "The leader's id, or -1.", row => row.State.Leader);
        Gauge("leader_is_preferred", "1 if the first replica leads.", row => row.State.HasPreferredLeader ? 1 : 0);
        Gauge("replicas", "The number of replicas.", row => row.State.Replicas.Length);
        Gauge("in_sync_replica", "The number of in-sync replicas.", row => row.State.Isr.Length);
        Gauge("under_replicated_partition", "1 if a replica is not in sync, or there is no leader.",
            row => !row.State.HasLeader || row.State.Isr.Length < row.State.Replicas.Length ? 1 : 0);

        void Gauge(string suffix, string help, Func<Row, long?> value)
        {
            MetricFamily family = sink.Begin(Prefix + suffix, "gauge", help, "topic", "partition");
            rows.ForEach(row => family.Add(value(row), row.Topic, row.Index));
        }
    }

    private sealed record Row(string Topic, string Index, PartitionRegistration State, Partition? Leader);
}
