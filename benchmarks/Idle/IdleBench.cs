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
            int nodes = Number("--nodes", 3);
            await MeasureCpuAsync(sides, turns, $"{nodes} nodes", async side =>
            {
                await side.UpAsync(nodes);
                await side.CreateTopicAsync();
            });
        }

        if (parts.Contains("tls"))
        {
            await MeasureCpuAsync(sides, turns, "1 node with TLS and SASL", side => side.UpAsync(1, "--secure"));
        }

        foreach (Side side in parts.Contains("ids") ? sides : [])
        {
            EndedIds ids = new(side, async () => (await SettledPercentsAsync([side], turns))[0].Median());
            Console.WriteLine($"\n{await ids.MeasureAsync(Number("--ids", 1_000_000))}");
        }

        if (parts.Contains("start"))
        {
            Console.WriteLine($"\n{await StartFigures.MeasureAsync(sides, turns)}");
        }
    }

    private async Task MeasureCpuAsync(Side[] sides, Turns turns, string title, Func<Side, Task> start)
    {
        foreach (Side side in sides)
        {
            await start(side);
        }

        List<double>[] runs = await SettledPercentsAsync(sides, turns);
        Figures shares = new("idle", title, "% of a core");
        foreach ((Side side, List<double> percents) in sides.Zip(runs))
        {
            shares.Add(side.Name, [Figure.Of(percents)]);
            await side.DownAsync();
        }

        Console.WriteLine($"\n{shares}");
    }

    private async Task<List<double>[]> SettledPercentsAsync(Side[] sides, Turns turns)
    {
        turns.Say("the nodes settle");
        await Task.Delay(TimeSpan.FromSeconds(Number("--settle", 300)));
        return await IdleCpu.PercentsAsync(sides, turns.Rounds, TimeSpan.FromSeconds(Number("--seconds", 20)));
    }

    private int Number(string name, int otherwise) =>
        int.Parse(options[name].LastOrDefault($"{otherwise}"), CultureInfo.InvariantCulture);
}
