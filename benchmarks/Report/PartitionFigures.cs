using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Benchmarks.Partitions;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>One run of three nodes with many partitions.</summary>
internal sealed class PartitionFigures(Side side, Turns turns, int partitions, int replicas)
{
    private const int Nodes = 3;
    private const int OtherFiles = 1000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private static long MaxOpenFiles => long.Parse(
        File.ReadLines("/proc/self/limits").Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .First(words => words is ["Max", "open", "files", ..])[^2],
        CultureInfo.InvariantCulture);

    private string Row => string.Create(CultureInfo.InvariantCulture, $"{partitions:N0} × {replicas}, {side.Name}");

    public static async Task<Figures> MeasureAsync(Side[] sides, Turns turns, bool isQuick)
    {
        Figures table = new(
            "partitions", "partitions × replicas", "creation, s", "failover, s", "restart after the kill, s",
            "controlled shutdown, s", "resident memory, MB", "private memory, MB");
        (int, int)[] sizes = isQuick ? [(300, 3)] : [(3000, 3), (30_000, 1), (30_000, 3)];
        foreach ((int partitions, int replicas) in sizes)
        {
            foreach (Side side in sides)
            {
                PartitionFigures run = new(side, turns, partitions, replicas);
                if (side.IsKafka && (partitions * replicas / Nodes) + OtherFiles > MaxOpenFiles)
                {
                    table.LeaveOut(run.Row, string.Create(
                        CultureInfo.InvariantCulture,
                        $"It keeps a file open for each replica, and this machine allows a process {MaxOpenFiles:N0}"));
                    continue;
                }

                table.Add(run.Row, (await run.MeasureAsync()).Select(value => Figure.Of(value)));
                turns.Say($"{run.Row}: {string.Join(", ", table[run.Row])}");
            }
        }

        return table;
    }

    private async Task<double[]> MeasureAsync()
    {
        await side.UpAsync(Nodes);
        double creation = await ProbeAsync("create", $"{replicas}");
        await ProbeAsync("write");
        await ProbeAsync("whole");
        double failover = replicas > 1 ? await ProbeAsync("fail", "2", $"{side.PidOf(2)}") : await KillAsync(2);
        TimeSpan killed = turns.Elapsed;
        await side.RunScriptAsync(["start", "2"]);
        await ProbeAsync("whole");
        double restart = (turns.Elapsed - killed).TotalSeconds;
        NodeMemory memory = side.Pids.Select(NodeMemory.Of).MaxBy(node => node.ResidentMb);
        double shutdown = await SignalAsync(3, "TERM");
        await Task.WhenAll(SignalAsync(1, "KILL"), SignalAsync(2, "KILL"));
        await side.DownAsync();
        return [creation, failover, restart, shutdown, memory.ResidentMb, memory.PrivateMb];
    }

    // Partitions with one replica have no failover. A new node of Kafka would wait for the session of the old one.
    private async Task<double> KillAsync(int node)
    {
        await SignalAsync(node, "KILL");
        await Task.Delay(TimeSpan.FromSeconds(10));
        return double.NaN;
    }

    /// <summary>Returns the seconds until the node has ended. cluster.sh would kill one that stops slowly.</summary>
    private async Task<double> SignalAsync(int node, string signal)
    {
        (int pid, TimeSpan begun) = (side.PidOf(node), turns.Elapsed);

        // An ended process stays in the list until its parent looks, but it has no program any more.
        using Process end = Process.Start(
            "sh", ["-c", $"kill -{signal} {pid}; while [ -e /proc/{pid}/exe ]; do sleep 0.02; done"]);
        await end.WaitForExitAsync().WaitAsync(Patience);
        return (turns.Elapsed - begun).TotalSeconds;
    }

    private async Task<double> ProbeAsync(params string[] step)
    {
        turns.Say($"{Row}: {step[0]}");
        return (await ClusterProbe.TimeAsync([side.Servers, $"{partitions}", .. step]).WaitAsync(Patience))
            .TotalSeconds;
    }
}
