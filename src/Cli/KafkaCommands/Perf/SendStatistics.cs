using System.Diagnostics;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The throughput and latency of acknowledged records. Not thread-safe.</summary>
internal sealed class SendStatistics
{
    private readonly LatencyHistogram _latency = new(LatencyHistogram.Fine);
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private long _bytes;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_startedAt);

    public string Progress => $"{_latency.Count} records sent, {Rate:F1} records/sec ({Megabytes:F2} MB/sec), "
        + $"{_latency.MeanUs / 1000:F1} ms avg latency, {_latency.MaxUs / 1000.0:F1} ms max latency.";

    private double Rate => _latency.Count / Elapsed.TotalSeconds;

    private double Megabytes => _bytes / Elapsed.TotalSeconds / (1 << 20);

    public void Add(TimeSpan latency, int bytes)
    {
        _latency.Record(latency);
        _bytes += bytes;
    }

    public string Total(string subject) => $"{_latency.Count} {subject} sent, {Rate:F6} records/sec "
        + $"({Megabytes:F2} MB/sec), {_latency.MeanUs / 1000:F2} ms avg latency, "
        + $"{_latency.MaxUs / 1000.0:F2} ms max latency, "
        + new[] { 50, 95, 99, 99.9 }.Select(p => $"{_latency.PercentileUs(p / 100) / 1000} ms {p}th").Joined(", ")
        + ".";
}
