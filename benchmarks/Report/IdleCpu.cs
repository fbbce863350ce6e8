using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The CPU time of processes that use very little, from their clocks in Linux.</summary>
/// <remarks><see cref="Process.TotalProcessorTime"/> counts in steps of 10 ms, which last an idle node seconds.
/// </remarks>
internal static class IdleCpu
{
    /// <summary>Returns, for each side and round, the percent of one core that its nodes have used together.</summary>
    /// <remarks>Idle clusters leave each other the cores, so they share each round.</remarks>
    public static Task<List<double>[]> PercentsAsync(Side[] sides, int rounds, TimeSpan time) =>
        Task.WhenAll(sides.Select(async side =>
        {
            (int[] pids, List<double> percents) = (side.Pids, []);
            while (percents.Count < rounds)
            {
                (double before, long begun) = (pids.Sum(SecondsOf), Stopwatch.GetTimestamp());
                await Task.Delay(time);
                percents.Add(100 * (pids.Sum(SecondsOf) - before) / Stopwatch.GetElapsedTime(begun).TotalSeconds);
            }

            return percents;
        }));

    public static long ThreadNanoseconds()
    {
        const int ThreadClock = 3;
        _ = ReadClock(ThreadClock, out TimeSpec used);
        return (used.Seconds * 1_000_000_000) + used.Nanoseconds;
    }

    /// <summary>Returns the CPU time of the child processes that have ended.</summary>
    public static double SecondsOfChildren()
    {
        const int Children = -1;
        long[] usage = new long[18]; // struct rusage, which begins with the user and the system time
        _ = ReadUsage(Children, usage);
        return usage[0] + usage[2] + ((usage[1] + usage[3]) / 1e6);
    }

    public static double SecondsOf(int pid) =>
        FindClock(pid, out int clock) == 0 && ReadClock(clock, out TimeSpec used) == 0
            ? used.Seconds + (used.Nanoseconds / 1e9)
            : throw new Win32Exception($"process {pid} has ended");

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int FindClock(int pid, out int clock);

    [DllImport("libc", EntryPoint = "getrusage")]
    private static extern int ReadUsage(int who, [Out] long[] usage);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int ReadClock(int clock, out TimeSpec time);

    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
