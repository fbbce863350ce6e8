using System.CommandLine;
using System.Globalization;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Backup.Format;

namespace KRaftSharp.Cli.Backups;

/// <summary>The newest point of a backup as a file in Prometheus's text format, for the node exporter.</summary>
internal static class MetricsFile
{
    public const string TimeMetric = "kraftsharp_backup_newest_point_timestamp_seconds";
    public const string LostMetric = "kraftsharp_backup_newest_point_lost_offsets";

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

        string label = backup.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n");
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            # HELP {{TimeMetric}} The time of the backup's newest point.
            # TYPE {{TimeMetric}} gauge
            {{TimeMetric}}{backup="{{label}}"} {{(newest?.Time ?? 0) / 1000.0:0.000}}
            # HELP {{LostMetric}} The offsets that the cluster had deleted before that point could save them.
            # TYPE {{LostMetric}} gauge
            {{LostMetric}}{backup="{{label}}"} {{newest?.Lost ?? 0}}

            """);

        // The exporter must never read half of the file.
        string temporary = $"{file.FullName}.{Environment.ProcessId}.new";
        File.WriteAllText(temporary, text.ReplaceLineEndings("\n"));
        HeldFiles.Replace(temporary, file.FullName);
    }
}
