using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>This node's traffic per topic.</summary>
internal sealed class TopicMetrics(KafkaNode node) : IMetricsSource
{
    private const string Prefix = "kafka_server_brokertopicmetrics_";

    public void Write(MetricsSink sink)
    {
        if (node.Replicas is not { } replicas)
        {
            return;
        }

        List<TopicTraffic> topics = [.. replicas.Traffic.OrderBy(topic => topic.Topic, StringComparer.Ordinal)];
        Counter(sink, topics, "bytesin_total", "Bytes appended by producers.", one => one.BytesIn);
        Counter(sink, topics, "messagesin_total", "Records appended by producers.", one => one.MessagesIn);
        Counter(sink, topics, "bytesout_total", "Bytes sent to consumers.", one => one.BytesOut);
        Counter(sink, topics, "replicationbytesin_total", "Bytes appended as a follower.",
            one => one.ReplicationBytesIn);
        Counter(sink, topics, "replicationbytesout_total", "Bytes sent to followers.",
            one => one.ReplicationBytesOut);
        Counter(sink, topics, "totalproducerequests_total", "Produce requests, counted per partition.",
            one => one.Produces);
        Counter(sink, topics, "totalfetchrequests_total", "Consumer fetch requests, counted per partition.",
            one => one.Fetches);
        Counter(sink, topics, "failedproducerequests_total", "Failed appends.", one => one.FailedProduces);
        Counter(sink, topics, "failedfetchrequests_total", "Failed reads.", one => one.FailedFetches);

        // Only validated topics have these series, so that a large cluster does not pay for them.
        MetadataImage image = node.Image;
        topics.RemoveAll(one => one is { SchemaRefusals: 0, SchemaMismatches: 0 }
            && SchemaValidation.Of(image.Configs.For(ConfigResource.Topic(one.Topic))) is null);
        MetricFamily refused = sink.Begin(
            "kraftsharp_schema_refused_records_total", "counter", "Records that schema validation has refused.",
            "topic");
        topics.ForEach(one => refused.Add(one.SchemaRefusals, one.Topic));
        MetricFamily reported = sink.Begin(
            "kraftsharp_schema_reported_records_total", "counter",
            "Invalid records that a topic took, because its schema validation only reports or is not strict.", "topic");
        topics.ForEach(one => reported.Add(one.SchemaMismatches, one.Topic));
    }

    private static void Counter(
        MetricsSink sink, List<TopicTraffic> topics, string name, string help, Func<TopicTraffic, long> value)
    {
        MetricFamily family = sink.Begin(Prefix + name, "counter", help, "topic");
        foreach (TopicTraffic topic in topics)
        {
            family.Add(value(topic), topic.Topic);
        }
    }
}
