using System.Collections.Concurrent;
using System.Diagnostics;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The durations of the operations since the last sample.</summary>
internal sealed class Latencies
{
    private ConcurrentQueue<double> _milliseconds = new();

    public void AddSince(long timestamp) =>
        Volatile.Read(ref _milliseconds).Enqueue(Stopwatch.GetElapsedTime(timestamp).TotalMilliseconds);

    /// <summary>Returns the milliseconds in ascending order, and starts a new sample.</summary>
    public double[] Take() => [.. Interlocked.Exchange(ref _milliseconds, new()).ToArray().Order()];
}
