using KRaftSharp.Broker.Node;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Quorum.Placement;
using KRaftSharp.Server.Balancing;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The balancer's plans, moves and findings. Only the active controller reports them.</summary>
internal sealed class BalanceMetrics(KafkaNode node, NodeBalancer balancer) : IMetricsSource
{
    private static readonly string[] Causes = ["", "topics", "leaders", "load", "racks", "drain", "heal"];

    public void Write(MetricsSink sink)
    {
        if (!node.Quorum.Leader.IsLeader(node.Config.NodeId))
        {
            return;
        }

        RunRecord record = balancer.Board.Record;
        sink.Gauge("kraftsharp_balance_running_moves", "Moves that are copying.", record.Moves.Count);
        sink.Gauge("kraftsharp_balance_stalled_moves", "Moves whose lag does not fall.", record.StalledMoves.Count);
        sink.Gauge("kraftsharp_balance_remaining_moves", "Running and pending moves.", record.Head?.MovesLeft ?? 0);
        sink.Gauge("kraftsharp_balance_remaining_bytes", "Bytes of the remaining moves.",
            record.Head?.BytesLeft ?? 0);
        ByCause(sink, "kraftsharp_balance_plans_total", "Plans that were started.", balancer.PlansOf);
        ByCause(sink, "kraftsharp_balance_planned_bytes_total", "The bytes of all plans.", balancer.PlannedBytesOf);

        AutoBalancer? active = balancer.Active;
        MetricFamily resting = sink.Begin("kraftsharp_balance_resting", "gauge",
            "1 while this cause keeps the automatic mode from starting moves.", "cause");
        foreach (string cause in (string[])[Rest.Reassignment, Rest.Fenced, Rest.TooManyDead])
        {
            resting.Add(active?.Rest?.Cause == cause ? 1 : 0, cause);
        }

        var found = active?.Newest;
        MetricFamily deviation = sink.Begin("kraftsharp_balance_deviation_ratio", "gauge",
            "The distance of the farthest broker from the mean at the last check.", "measure");
        foreach (Measure measure in Measure.All)
        {
            deviation.Add(found is null ? null : Math.Abs(measure.Deviation(found.Loads)), measure.Name);
        }

        sink.Gauge("kraftsharp_balance_stray_bytes", "The stray logs of all brokers.", found?.StrayBytes);
    }

    private static void ByCause(MetricsSink sink, string name, string help, Func<BalanceCause, long> totalOf)
    {
        MetricFamily family = sink.Begin(name, "counter", help, "cause");
        for (BalanceCause cause = BalanceCause.Topics; cause <= BalanceCause.Heal; cause++)
        {
            family.Add(totalOf(cause), Causes[(int)cause]);
        }
    }
}
