using KRaftSharp.Broker.Node;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Records the last 24 hours of this node, its mirrors and its busiest topics and groups, in memory.
/// Thread-safe.</summary>
internal sealed class NodeHistory(AdminServices services) : IDisposable
{
    public const string LagAge = "lag_age_ms";

    private const int Tracked = 100;
    private const int MaxForecastDays = 3650;

    // With very many topics and groups, their figures are reused so that sampling takes about 1 % of a core.
    private const int CostFactor = 100;

    private static readonly ConditionKind Unsampled = new(
        "history-failing", "A node records no history, so the console's charts have a gap",
        "Read the node's server log.")
    {
        ExplainedBy = [HealthCodes.NoController, HealthCodes.UnreachableNodes, HealthCodes.Leaderless],
    };

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly NodeSampler _sampler = new(services.Node, services.Listeners, services.Time);
    private readonly BusiestSeries _topics = new(Tracked, "records_in", "bytes_in", "bytes_out", "size_bytes");
    private readonly BusiestSeries _groups = new(Tracked, "lag", "rate", "uncounted_records", "full_lag");
    private readonly BusiestSeries _mirrors = new(Tracked, "lag", LagAge, "unknown_lags");
    private readonly Dictionary<string, TimeSeries> _disks = [];

    private readonly TimeSeries _node = new(
        "bytes_in", "bytes_out", "records_in", "requests", "produce_p50_ms", "produce_p99_ms", "fetch_p50_ms",
        "fetch_p99_ms", "cpu", "memory_bytes", "connections", "log_bytes", "lag", "full_lag");

    public ClusterUsage Usage { get; } = new(services);

    private long NowMs => services.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public void Start() => RunAsync(_stopped.Token).OwnedBy(services.Node.Environment.OnFatalError);

    public HistoryData OfTopic(string name, long endMs, int minutes)
    {
        lock (_lock)
        {
            return _topics.Read(name, endMs, minutes);
        }
    }

    public HistoryData OfGroup(string id, long endMs, int minutes)
    {
        lock (_lock)
        {
            return _groups.Read(id, endMs, minutes);
        }
    }

    public HistoryData OfMirror(string name, long endMs, int minutes)
    {
        lock (_lock)
        {
            return _mirrors.Read(name, endMs, minutes);
        }
    }

    public NodeHistoryData OfNode(long endMs, int minutes)
    {
        DiskState[] disks = [.. services.Node.Disks.Where(disk => disk.IsOnline)];
        lock (_lock)
        {
            return new NodeHistoryData(services.Node.Config.NodeId, _node.Read(endMs, minutes),
            [
                .. from disk in disks
                   let growth = SeriesOf(disk).GrowthPerDay(NowMs)
                   let days = growth > 0 ? disk.FreeBytes / growth : null
                   select new DiskHistoryData(
                       disk.Path, disk.TotalBytes, disk.FreeBytes, growth,
                       days < MaxForecastDays ? NowMs + (long?)(days * TimeSpan.MillisecondsPerDay) : null,
                       SeriesOf(disk).Read(endMs, minutes)),
            ]);
        }
    }

    public void Dispose() => _stopped.Cancel();

    private async Task RunAsync(CancellationToken stopped)
    {
        while (!stopped.IsCancellationRequested)
        {
            try
            {
                // All nodes sample just after the start of a step, so that their series can be added.
                long waitMs = TimeSeries.StepMs - (NowMs % TimeSeries.StepMs) + 50;
                await Task.Delay(TimeSpan.FromMilliseconds(waitMs), services.Time, stopped);
                // Keep the live sampler current. Otherwise the first rates that a visitor of the console sees would be
                // averages over the whole time since the last visit.
                _ = services.Sample();
                Record(_sampler.Take(), await Usage.OfAsync(services.Node.Config.NodeId, CostFactor));
                services.Node.Conditions.Clear(Unsampled, "the history");
            }
            catch (Exception error) when (!stopped.IsCancellationRequested)
            {
                services.Node.Conditions.Raise(
                    Unsampled, "the history", new($"A sample has failed: {error.Message}") { Error = error });
            }
        }
    }

    private void Record(NodeSample node, NodeUsage usage)
    {
        GroupRow[]? groups = usage.Groups?.Select(GroupRow.Of).ToArray();
        LatencyData? produce = node.Produce.Count > 0 ? node.Produce : null;
        LatencyData? fetch = node.Fetch.Count > 0 ? node.Fetch : null;
        var mirrors = services.Node.Mirrors().DescribeLocal().GroupBy(topic => topic.Mirror).ToArray();
        lock (_lock)
        {
            // The rates can be negative, because the node's totals drop when a topic is deleted.
            _node.Add(
                node.TimeMs, Math.Max(0, node.BytesIn), Math.Max(0, node.BytesOut), Math.Max(0, node.MessagesIn),
                node.Requests, produce?.P50, produce?.P99, fetch?.P50, fetch?.P99, node.Cpu, node.MemoryBytes,
                node.Connections, usage.Topics?.Sum(topic => topic.DiskBytes), groups?.Sum(one => one.Lag),
                groups?.Sum(one => one.FullLag));
            _topics.Add(
                node.TimeMs, usage.Topics ?? [], topic => topic.Name, topic => 1 + topic.BytesIn + topic.BytesOut,
                topic => [topic.RecordsIn, topic.BytesIn, topic.BytesOut, topic.SizeBytes]);
            _groups.Add(
                node.TimeMs, groups ?? [], one => one.Id, one => 0.01 + (one.Rate + one.ProduceRate ?? 0),
                one => [one.Lag, one.Rate, one.UncountedRecords, one.FullLag]);
            _mirrors.Add(node.TimeMs, mirrors, topics => topics.Key, _ => 1, topics =>
                [topics.Sum(one => one.Lag), topics.Max(one => one.LagAgeMs), topics.Count(one => !one.IsLagKnown)]);
            foreach (DiskState disk in node.Disks.Where(disk => disk.IsOnline))
            {
                SeriesOf(disk).Add(node.TimeMs, disk.TotalBytes - disk.FreeBytes);
            }
        }
    }

    private TimeSeries SeriesOf(DiskState disk) =>
        _disks.GetValueOrDefault(disk.Path) ?? (_disks[disk.Path] = new TimeSeries("used_bytes"));
}
