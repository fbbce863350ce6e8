using System.Buffers;
using System.CommandLine;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Admin.Metrics;
using KRaftSharp.Server.Backup.Format;

namespace KRaftSharp.Cli.Backups;

/// <summary>The newest point of a backup as a file in Prometheus's text format, for the node exporter.</summary>
internal static class MetricsFile
{
    private const string TimeMetric = "kraftsharp_backup_newest_point_timestamp_seconds";
    private const string LostMetric = "kraftsharp_backup_newest_point_lost_offsets";

    public static Option<FileInfo?> Option() => new("--metrics-file")
    {
        Description = "Write the time of the newest point to this file, in Prometheus's text format",
        HelpName = "file",
    };

    /// <param name="newest">Null for a backup without a point, which gets the time 0.</param>
    public static void Write(FileInfo? file, string backup, PointSummary? newest)
    {
        if (file is null)
        {
            return;
        }

        ArrayBufferWriter<byte> bytes = new();
        PrometheusText text = new(bytes);
        text.Metric(TimeMetric, "gauge", "The time of the backup's newest point.");
        text.Sample(TimeMetric, (newest?.Time ?? 0) / 1000.0, "backup", backup);
        text.Metric(LostMetric, "gauge", "The offsets that the cluster had deleted before that point could save them.");
        text.Sample(LostMetric, newest?.Lost ?? 0, "backup", backup);

        // The exporter must never read half of the file.
        string temporary = $"{file.FullName}.{Environment.ProcessId}.new";
        File.WriteAllBytes(temporary, bytes.WrittenSpan);
        HeldFiles.Replace(temporary, file.FullName);
    }
}
