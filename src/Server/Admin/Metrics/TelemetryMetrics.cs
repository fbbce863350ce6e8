using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Metrics pushed by clients (KIP-714), and counters for the pushes.</summary>
internal sealed class TelemetryMetrics(KafkaNode node, TimeProvider time) : IMetricsSource
{
    private const string Prefix = "kafka_server_clientmetrics_";
    private const string Pushed = "kafka_client_metric";

    public void Write(MetricsSink sink)
    {
        if (node.Telemetry is not { } part)
        {
            return;
        }

        sink.Gauge(
            Prefix + "instances", "Active telemetry clients.", part.Telemetry.InstanceCount);
        sink.Counter(Prefix + "push_total", "Accepted pushes.", part.Telemetry.PushCount);
        sink.Counter(Prefix + "throttle_total", "Requests rejected as too early.", part.Telemetry.ThrottleCount);
        sink.Counter(Prefix + "unknown_subscription_request_total", "Pushes for a subscription that has changed.",
            part.Telemetry.UnknownSubscriptionCount);
        sink.Counter(Prefix + "plugin_error_total",
            "Pushes with a malformed payload.", part.Telemetry.ReceiverErrorCount);
        sink.Counter(Prefix + "dropped_total", "Data points dropped at the series limit.", part.Metrics.DroppedCount);
        sink.Metric(Pushed, "gauge", "The latest value of each metric pushed by a client, with its own labels too.",
            "metric", "client_id", "client_instance_id", "client_software_name");
        part.Metrics.Visit(time.MonotonicMs(), (client, name, labels, value) => sink.Sample(Pushed, value,
            [
                "metric", name, "client_id", client.ClientId, "client_instance_id", client.InstanceId.ToString(),
                "client_software_name", client.SoftwareName, .. labels,
            ]));
    }
}
