using System.Buffers;
using System.CommandLine;
using System.Text;
using KRaftSharp.Backup.Format;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Admin.Metrics;

namespace KRaftSharp.Cli.Backups;

/// <summary>Writes metrics about a backup's newest restore point to a file in Prometheus's text format, for the node
/// exporter.</summary>
internal static class MetricsFile
{
    private const string TimeMetric = "kraftsharp_backup_newest_point_timestamp_seconds";
    private const string LostMetric = "kraftsharp_backup_newest_point_lost_offsets";
    private const string TopicsMetric = "kraftsharp_backup_newest_point_topics";
    private const string MissingMetric = "kraftsharp_backup_newest_point_missing_topics";
    private const string IncompleteMetric = "kraftsharp_backup_newest_point_incomplete_topics";
    private const string UnsavedMetric = "kraftsharp_backup_newest_point_unsaved_parts";

    public static Option<FileInfo?> Option() => new("--metrics-file")
    {
        Description = "Write the time of the newest restore point to this file, in Prometheus's text format",
        HelpName = "file",
    };

    /// <summary>Creates a missing file with the time 0, so that a job that never succeeds raises the alert too.
    /// </summary>
    public static void Begin(FileInfo? file, string url)
    {
        try
        {
            Write(File.Exists(file?.FullName) ? null : file, NameOf(url), null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A metrics file that cannot be written must not prevent the backup. The write after the backup reports the
            // error.
        }
    }

    /// <summary>Tells if the file has the time of a point of this backup.</summary>
    public static bool HasPoint(FileInfo? file, string backup)
    {
        ArrayBufferWriter<byte> bytes = new();
        new PrometheusText(bytes).Sample(TimeMetric, 0, "backup", backup);
        string never = Encoding.UTF8.GetString(bytes.WrittenSpan).TrimEnd();
        return File.Exists(file?.FullName) && File.ReadLines(file.FullName)
            .Any(line => line != never && line.StartsWith(never[..^1], StringComparison.Ordinal));
    }

    /// <param name="newest">Null for a backup without a point, which gets the time 0.</param>
    public static void Write(FileInfo? file, string backup, PointSummary? newest)
    {
        if (file is null)
        {
            return;
        }

        ArrayBufferWriter<byte> bytes = new();
        PrometheusText text = new(bytes);
        text.Metric(TimeMetric, "gauge", "The time of the backup's newest restore point.");
        text.Sample(TimeMetric, (newest?.Time ?? 0) / 1000.0, "backup", backup);
        text.Metric(
            LostMetric, "gauge",
            "The offsets that the cluster had deleted before that restore point could save them, or has lost since the "
            + "previous one.");
        text.Sample(LostMetric, newest?.Lost ?? 0, "backup", backup);
        text.Metric(TopicsMetric, "gauge", "The topics of that restore point.");
        text.Sample(TopicsMetric, newest?.Topics ?? 0, "backup", backup);
        text.Metric(MissingMetric, "gauge", "The topics that it lacks, although they were asked for or saved before.");
        text.Sample(MissingMetric, newest?.MissingTopics ?? 0, "backup", backup);
        text.Metric(
            IncompleteMetric, "gauge",
            "Its topics that lack saved records, are behind their original, or may have wrong keys.");
        text.Sample(IncompleteMetric, newest?.IncompleteTopics ?? 0, "backup", backup);
        text.Metric(UnsavedMetric, "gauge", "The other parts that it lacks, such as the offsets of a group.");
        text.Sample(UnsavedMetric, newest?.UnsavedParts ?? 0, "backup", backup);

        // The exporter must never read half of the file.
        string temporary = $"{file.FullName}.{Environment.ProcessId}.new";
        File.WriteAllBytes(temporary, bytes.WrittenSpan);
        BusyFiles.Replace(temporary, file.FullName);
    }

    // An invalid URL is not written to the file, because it can hold a secret.
    private static string NameOf(string url)
    {
        try
        {
            return StoreAddress.Parse(url).ToString();
        }
        catch (FormatException)
        {
            return "with an invalid URL";
        }
    }
}
