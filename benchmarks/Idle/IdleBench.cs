using System.Globalization;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Idle;

/// <summary>Measures nodes without clients, for scripts/bench.sh idle. Prints Markdown tables.</summary>
internal sealed class IdleBench(ILookup<string, string> options)
{
    private const int PortsPerSide = 200;

    public async Task RunAsync()
    {
        string[] parts = options["--parts"].LastOrDefault("cpu,start").Split(',');
        Side[] sides =
        [
            .. options["--script"].Zip(["ours", "other"]).Select((side, index) => new Side(
                side.Second, side.First, Path.Combine(options["--data"].Single(), side.Second),
                Number("--port", 0) + (index * PortsPerSide))),
        ];
        Turns turns = new(Number("--rounds", 3), isQuick: false);
        if (parts.Contains("cpu"))
        {
            await MeasureCpuAsync(sides, turns);
        }

        if (parts.Contains("start"))
        {
            BrokerFigures figures = new(sides, turns);
            await figures.MeasureStartAsync(sides);
            Console.WriteLine($"\n{figures.Start}");
        }
    }

    private async Task MeasureCpuAsync(Side[] sides, Turns turns)
    {
        int nodes = Number("--nodes", 3);
        foreach (Side side in sides)
        {
            await side.UpAsync(nodes);
            await side.CreateTopicAsync();
        }

        turns.Say("the nodes settle");
        await Task.Delay(TimeSpan.FromSeconds(Number("--settle", 300)));
        List<double>[] runs =
            await IdleCpu.PercentsAsync(sides, turns.Rounds, TimeSpan.FromSeconds(Number("--seconds", 20)));
        Figures shares = new("idle", $"{nodes} nodes, % of a core", "median", "least", "most");
        foreach ((Side side, List<double> percents) in sides.Zip(runs))
        {
            shares.Add(side.Name, [percents.Median(), percents.Min(), percents.Max()]);
            await side.DownAsync();
        }

        Console.WriteLine($"\n{shares}");
    }

    private int Number(string name, int otherwise) =>
        int.Parse(options[name].LastOrDefault($"{otherwise}"), CultureInfo.InvariantCulture);
}
