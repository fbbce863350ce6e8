using KRaftSharp.Broker.Node;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Runs <see cref="InvariantChecks"/> on each scrape and reports the violations.</summary>
internal sealed class InvariantMetrics(KafkaNode node) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        NodeInvariants now = InvariantChecks.Of(node);
        MetricFamily violations = sink.Begin("kraftsharp_invariant_violations", "gauge",
            "The number of items that violate an invariant, up to 10.", "invariant");
        foreach (InvariantData invariant in now.Invariants)
        {
            violations.Add(invariant.Violations.Count, invariant.Name);
        }
    }
}
