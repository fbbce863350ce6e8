namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Repeats the metrics of a source under the names of other exporters.</summary>
/// <param name="sets">The value of kraftsharp.metrics.aliases.</param>
internal sealed class AliasedMetrics(IMetricsSource source, IReadOnlyList<string> sets) : IMetricsSource
{
    public ValueTask RefreshAsync() => source.RefreshAsync();

    public void Write(MetricsSink sink)
    {
        CopyingSink copying = new(sink, sets);
        source.Write(copying);
        copying.WriteCopies();
    }

    private static string? AliasOf(string name, bool isConfluent) => name.Split('_', 4) switch
    {
        _ when name == IdleMetrics.Network => "kafka_network_socketserver_networkprocessoravgidlepercent",
        [_, _, "raftmetrics", "current_state"] => "kafka_server_raft_metrics_current_state_info",
        [_, _, "raftmetrics", var rest] => "kafka_server_raft_metrics_" + rest,
        [_, _, "raftchannelmetrics", var rest] => "kafka_server_raft_channel_metrics_" + rest.Replace("_total", ""),
        [_, _, "brokertopicmetrics" or "controllerstats" or "replicamanager" or "requestmetrics", _]
            when name.EndsWith("_total", StringComparison.Ordinal) =>
            name[..^"_total".Length] + (isConfluent ? "persec" : "persec_total"),
        _ when !isConfluent => null,
        _ when name == IdleMetrics.Handlers =>
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate",
        [_, _, "socket", _] => name.Replace("socket_server_metrics", "socketservermetrics"),
        _ => null,
    };

    // Prometheus needs all samples of a metric in one block. So this sink passes a metric on, keeps its samples, and
    // writes them again under the aliases when the next metric begins.
    private sealed class CopyingSink(MetricsSink target, IReadOnlyList<string> sets) : MetricsSink
    {
        private readonly List<(double Value, string[] Labels)> _samples = [];
        private (string[] Aliases, string Type, string Help, string[] Labels) _current = ([], "", "", []);

        public override void Metric(string name, string type, string help, params string[] labels)
        {
            WriteCopies();
            target.Metric(name, type, help, labels);
            string[] aliases = [.. sets.Select(set => AliasOf(name, set == "confluent")).OfType<string>().Distinct()];
            _current = (aliases, type, help, labels);
        }

        public override void Sample(string name, double value, params ReadOnlySpan<string> labels)
        {
            target.Sample(name, value, labels);
            if (_current.Aliases.Length > 0)
            {
                _samples.Add((value, labels.ToArray()));
            }
        }

        public void WriteCopies()
        {
            foreach (string alias in _current.Aliases)
            {
                // Prometheus requires the suffix _total on a counter, so an alias without it is declared untyped.
                bool isUntyped = _current.Type == "counter" && !alias.EndsWith("_total", StringComparison.Ordinal);
                target.Metric(alias, isUntyped ? "untyped" : _current.Type, _current.Help, _current.Labels);
                _samples.ForEach(sample => target.Sample(alias, sample.Value, sample.Labels));
            }

            _samples.Clear();
        }
    }
}
