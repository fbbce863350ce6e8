using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Benchmarks.Load;

/// <summary>Runs the threads of a load and collects its figures.</summary>
internal sealed class LoadMeter(LoadOptions options)
{
    private static readonly (string Name, double Part)[] Percentiles =
        [("p50", 0.5), ("p90", 0.9), ("p99", 0.99), ("p999", 0.999), ("p9999", 0.9999), ("max", 1)];

    private readonly Dictionary<string, LatencyHistogram> _latencies = [];
    private readonly Stopwatch _time = new();
    private long _bytes;
    private long _records;

    /// <summary>The time since the start of the run.</summary>
    public TimeSpan Now => _time.Elapsed;

    public static (double CpuSeconds, long Memory) UsageOf(int[] pids) => pids.Aggregate((0.0, 0L), (sum, pid) =>
    {
        using Process server = Process.GetProcessById(pid);
        return (sum.Item1 + server.TotalProcessorTime.TotalSeconds, sum.Item2 + server.WorkingSet64);
    });

    public void SleepUntil(TimeSpan due)
    {
        while ((due - Now).TotalMicroseconds is >= 1 and var wait)
        {
            if (OperatingSystem.IsWindows())
            {
                Thread.Sleep(TimeSpan.FromMicroseconds(wait)); // less than a millisecond only yields
            }
            else
            {
                _ = SleepMicroseconds((uint)Math.Min(wait, 500_000));
            }
        }
    }

    public void Count(long bytes, long records)
    {
        Interlocked.Add(ref _bytes, bytes);
        Interlocked.Add(ref _records, records);
    }

    public void Record(string series, TimeSpan latency)
    {
        lock (_latencies)
        {
            (_latencies.GetValueOrDefault(series) ?? (_latencies[series] = new(LatencyHistogram.Fine))).Record(latency);
        }
    }

    /// <summary>Runs each worker on its own thread; the first error ends the run.</summary>
    /// <param name="warmup">The time at the start that rates and CPU time leave out.</param>
    public async Task<JsonObject> RunAsync(Action[] workers, TimeSpan warmup = default)
    {
        double cpuBefore = ReadServers().CpuSeconds;
        _time.Start();
        Task[] threads = Array.ConvertAll(workers, worker => Task.Factory.StartNew(
            worker, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        if (warmup > TimeSpan.Zero)
        {
            await Task.Delay(warmup);
            cpuBefore = ReadServers().CpuSeconds;
        }

        await foreach (Task thread in Task.WhenEach(threads))
        {
            await thread;
        }

        double seconds = (Now - warmup).TotalSeconds;
        (double cpu, long memory) = ReadServers();
        JsonObject result = new() { ["topic"] = options.Topic, ["seconds"] = Math.Round(seconds, 3) };
        if (_records > 0)
        {
            result["records"] = _records;
            result["records_s"] = Math.Round(_records / seconds);
            result["mb_s"] = Math.Round(_bytes / 1e6 / seconds, 3);
            if (options.Pids.Length > 0)
            {
                result["cpu_s_per_gb"] = Math.Round((cpu - cpuBefore) * 1e9 / _bytes, 3);
                result["cpu_us_per_record"] = Math.Round((cpu - cpuBefore) * 1e6 / _records, 3);
                result["rss_mb"] = memory >> 20;
            }
        }

        foreach ((string series, LatencyHistogram latencies) in _latencies)
        {
            result[$"{series}_count"] = latencies.Count;
            foreach ((string name, double part) in Percentiles)
            {
                result[$"{series}_{name}_ms"] = latencies.PercentileUs(part) / 1e3;
            }
        }

        return result;
    }

    // Thread.Sleep counts whole milliseconds, which is more than the latency of a fast broker.
    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int SleepMicroseconds(uint microseconds);

    private (double CpuSeconds, long Memory) ReadServers() => UsageOf(options.Pids);
}
