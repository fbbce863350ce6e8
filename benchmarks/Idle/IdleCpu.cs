using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace KRaftSharp.Benchmarks.Idle;

/// <summary>The CPU time of processes that use very little, from their clocks in Linux.</summary>
/// <remarks><see cref="Process.TotalProcessorTime"/> counts in steps of 10 ms, which last an idle node seconds.
/// </remarks>
internal static class IdleCpu
{
    /// <summary>Waits, and returns the share of one core that the processes have used together, from 0 to 1.</summary>
    public static async Task<double> ShareAsync(int[] pids, TimeSpan time)
    {
        (double before, long begun) = (pids.Sum(SecondsOf), Stopwatch.GetTimestamp());
        await Task.Delay(time);
        return (pids.Sum(SecondsOf) - before) / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    private static double SecondsOf(int pid) =>
        FindClock(pid, out int clock) == 0 && ReadClock(clock, out TimeSpec used) == 0
            ? used.Seconds + (used.Nanoseconds / 1e9)
            : throw new Win32Exception($"process {pid} has ended");

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int FindClock(int pid, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int ReadClock(int clock, out TimeSpec time);

    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
