using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;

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
