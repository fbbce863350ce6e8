using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Log.Conditions;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The lasting failures of this node, and the ends of its certificates.</summary>
internal sealed class ConditionMetrics(ConditionBoard conditions, StoreRenewal stores) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        const string Failures = "kraftsharp_lasting_failures";
        sink.Metric(Failures, "gauge", "The subjects, such as partitions, whose work keeps failing, by health code.");
        foreach (IGrouping<string, Condition> same in conditions.Read().GroupBy(one => one.Code))
        {
            sink.Sample(Failures, Math.Max(same.Count(), same.Max(one => one.Count)), "code", same.Key);
        }

        const string Expiry = "kraftsharp_certificate_expiry_timestamp_seconds";
        sink.Metric(Expiry, "gauge", "The end of a listener's certificate, or of an issuer that ends before it.");
        foreach ((string listener, DateTimeOffset end) in stores.Ends())
        {
            sink.Sample(Expiry, end.ToUnixTimeSeconds(), "listener", listener);
        }
    }
}
