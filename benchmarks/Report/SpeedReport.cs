using System.ComponentModel;
using System.Globalization;
using KRaftSharp.Benchmarks.Backup;
using KRaftSharp.Benchmarks.Cloud;
using KRaftSharp.Benchmarks.Mirror;
using KRaftSharp.Benchmarks.Ordinary;
using KRaftSharp.Benchmarks.Tiered;
using KRaftSharp.Benchmarks.Traffic;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Measures the checkout beside Apache Kafka, and prints the tables of docs/reference/benchmarks.md.</summary>
/// <param name="options">The options that scripts/bench/report.sh passes.</param>
internal sealed class SpeedReport(ILookup<string, string> options)
{
    private readonly string _root = options["--root"].Single();

    private string ClusterScript => Path.Combine(_root, "scripts/cluster.sh");

    private string Data => options["--data"].Single();

    private string Machine => $"Machine: {options["--machine"].Single()}, .NET {Environment.Version}.\n";

    private int Port => int.Parse(options["--port"].Single(), CultureInfo.InvariantCulture);

    public async Task<int> RunAsync()
    {
        try
        {
            await ReportAsync();
            return 0;
        }
        catch (Exception error) when (error is IOException or KafkaException or InvalidDataException or Win32Exception
            or TimeoutException)
        {
            await Console.Error.WriteLineAsync($"report: {error.Message}");
            return 1;
        }
    }

    /// <summary>Takes the headlines from the manual, which also has the tables that this run has not measured.
    /// </summary>
    private static Headline[] Headlines(string page)
    {
        string traffic = TrafficShape.All[0].Name;
        double[][] start = [Row("start", "KRaftSharp"), Row("start", "Apache Kafka")];
        return
        [
            new("Start until the first record", "ms", [start[0][0], start[1][0]]),
            new("Resident memory after use", "MB", [start[0][1], start[1][1]]),
            new("CPU for each record, with TLS, zstd and two groups", "µs", Sides("traffic", 1)),
            new("The same with three replicas", "µs", Sides("traffic", 3)),
            new("Failover of a killed leader", "ms", Row("failover", FailoverFigures.LeaderKilled)),
            new("Failover of an unresponsive leader", "ms", Row("failover", FailoverFigures.LeaderSilent)),
        ];

        double[] Sides(string table, int nodes) => Row(table, Side.Row(nodes, traffic))[..2];

        double[] Row(string table, string row) =>
        [
            .. MarkedPage.PlaceOf(table).Match(page).Value.Split('\n')
                .Single(line => line.StartsWith($"| {row} |", StringComparison.Ordinal))
                .Split('|', StringSplitOptions.TrimEntries)[2..^1]
                .Select(cell => double.Parse(cell.Split(' ')[0], CultureInfo.InvariantCulture)),
        ];
    }

    private async Task ReportAsync()
    {
        bool isQuick = options.Contains("--quick");
        Turns turns = new(isQuick ? 1 : 5, isQuick);
        Side[] sides = [NewSide("KRaftSharp", "ours", 0), NewSide("Apache Kafka", "kafka", 400, "--kafka")];
        Side[] native =
            options.Contains("--native") ? [NewSide("KRaftSharp, native binary", "native", 200, "--native")] : [];
        Side[] other =
        [
            .. options["--against"].Select(checkout => new Side(
                "The other checkout", Path.Combine(checkout, "scripts/cluster.sh"), Path.Combine(Data, "other"),
                Port + 200)),
        ];
        Dictionary<string, Figures> tables = [];
        foreach (string part in options["--part"])
        {
            Figures[] measured = part switch
            {
                "traffic" => await TrafficFigures.MeasureAsync([.. sides, .. other], turns, options["--traffic-load"]),
                "partitions" => [await PartitionFigures.MeasureAsync(sides, turns, isQuick)],
                "wide" => [await new WideFigures([.. sides, .. other], turns, _root, Data).MeasureAsync(isQuick)],
                "ordinary" => [await new OrdinaryFigures([.. sides, .. other], turns, _root, Data).MeasureAsync()],
                "large" =>
                [
                    await new LargeFigures(Data, Port, turns, isQuick).MeasureAsync(
                        [.. options[options.Contains("--binary") ? "--binary" : "--tool"]], [.. options["--kafka"]]),
                ],
                "cloud" => [await new CloudFigures(Data, [.. options["--tool"]], turns).MeasureAsync(CloudSides())],
                "start" => [await StartFigures.MeasureAsync([sides[0], .. native, sides[1]], turns)],
                "failover" => [await FailoverFigures.MeasureAsync(sides, turns)],
                "writes" => await new WriteFigures(sides[0], sides[1], other, turns, new(_root, Data)).MeasureAsync(),
                "reads" => [await new ReadFigures(sides, turns).MeasureAsync()],
                "native" => [await WriteFigures.CompareBuildsAsync(sides[0], native.Single(), turns)],
                "deletion" =>
                    [await new DeletionFigures([sides[0], .. other], turns, isQuick ? 50 : 1000).MeasureAsync()],
                "copies" => [await MeasureCopiesAsync(turns, isQuick)],
                "clients" => await ClientFigures.MeasureAsync(sides[0], options["--client"], turns),
                _ => throw new InvalidDataException($"unknown part {part}"),
            };
            foreach (Figures table in measured)
            {
                table.NoteCold(turns.NotWarm);
                Console.WriteLine(table);
                tables[table.Name] = table;
            }

            turns.NotWarm.Clear();
        }

        Console.Write(Machine);

        // Only at the end, so that a run that fails changes nothing.
        if (options.Contains("--write"))
        {
            await WriteAsync(tables);
        }

        turns.Say("done");
    }

