using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Activity;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The rebalances on this node, and the errors that its clients have got.</summary>
internal sealed class ActivityMetrics(KafkaNode node, TimeProvider time) : IMetricsSource
{
    private static readonly (string Type, string Name)[] Rebalances =
    [
        ("classic", "kafka_server_group_coordinator_metrics_group_completed_rebalance_count_total"),
        ("consumer", "kafka_server_group_coordinator_metrics_consumer_group_rebalance_count_total"),
        ("share", "kafka_server_group_coordinator_metrics_share_group_rebalance_count_total"),
        ("streams", "kafka_server_group_coordinator_metrics_streams_group_rebalance_count_total"),
    ];

    public void Write(MetricsSink sink)
    {
        foreach ((string type, string name) in Rebalances)
        {
            sink.Counter(name, $"The rebalances of {type} groups.", node.Rebalances.Of(type));
        }

        MetricFamily recent = sink.Begin("kraftsharp_consumergroup_recent_rebalances", "gauge",
            $"The rebalances of a group in the last {RebalanceVerdicts.WindowMinutes} minutes.", "consumergroup");
        long startMs = RebalanceVerdicts.WindowStartMs(time.WallClockMs());
        foreach (IGrouping<string, NodeEvent> group in node.Watching.Events.Read(EventKinds.Rebalance).Events
            .Where(one => one.TimeMs >= startMs).GroupBy(static one => one.Group!))
        {
            recent.Add(RebalanceVerdicts.Count(group), group.Key);
        }

        MetricFamily errors = sink.Begin("kafka_network_requestmetrics_errors_total", "counter",
            "The errors in responses to clients. Successes have no series.", "request", "error");
        foreach (((ApiKey api, ErrorCode error), long count) in node.Watching.Errors)
        {
            errors.Add(count, api.ToString(), ErrorCodes.KafkaName(error));
        }
    }
}
