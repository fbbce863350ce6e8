using System.Globalization;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Log;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Status;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>The metrics of tiered storage (KIP-930, KIP-956, KIP-963), and the state of the store. A node without
/// tiered storage has none of them.</summary>
internal sealed class TieringMetrics(KafkaNode node, StoreMonitor? monitor) : IMetricsSource
{
    private const string OfTopics = "kafka_server_brokertopicmetrics_";
    private const string OfManager = "kafka_log_remote_remotelogmanager_";
    private const string OfReaders = "kafka_log_remote_remotestoragethreadpool_";
    private const string OfQuotas = "kafka_server_remotelogmanager_";
    private const string OfStore = "kraftsharp_remote_store_";
    private const long YearMs = 365 * TimeSpan.MillisecondsPerDay;

    public void Write(MetricsSink sink)
    {
        if (monitor is null || node.TierStats() is not { } stats)
        {
            return;
        }

        PartitionTier[] led = [.. stats.Partitions()];
        WriteCounters(sink, stats);
        WriteSizes(sink, led);
        WriteRetention(sink, led);
        WriteWork(sink, stats);
        WriteStore(sink, monitor.State());
    }

    private static void WriteCounters(MetricsSink sink, TierStats stats)
    {
        string[] topics = [.. stats.Topics];
        Array.Sort(topics, StringComparer.Ordinal);
        Counter("remotecopybytes_total", TierCounter.CopyBytes, "Bytes copied to the store.");
        Counter("remotecopyrequests_total", TierCounter.CopyRequests, "Copies of segments.");
        Counter("remotecopyerrors_total", TierCounter.CopyErrors, "Failed copies.");
        Counter("remotefetchbytes_total", TierCounter.FetchBytes, "Remote bytes sent to consumers.");
        Counter("remotefetchrequests_total", TierCounter.FetchRequests, "Remote reads.");
        Counter("remotefetcherrors_total", TierCounter.FetchErrors, "Failed remote reads.");
        Counter("remotedeleterequests_total", TierCounter.DeleteRequests, "Deletions of remote segments.");
        Counter("remotedeleteerrors_total", TierCounter.DeleteErrors, "Failed deletions.");
        Counter("buildremotelogauxstaterequests_total", TierCounter.BuildStateRequests, "Starts from the tier.");
        Counter("buildremotelogauxstateerrors_total", TierCounter.BuildStateErrors, "Failed starts from the tier.");

        void Counter(string name, TierCounter counter, string help)
        {
            MetricFamily family = sink.Begin(OfTopics + name, "counter", help, "topic");
            family.Add(stats.TotalOf(counter));
            foreach (string topic in topics)
            {
                family.Add(stats.Of(topic, counter), topic);
            }
        }
    }

    private static void WriteSizes(MetricsSink sink, PartitionTier[] led)
    {
        ILookup<string, PartitionTier> topics = led.ToLookup(one => one.Partition.Topic);
        Gauge("remotecopylagbytes", one => one.CopyLagBytes, "Bytes of closed segments that are not copied yet.");
        Gauge("remotecopylagsegments", one => one.CopyLagSegments, "Closed segments that are not copied yet.");
        Gauge("remotedeletelagbytes", one => one.DeleteLagBytes, "Bytes of remote segments that wait for deletion.");
        Gauge("remotedeletelagsegments", one => one.DeleteLagSegments, "Remote segments that wait for deletion.");
        Gauge("remotelogsizebytes", one => one.RemoteBytes, "Bytes in the store.");
        Gauge("remotelogmetadatacount", one => one.RemoteSegments, "Remote segments in the metadata.");
        Gauge("remotelogsizecomputationtime", one => one.SizeComputationMs, "Milliseconds to compute the size.");

        void Gauge(string name, Func<PartitionTier, long> value, string help)
        {
            MetricFamily family = sink.Begin(OfTopics + name, "gauge", help, "topic");
            family.Add(led.Sum(value));
            foreach (IGrouping<string, PartitionTier> topic in topics)
            {
                family.Add(topic.Sum(value), topic.Key);
            }
        }
    }

    private static void WriteWork(MetricsSink sink, TierStats stats)
    {
        sink.Gauge(OfManager + "remotelogmanagertasksavgidlepercent", "The free share of the copy and expiry tasks.",
            1 - stats.TaskLoad());
        sink.Summary(OfManager + "remotelogreaderfetchrateandtimems", "The time of remote reads.", [([], stats.Reads)]);
        sink.Gauge(OfReaders + "remotelogreadertaskqueuesize", "Remote reads that wait.", stats.QueuedReads());
        sink.Gauge(OfReaders + "remotelogreaderavgidlepercent", "The free share of the capacity for remote reads.",
            1 - stats.ReaderLoad());
        sink.Counter("kafka_server_delayedremotefetchmetrics_expires_total",
            "Fetches that ended before their remote read.", stats.ExpiredFetches);
        sink.Counter("kafka_server_delayedremotelistoffsetsmetrics_expires_total",
            "Remote lookups of offsets that timed out.", stats.ExpiredLookups);
        Throttle("remote_copy_throttle_time", stats.CopyThrottles);
        Throttle("remote_fetch_throttle_time", stats.FetchThrottles);

        void Throttle(string name, LatencyHistogram waits)
        {
            sink.Gauge($"{OfQuotas}{name}_avg", "The mean wait for the quota, in milliseconds.", waits.MeanUs / 1000);
            sink.Gauge($"{OfQuotas}{name}_max", "The longest wait since the start.", waits.MaxUs / 1000.0);
        }
    }

    private static void WriteStore(MetricsSink sink, StoreState store)
    {
        MetricFamily faults = sink.Begin(OfStore + "fault", "gauge", "1 for the present fault of the store.", "fault");
        for (StoreFault fault = StoreFault.Slow; fault <= StoreFault.Denied; fault++)
        {
            faults.Add(fault == store.Fault ? 1 : 0, $"{fault}".ToLowerInvariant());
        }

        sink.Gauge(OfStore + "disk_full_seconds", "The time until a disk is full if nothing is copied, up to a year.",
            Math.Min(store.DiskFullInMs ?? YearMs, YearMs) / 1000);
        sink.Gauge(OfStore + "unreadable_object", "1 if a read has met a missing or corrupt object in ten minutes.",
            store.BadObject is null ? 0 : 1);
    }

    private void WriteRetention(MetricsSink sink, PartitionTier[] led)
    {
        Gauge("retentionsizeinpercent", (tier, log) => Percent(tier.TotalBytes, log.Options.RetentionBytes));
        Gauge("localretentionsizeinpercent",
            (_, log) => Percent(log.SizeBytes, log.Options.Tiering?.LocalRetentionBytes ?? -1));

        static double Percent(long size, long limit) => limit > 0 ? Math.Floor(100.0 * size / limit) : 0;

        void Gauge(string name, Func<PartitionTier, PartitionLog, double> value)
        {
            MetricFamily family = sink.Begin(OfManager + name, "gauge",
                "The size in percent of its limit; 0 without a limit.", "topic", "partition");
            Predicate<string> hasSeries = PartitionSeries.Of(node);
            foreach (PartitionTier tier in led)
            {
                if (hasSeries(tier.Partition.Topic) && node.Replicas!.Get(tier.Partition) is { } partition)
                {
                    family.Add(
                        value(tier, partition.Log), tier.Partition.Topic,
                        tier.Partition.Partition.ToString(CultureInfo.InvariantCulture));
                }
            }
        }
    }
}
