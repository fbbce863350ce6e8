using System.Diagnostics;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>The counters of one probed node. Times are CPU seconds.</summary>
/// <remarks>Readings travel as files beside the tool. A socket would start the runtime's socket threads before the node
/// has configured them.</remarks>
internal sealed record ProbeReading(
    double Total, double Collector, int Collections, long AllocatedBytes, (string Name, double Time)[] Resources)
{
    private const int PollMs = 50;

    /// <summary>The bytes allocated since the last collection.</summary>
    public long UncollectedBytes { get; init; }

    public (string Name, double Time) Busiest => Resources.MaxBy(resource => resource.Time);

    /// <summary>Answers <see cref="TakeAsync"/>, inside the node.</summary>
    public static void Serve()
    {
        string path = Path.Combine(AppContext.BaseDirectory, $"{Environment.ProcessId}");
        while (true)
        {
            Thread.Sleep(PollMs);
            if (File.Exists(path + ".wanted"))
            {
                if (File.Exists(path + ".collect"))
                {
                    ThreadAccount.CollectUncounted();
                    File.Delete(path + ".collect");
                }

                Write(path);
                File.Delete(path + ".wanted");
            }
        }
    }

    /// <param name="isFirst">Collects first, so that the run does not pay for the survivors of its setup.</param>
    public static async Task<ProbeReading> TakeAsync(string toolDirectory, int pid, bool isFirst)
    {
        string path = Path.Combine(toolDirectory, $"{pid}");
        if (isFirst)
        {
            await File.WriteAllTextAsync(path + ".collect", "");
        }

        await File.WriteAllTextAsync(path + ".wanted", "");
        for (Stopwatch waited = Stopwatch.StartNew(); File.Exists(path + ".wanted"); await Task.Delay(PollMs))
        {
            if (waited.Elapsed.TotalMinutes > 1)
            {
                throw new IOException($"the probe of process {pid} does not answer");
            }
        }

        using BinaryReader file = new(File.OpenRead(path));
        return new ProbeReading(
            file.ReadDouble(), file.ReadDouble(), file.ReadInt32(), file.ReadInt64(),
            [.. Enumerable.Range(0, file.ReadInt32()).Select(_ => (file.ReadString(), file.ReadDouble()))])
        {
            UncollectedBytes = file.ReadInt64(),
        };
    }

    /// <summary>Subtracts an earlier reading. A short run has few collections, so their time is scaled from the bytes
    /// that caused them to the bytes that the run has allocated.</summary>
    public ProbeReading Since(ProbeReading start)
    {
        long allocated = AllocatedBytes - start.AllocatedBytes;
        long collected = Math.Max(1, allocated + start.UncollectedBytes - UncollectedBytes);
        return new ProbeReading(
            Total - start.Total, (Collector - start.Collector) * allocated / collected,
            Collections - start.Collections, allocated,
            [.. Resources.Select((now, i) => (now.Name, now.Time - start.Resources.ElementAtOrDefault(i).Time))]);
    }

    /// <summary>Applies two bounds: the busiest resource has one core, and a collection stops all of them.</summary>
    public double UsableOf(int cores) =>
        Math.Min(Total / (Busiest.Time + Collector), cores / (1 + ((cores - 1) * Collector / Total)));

    /// <summary>Writes the counters, without the time and the allocations of this thread.</summary>
    private static void Write(string path)
    {
        using BinaryWriter file = new(File.Create(path));
        SerialResource[] resources = [.. SerialResource.All];
        long[] times = Array.ConvertAll(resources, resource => resource.Nanoseconds);
        file.Write(IdleCpu.SecondsOf(Environment.ProcessId) - (IdleCpu.ThreadNanoseconds() / 1e9));
        file.Write(ThreadAccount.CollectorNs / 1e9);
        file.Write(GC.CollectionCount(0));
        file.Write(GC.GetTotalAllocatedBytes() - GC.GetAllocatedBytesForCurrentThread());
        file.Write(resources.Length);
        for (int i = 0; i < resources.Length; i++)
        {
            file.Write(resources[i].Name);
            file.Write(times[i] / 1e9);
        }

        file.Write(GC.GetTotalAllocatedBytes() - ThreadAccount.AllocatedAtCollection);
    }
}
