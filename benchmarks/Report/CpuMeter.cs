using System.Globalization;
using System.Runtime.InteropServices;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The CPU time of a cluster's nodes, together with the kernel's time for writing their files.</summary>
/// <remarks>A node that flushes pays for that writing at once, and in part on its own threads. One that does not flush
/// leaves it to the kernel's threads, which do it up to 30 seconds later. So the meter has all pages written before it
/// starts and before it stops. The machine must be idle otherwise.</remarks>
internal sealed class CpuMeter
{
    private const string KernelThreads = "/proc/2/task/2/children";

    private readonly int[] _pids;
    private readonly double _nodeSeconds;
    private readonly Dictionary<string, long> _kernelNanoseconds;

    public CpuMeter(Side side)
    {
        Sync();
        _pids = side.Pids;
        _kernelNanoseconds = ReadKernel();
        _nodeSeconds = _pids.Sum(IdleCpu.SecondsOf);
    }

    /// <summary>Returns the seconds since the meter was created.</summary>
    public double Stop()
    {
        double nodes = _pids.Sum(IdleCpu.SecondsOf) - _nodeSeconds;
        long before = IdleCpu.ThreadNanoseconds();
        Sync();
        long own = IdleCpu.ThreadNanoseconds() - before;
        long kernel = ReadKernel().Sum(thread => thread.Value - _kernelNanoseconds.GetValueOrDefault(thread.Key));
        return nodes + ((own + kernel) / 1e9);
    }

    private static Dictionary<string, long> ReadKernel()
    {
        Dictionary<string, long> times = [];
        foreach (string pid in File.ReadAllText(KernelThreads).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            try
            {
                string[] fields = File.ReadAllText($"/proc/{pid}/schedstat").Split(' ');
                times[pid] = long.Parse(fields[0], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // The kernel ends a worker after it has been idle for minutes.
            }
        }

        return times;
    }

    [DllImport("libc", EntryPoint = "sync")]
    private static extern void Sync();
}
