using System.Globalization;
using KRaftSharp.Chaos.Cluster;
using KRaftSharp.Chaos.Endurance.Clients;
using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Chaos.Endurance;

/// <summary>Samples the measures that must not drift, and writes them to samples.tsv.</summary>
internal sealed class Gauges
{
    private const double Megabyte = 1 << 20;
    private const string HeapMetric = "dotnet_gc_last_collection_heap_size_bytes";
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private readonly ChaosCluster _cluster;
    private readonly ChaosNode _survivor;
    private readonly ClientServices _services;
    private readonly (Measure Measure, Func<Reading, double> Read, List<double> Judged)[] _gauges;

    public Gauges(ChaosCluster cluster, ChaosNode survivor, ClientServices services, Workload workload)
    {
        _cluster = cluster;
        _survivor = survivor;
        _services = services;
        string node = $"node {survivor.Id}";
        _gauges =
        [
            (new($"memory of {node}, MB", Slack: 32, Share: 0.2), _ => Status("RssAnon") / 1024, []),
            (new($"heap of {node}, MB", Slack: 24, Share: 0.5), now => now.HeapBytes / Megabyte, []),
            (new($"descriptors of {node}", Slack: 32, Share: 0.1), _ => Descriptors(), []),
            (new($"threads of {node}", Slack: 8, Share: 0.25), _ => Status("Threads"), []),
            .. cluster.Nodes.Select(one => (
                new Measure($"disk of node {one.Id}, MB", Slack: 8, Share: 0.15),
                new Func<Reading, double>(_ => DiskBytes(one) / Megabyte), new List<double>())),
            (new("write, median, ms", Slack: 5, Share: 1), now => Percentile(now.Writes, 0.5), []),
            (new("write, p99, ms", Slack: 25, Share: 1), now => Percentile(now.Writes, 0.99), []),
            (new("commit, median, ms", Slack: 10, Share: 1), now => Percentile(now.Commits, 0.5), []),
            .. from ledger in workload.Ledgers
               from cursor in ledger.Cursors
               select (
                   new Measure($"lag of {cursor.Reader}, s", Slack: 5, Share: 1),
                   new Func<Reading, double>(_ => ledger.LagSeconds(cursor)), new List<double>()),
        ];
        File.WriteAllLines(FileName, [string.Join('\t', ["seconds", .. _gauges.Select(one => one.Measure.Name)])]);
    }

    /// <summary>The drift of each measure, or null where there are too few samples.</summary>
    public IEnumerable<(Measure Measure, Drift? Drift)> Drifts =>
        _gauges.Select(one => (one.Measure, Drift.Of(one.Measure, one.Judged)));

    private string FileName => Path.Combine(_services.Report, "samples.tsv");

    /// <summary>Observes the cluster for one period, and takes a sample.</summary>
    public async Task SampleAsync(TimeSpan now, bool isJudged, CancellationToken cancellation)
    {
        _services.Writes.Take();
        _services.Commits.Take();
        await Task.Delay(Period, cancellation);
        Reading reading = new(
            _services.Writes.Take(), _services.Commits.Take(),
            await _cluster.MetricAsync(_survivor, HeapMetric, cancellation));
        List<double> row = [now.TotalSeconds];
        foreach ((_, Func<Reading, double> read, List<double> judged) in _gauges)
        {
            row.Add(read(reading));
            if (isJudged)
            {
                judged.Add(row[^1]);
            }
        }

        File.AppendAllLines(FileName, [string.Join('\t', row.Select(value => $"{value:F1}"))]);
    }

    /// <summary>If nothing has completed, the operations take at least the whole period.</summary>
    private static double Percentile(double[] sorted, double share) =>
        sorted.Length == 0 ? Period.TotalMilliseconds : sorted[(int)(share * (sorted.Length - 1))];

    /// <summary>Returns the used bytes of the file system, which include deleted files that are still open. By default,
    /// the newest segment of an internal log grows for days before anything can be deleted, so it counts only beyond
    /// the size at which it must roll.</summary>
    private static double DiskBytes(ChaosNode node)
    {
        long growing = 0;
        foreach (DirectoryInfo log in new DirectoryInfo(node.LogDirectory).GetDirectories("__*"))
        {
            long rollBytes = log.Name == "__cluster_metadata-0" ? 1 << 30 : 100 << 20;
            FileInfo? newest = log.GetFiles("*.log").MaxBy(file => file.Name, StringComparer.Ordinal);
            growing += Math.Min(newest?.Length ?? 0, rollBytes);
        }

        DriveInfo disk = new(node.LogDirectory);
        return disk.TotalSize - disk.TotalFreeSpace - growing;
    }

    private int Descriptors() => Directory.GetFileSystemEntries($"/proc/{_survivor.ProcessId}/fd").Length;

    private double Status(string field) => double.Parse(
        File.ReadLines($"/proc/{_survivor.ProcessId}/status")
            .First(line => line.StartsWith($"{field}:", StringComparison.Ordinal))
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture);

    private sealed record Reading(double[] Writes, double[] Commits, double HeapBytes);
}
