using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Quotas;
using KRaftSharp.Broker.Replication.Throttling;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Usage of client quotas and replication throttles.</summary>
internal sealed class QuotaMetrics(KafkaNode node, TimeProvider time) : IMetricsSource
{
    private const string Usage = "kafka_server_quota_usage";
    private const string ThrottleTime = "kafka_server_quota_throttle_time_ms";
    private const string Replication = "kafka_server_replication_throttled_rate";

    private static readonly Dictionary<string, (string Rate, string Throttle)> KafkaNames = new()
    {
        ["producer_byte_rate"] = ("kafka_server_produce_byte_rate", "kafka_server_produce_throttle_time"),
        ["consumer_byte_rate"] = ("kafka_server_fetch_byte_rate", "kafka_server_fetch_throttle_time"),
        ["request_percentage"] = ("kafka_server_request_request_time", "kafka_server_request_throttle_time"),
    };

    public void Write(MetricsSink sink)
    {
        if (node is not { Quotas: { } quotas, Replicas: { } replicas })
        {
            return;
        }

        long nowMs = time.MonotonicMs();
        var usages = quotas.All.Select(quota => (quota.Key, Usages: quota.Usages(nowMs))).ToList();
        sink.Metric(Usage, "gauge", "The usage of a quota per second.");
        foreach ((string key, var all) in usages)
        {
            foreach (QuotaUsage one in all)
            {
                sink.Sample(
                    Usage, one.Rate, "quota", key, "user", one.Bucket.User, "client_id", one.Bucket.ClientId);
            }
        }

        sink.Metric(ThrottleTime, "gauge", "The throttle time of the last request in milliseconds.");
        foreach ((string key, var all) in usages)
        {
            foreach (QuotaUsage one in all)
            {
                sink.Sample(
                    ThrottleTime, one.ThrottleMs, "quota", key, "user", one.Bucket.User, "client_id",
                    one.Bucket.ClientId);
            }
        }

        foreach ((string key, var all) in usages)
        {
            if (KafkaNames.TryGetValue(key, out (string Rate, string Throttle) names))
            {
                PerClient(sink, names.Rate, "The usage of the quota per second.", all, one => one.Rate);
                PerClient(sink, names.Throttle, "The last throttle time in milliseconds.", all, one => one.ThrottleMs);
            }
        }

        ReplicationThrottles throttles = replicas.Throttles;
        sink.Metric(Replication, "gauge", "Bytes per second of throttled replication.");
        sink.Sample(Replication, throttles.Leader.Rate(nowMs), "side", "leader");
        sink.Sample(Replication, throttles.Follower.Rate(nowMs), "side", "follower");
    }

    private static void PerClient(
        MetricsSink sink, string name, string help, IEnumerable<QuotaUsage> usages, Func<QuotaUsage, double> value)
    {
        sink.Metric(name, "gauge", help);
        foreach (QuotaUsage one in usages)
        {
            sink.Sample(name, value(one), "user", one.Bucket.User, "client_id", one.Bucket.ClientId);
        }
    }
}
