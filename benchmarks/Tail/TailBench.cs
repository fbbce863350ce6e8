using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Tail;

/// <summary>Prints the latency of single records beside other work, on one or two clusters by turns.</summary>
/// <param name="options">The options of scripts/bench/tail.sh.</param>
internal sealed class TailBench(ILookup<string, string> options)
{
    private const int OtherPortOffset = 200;

    private static readonly string[] Figures = ["ack_p50_ms", "ack_p99_ms", "ack_p999_ms"];

    public async Task<int> RunAsync()
    {
        string[] cases = Text("--cases").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (cases.Except([.. TailCluster.Cases, "least"]).FirstOrDefault() is { } unknown)
        {
            await Console.Error.WriteLineAsync($"tail: unknown case {unknown} (see --help)");
            return 2;
        }

        using LoadProcess ours = new(Text("--load"));
        using LoadProcess? other = options.Contains("--against") ? new(Text("--other-load")) : null;
        List<TailCluster> clusters = [NewCluster("ours", Text("--root"), 0, ours)];
        if (other is not null)
        {
            clusters.Add(NewCluster("other", Text("--against"), OtherPortOffset, other));
        }

        await Task.WhenAll(clusters.Select(cluster => cluster.UpAsync()));
        Console.WriteLine("\n| case | side | p50, ms | p99, ms | p99.9, ms |\n|---|---|---|---|---|");
        foreach (string name in cases)
        {
            await MeasureAsync(name, name == "least"
                ? [("C", _ => RunLeastAsync())]
                : [.. clusters.Select(one => (one.Name, one.RunOf(name)))]);
        }

        return 0;
    }

    private static string Cell(double[] values) => string.Create(
        CultureInfo.InvariantCulture, $" {values.Median():F2} ({values.Min():F2} to {values.Max():F2}) |");

    /// <summary>Runs a round that warms up, and then the measured ones.</summary>
    private async Task MeasureAsync(string name, (string Name, Func<int, Task<JsonObject>> Run)[] sides)
    {
        List<(string Side, JsonObject Run)> runs = [];
        for (int round = 0; round <= Number("--rounds"); round++)
        {
            foreach ((string side, Func<int, Task<JsonObject>> run) in sides)
            {
                runs.Add((side, await run(round)));
            }
        }

        foreach (IGrouping<string, JsonObject> side in runs.Skip(sides.Length).GroupBy(one => one.Side, one => one.Run))
        {
            Console.WriteLine($"| {name} | {side.Key} |" + string.Concat(
                Figures.Select(figure => Cell([.. side.Select(run => Turns.Number(run, figure))]))));
        }
    }

    private async Task<JsonObject> RunLeastAsync()
    {
        const int FrameBytes = 1100;
        long bytes = (long)Number("--rate") * Number("--seconds") * FrameBytes;
        return JsonNode.Parse(await TailCluster.RunAsync(
            Path.Combine(Text("--data"), "replicated"),
            [Path.Combine(Text("--data"), "pages"), $"{FrameBytes}", $"{bytes}e-6", Text("--rate")]))!.AsObject();
    }

    private TailCluster NewCluster(string name, string checkout, int portOffset, LoadProcess generator)
    {
        string data = Path.Combine(Text("--data"), name);
        int port = Number("--port") + portOffset;
        Side side = new(
            name, Path.Combine(checkout, "scripts", "cluster.sh"), data, port,
            ["--config", Path.Combine(Text("--data"), "config"), .. options["--flag"]]);
        return new TailCluster(
            side, data, port, Path.Combine(Text("--root"), "scripts", "bench", "groups.py"),
            generator, ["--rate", Text("--rate"), "--seconds", Text("--seconds")]);
    }

    private string Text(string name) => options[name].Last();

    private int Number(string name) => int.Parse(Text(name), CultureInfo.InvariantCulture);
}
