using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Mirror.Sync;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The state and the lag of the mirrored partitions that this node leads, by topic.</summary>
internal sealed class MirrorMetrics(KafkaNode node) : IMetricsSource
{
    private const string Prefix = "kraftsharp_mirror_";

    public void Write(MetricsSink sink)
    {
        MirroredTopicStatus[] topics =
            node.Image.Mirrors.Definitions.IsEmpty ? [] : [.. node.Mirrors().DescribeLocal()];
        MetricFamily states = sink.Begin(
            Prefix + "state", "gauge", "1 for the state of a mirrored topic.", "mirror", "topic", "state");
        foreach (MirroredTopicStatus one in topics)
        {
            states.Add(1, one.Mirror, one.Topic, MirrorStatuses.NameOf(one.State));
        }

        Gauge("lag", "Offsets that are not copied yet; NaN if unknown.", one => one.IsLagKnown ? one.Lag : double.NaN);
        Gauge("lag_age_seconds", "The time since the copy was last complete.", one => one.LagAgeMs / 1000.0);
        Gauge("lost", "Offsets of the whole topic that the source deleted before they were copied.", one => one.Lost);
        MetricFamily errors = sink.Begin(Prefix + "errors", "gauge",
            "Errors that keep topics, offsets or ACLs from being copied: the causes of mirror-incomplete.", "mirror");
        foreach (string mirror in node.Image.Mirrors.Definitions.Keys)
        {
            errors.Add(new MirrorFindings(node.Image, mirror).Errors().Count, mirror);
        }

        void Gauge(string name, string help, Func<MirroredTopicStatus, double> value)
        {
            MetricFamily family = sink.Begin(Prefix + name, "gauge", help, "mirror", "topic");
            foreach (MirroredTopicStatus one in topics)
            {
                family.Add(value(one), one.Mirror, one.Topic);
            }
        }
    }
}
