using KRaftSharp.Broker.Node;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Metrics of the scans for damage, and of repairs.</summary>
internal sealed class ScanMetrics(KafkaNode node) : IMetricsSource
{
    public void Write(MetricsSink sink)
    {
        if (node.Scan is not { } scan)
        {
            return;
        }

        sink.Gauge("kraftsharp_log_scan_completed_timestamp_seconds",
            "The end of the last scan of all logs; 0 before the first.", (scan.CompletedMs ?? 0) / 1000.0);
        sink.Counter("kraftsharp_log_scan_bytes_total", "The bytes of records that scans checked.", scan.ScannedBytes);
        sink.Counter("kraftsharp_log_scan_damaged_logs_total", "Logs in which scans met corruption.",
            scan.DamagedLogs);
        sink.Counter("kraftsharp_log_scan_rebuilt_indexes_total", "Index files that scans rebuilt.",
            scan.RebuiltIndexes);
        sink.Counter("kraftsharp_log_repairs_total", "Corrupt logs that were copied again.", scan.RepairedLogs);
    }
}
