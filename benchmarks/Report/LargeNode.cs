using System.Diagnostics;
using System.Globalization;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The process of one node. It starts without cluster.sh, whose own time would be a part of each start.
/// </summary>
internal sealed class LargeNode : IDisposable
{
    /// <summary>Applies only to KRaftSharp.</summary>
    public const int HeapMb = 256;

    private readonly Process _process;
    private readonly string _output;

    /// <param name="output">The file for the server log.</param>
    public LargeNode(string[] command, string output, bool limitsHeap = true)
    {
        ProcessStartInfo start = new("sh", ["-c", """exec "$@" >"$0" 2>&1""", output, .. command]);
        start.Environment["DOTNET_GCHeapHardLimit"] = limitsHeap ? $"{HeapMb << 20:x}" : null;
        (_process, _output) = (Process.Start(start)!, output);
    }

    public double PrivateMb => NodeMemory.Of(_process.Id).PrivateMb;

    public bool HasEnded => _process.HasExited;

    /// <summary>Returns what the node spends for each unit of some work.</summary>
    /// <param name="work">Returns its number of units.</param>
    public Cost CostOf(Func<double> work)
    {
        Cost before = Total();
        double units = work();
        Cost after = Total();
        return new Cost(
            (after.CpuSeconds - before.CpuSeconds) / units, (after.CallBytes - before.CallBytes) / units,
            (after.DiskBytes - before.DiskBytes) / units);
    }

    public async Task StopAsync()
    {
        using Process signal = Process.Start("sh", ["-c", $"kill {_process.Id}"]);
        await WaitAsync();
    }

    public async Task WaitAsync()
    {
        const int EndedBySigterm = 143;
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        if (_process.ExitCode is not (0 or EndedBySigterm))
        {
            throw Failure($"exited with {_process.ExitCode}");
        }
    }

    public InvalidDataException Failure(string what) =>
        new($"the node {what}. Its last lines:\n{string.Join('\n', File.ReadLines(_output).TakeLast(15))}");

    /// <summary>Kills the node.</summary>
    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    /// <summary>Returns what the node has spent since its start.</summary>
    public Cost Total()
    {
        Dictionary<string, long> counts = File.ReadLines($"/proc/{_process.Id}/io").Select(line => line.Split(':'))
            .ToDictionary(pair => pair[0], pair => long.Parse(pair[1], CultureInfo.InvariantCulture));
        _process.Refresh();
        return new Cost(_process.TotalProcessorTime.TotalSeconds, counts["rchar"], counts["read_bytes"]);
    }

    /// <param name="CallBytes">The bytes that system calls have read or sent from files.</param>
    internal readonly record struct Cost(double CpuSeconds, double CallBytes, double DiskBytes);
}
