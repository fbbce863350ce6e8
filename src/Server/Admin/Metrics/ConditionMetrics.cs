using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The lasting failures of this node, and the ends of its certificates.</summary>
internal sealed class ConditionMetrics(ConditionBoard conditions, StoreRenewal stores) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        MetricFamily failures = sink.Begin("kraftsharp_lasting_failures", "gauge",
            "The subjects, such as partitions, whose work keeps failing. A health code has a series only meanwhile.",
            "code");
        foreach (IGrouping<string, Condition> same in conditions.Read().GroupBy(one => one.Code))
        {
            failures.Add(Math.Max(same.Count(), same.Max(one => one.Count)), same.Key);
        }

        MetricFamily expiry = sink.Begin("kraftsharp_certificate_expiry_timestamp_seconds", "gauge",
            "The end of a listener's certificate, or of its CA if that ends first.", "listener");
        foreach ((string listener, DateTimeOffset end) in stores.Ends())
        {
            expiry.Add(end.ToUnixTimeSeconds(), listener);
        }
    }
}
