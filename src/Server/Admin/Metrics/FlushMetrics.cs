using KRaftSharp.Broker.Node;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Log flush latency.</summary>
internal sealed class FlushMetrics(KafkaNode node) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        if (node.Flushes is { } flushes)
        {
            sink.Summary(
                "kafka_log_logflushstats_logflushrateandtimems", "Log flush time in milliseconds.",
                [([], flushes)]);
        }
    }
}
