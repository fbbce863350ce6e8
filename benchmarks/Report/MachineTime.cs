using System.Globalization;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The use of all cores of the machine, from Linux's /proc.</summary>
internal sealed class MachineTime
{
    private readonly (long Idle, long All) _before = Read();

    /// <summary>Returns the share of the time since this object was created in which the cores worked, or were taken
    /// by the host of a virtual machine.</summary>
    public double BusyShare()
    {
        (long idle, long all) = Read();
        return 1 - ((double)(idle - _before.Idle) / (all - _before.All));
    }

    private static (long Idle, long All) Read()
    {
        // user, nice, system, idle, iowait, irq, softirq, steal
        long[] ticks = Array.ConvertAll(
            File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9],
            word => long.Parse(word, CultureInfo.InvariantCulture));
        return (ticks[3] + ticks[4], ticks.Sum());
    }
}
