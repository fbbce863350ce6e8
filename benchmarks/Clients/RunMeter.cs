using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>Measures the duration of one run, and the CPU time of this process in it.</summary>
internal sealed class RunMeter
{
    private readonly TimeSpan _cpu = Environment.CpuUsage.TotalTime;
    private readonly long _startedAt = Stopwatch.GetTimestamp();

    /// <summary>Prints records per second, CPU microseconds per record, and p50 and p99 in microseconds.</summary>
    public void Print(long records, LatencyHistogram latencies)
    {
        double rate = records / Stopwatch.GetElapsedTime(_startedAt).TotalSeconds;
        double cpuUs = (Environment.CpuUsage.TotalTime - _cpu).TotalMicroseconds / Math.Max(records, 1);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{rate:F0} {cpuUs:F3} {latencies.PercentileUs(0.5)} {latencies.PercentileUs(0.99)}"));
    }
}
