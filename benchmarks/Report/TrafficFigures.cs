using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Benchmarks.Traffic;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The CPU time of secured clusters under Java's clients.</summary>
/// <param name="sides">KRaftSharp, Kafka, and other checkouts, which flush.</param>
internal sealed class TrafficFigures(Side[] sides, Turns turns, Process load)
{
    private const double RecordBytes = 470;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Contender[] _contenders =
    [
        .. Contender.Published(sides[0], sides[1]),
        .. sides[2..].Select(static side => new Contender(side.Name, side, true)),
    ];

    private readonly Figures _table = new(
        "traffic", "CPU microseconds for each record", "KRaftSharp", "Kafka", "Kafka with a flush", "lower bound");

    private readonly Figures _against = new("against", "the other checkout / this one", "CPU time");

    /// <param name="java">The arguments of java that run Traffic.java.</param>
    public static async Task<Figures[]> MeasureAsync(Side[] sides, Turns turns, IEnumerable<string> java)
    {
        using Process load = Process.Start(
            new ProcessStartInfo("java", java) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        TrafficFigures figures = new(sides, turns, load);
        await figures.MeasureAsync(nodes: 1);
        await figures.MeasureAsync(nodes: 3);
        load.StandardInput.Close();
        await load.WaitForExitAsync();
        return sides.Length > 2 ? [figures._table, figures._against] : [figures._table];
    }

    private async Task MeasureAsync(int nodes)
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(nodes, "--secure")));
        foreach ((int index, TrafficShape shape) in TrafficShape.All.Index())
        {
            // Later loads use mostly the code that the first one has warmed.
            string row = Side.Row(nodes, shape.Name);
            TimeSpan limit = TimeSpan.FromSeconds(index == 0 ? 240 : 60);
            await Contender.WarmAsync(turns, row, _contenders, side => RunAsync(side, shape), limit);
            List<JsonObject>[] runs =
                await Contender.MeasureAsync(turns, row, _contenders, one => RunAsync(one.Side, shape));
            await AskAsync("close");
            _table.Add(row, [.. Turns.FiguresOf(runs[..3], "cpu_us"), Floor(shape, nodes)]);
            _against.Add(row, [Turns.RatioOf(runs[^1], runs[0], "cpu_us")]);
            turns.Say($"{row}: {string.Join(", ", [.. _table[row], .. _against[row]])}");
        }

        await Task.WhenAll(sides.Select(side => side.DownAsync()));
    }

    private Figure Floor(TrafficShape shape, int nodes)
    {
        string folder = Directory.GetDirectories(sides[0].Data, $"{shape.Topic}-0", SearchOption.AllDirectories)[0];
        using TrafficFloor floor = new(Directory.GetFiles(folder, "*.log")[0], shape, nodes, sides[0].Data + ".floor");
        return Figure.Of(Enumerable.Range(0, 2 * turns.Rounds).Select(_ => floor.Measure()).ToArray()[turns.Rounds..]);
    }

    private async Task<JsonObject> RunAsync(Side side, TrafficShape shape)
    {
        CpuMeter meter = new(side);
        long records = await AskAsync(
            $"{turns.Seconds} {shape.Topic} {shape.Codec} {shape.Partitions} {shape.Batches} {shape.Records} "
            + Path.Combine(side.Data, "security/admin.properties"));
        double each = 1e6 * meter.Stop() / records;
        return new JsonObject { ["cpu_us"] = each, ["cpu_s_per_gb"] = each * 1000 / RecordBytes };
    }

    private async Task<long> AskAsync(string line)
    {
        await load.StandardInput.WriteLineAsync(line);
        string answer = await load.StandardOutput.ReadLineAsync().WaitAsync(Patience)
            ?? throw new IOException("Traffic.java has ended");
        return long.Parse(answer, CultureInfo.InvariantCulture);
    }
}