    private async Task WriteAsync(Dictionary<string, Figures> tables)
    {
        const string Page = "docs/reference/benchmarks.md";
        await ReplaceAsync(Page, [.. tables.Select(one => (one.Key, $"{one.Value}"))]);
        if (tables.Keys.Any(name => name is not ("large" or "cloud" or "native")))
        {
            await ReplaceAsync(Page, [("machine", Machine)]);
        }

        Headline[] headlines = Headlines(await File.ReadAllTextAsync(Path.Combine(_root, Page)));
        await ReplaceAsync("README.md", [("headlines", Table(headlines))]);
        await File.WriteAllTextAsync(Path.Combine(_root, "docs/reference/speed.svg"), Chart.Of(headlines));
    }

    private async Task<Figures> MeasureCopiesAsync(Turns turns, bool isQuick)
    {
        string[] tool = [.. options["--tool"]];
        int rounds = Math.Min(turns.Rounds, Turns.FewRounds);
        turns.Say("Tiered storage, a mirror and a backup");
        CopyRate[] rates =
        [
            .. await ColdReads.RatesAsync(tool, rounds, isQuick),
            .. await MirrorBench.RatesAsync(ClusterScript, Data, Port, rounds, isQuick),
            .. await BackupBench.RatesAsync(tool, rounds, isQuick),
        ];
        Figures copies = new("copies", "MB/s", "KRaftSharp", "baseline");
        Array.ForEach(rates, rate => copies.Add(rate.Row, [rate.Ours, rate.Plain]));
        return copies;
    }

    private static string Table(Headline[] headlines) =>
        Figures.Line([$"on {Environment.ProcessorCount} cores", "KRaftSharp", "Apache Kafka"])
        + "|---|--:|--:|\n"
        + string.Concat(headlines.Select(line => Figures.Line([line.Name, line.Cell(0), line.Cell(1)])));

    /// <summary>Returns the sides of the part cloud. Another checkout takes the place of the tuned Kafka.</summary>
    private CloudSide[] CloudSides()
    {
        CloudSide kafka = new("Apache Kafka", [.. options["--kafka"]]);
        CloudSide ours = Ours("KRaftSharp", options["--tool"]);
        CloudSide third = options["--against"].SingleOrDefault() is { } checkout
            ? Ours("The other checkout", [Path.Combine(checkout, "scripts/kraftsharp")])
            : kafka with { Name = "Kafka, tuned", IsTuned = true };
        return options.Contains("--quick") ? [ours] : [ours, kafka, third];

        static CloudSide Ours(string name, IEnumerable<string> tool) =>
            new(name, [.. tool, "server", "--config"]) { HasMirrors = true };
    }

    private Side NewSide(string name, string folder, int portOffset, params string[] flags) =>
        new(name, ClusterScript, Path.Combine(Data, folder), Port + portOffset, flags);

    private Task ReplaceAsync(string page, (string Name, string Text)[] parts) =>
        MarkedPage.ReplaceAsync(Path.Combine(_root, page), parts);
}
