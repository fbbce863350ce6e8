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
        if (node.Image.Mirrors.Definitions.IsEmpty)
        {
            return;
        }

        MirroredTopicStatus[] topics = [.. node.Mirrors().DescribeLocal()];
        sink.Metric(Prefix + "state", "gauge", "1 for the state of a mirrored topic.");
        foreach (MirroredTopicStatus one in topics)
        {
            string state = MirrorStatuses.NameOf(one.State);
            sink.Sample(Prefix + "state", 1, "mirror", one.Mirror, "topic", one.Topic, "state", state);
        }

        Gauge("lag", "Offsets that are not copied yet; NaN if unknown.", one => one.IsLagKnown ? one.Lag : double.NaN);
        Gauge("lag_age_seconds", "The time since the copy was last complete.", one => one.LagAgeMs / 1000.0);
        Gauge("lost", "Offsets of the whole topic that the source deleted before they were copied.", one => one.Lost);
        sink.Metric(Prefix + "errors", "gauge", "Errors that keep topics, offsets or ACLs from being copied.");
        foreach (string mirror in node.Image.Mirrors.Definitions.Keys)
        {
            sink.Sample(Prefix + "errors", new MirrorFindings(node.Image, mirror).Errors().Count, "mirror", mirror);
        }

        void Gauge(string name, string help, Func<MirroredTopicStatus, double> value)
        {
            sink.Metric(Prefix + name, "gauge", help);
            foreach (MirroredTopicStatus one in topics)
            {
                sink.Sample(Prefix + name, value(one), "mirror", one.Mirror, "topic", one.Topic);
            }
        }
    }
}
