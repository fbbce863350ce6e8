using System.ComponentModel;
using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Benchmarks.Backup;
using KRaftSharp.Benchmarks.Mirror;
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

    private static Headline[] Headlines(Dictionary<string, Figures> tables, Side[] sides)
    {
        Figure[] traffic = tables["traffic"][BrokerFigures.Row(1, TrafficShape.All[0].Name)];
        Figure[] replicated = tables["traffic"][BrokerFigures.Row(3, TrafficShape.All[0].Name)];
        return
        [
            new("Start until the first record", "ms", [.. sides.Select(side => tables["start"][side.Name][0])]),
            new("Resident memory after use", "MB", [.. sides.Select(side => tables["start"][side.Name][1])]),
            new("CPU time for each record, with TLS, zstd and two groups", "µs", traffic[..2]),
            new("The same on three nodes, with three replicas", "µs", replicated[..2]),
            new("A killed leader, until the next write", "ms", tables["failover"][FailoverFigures.LeaderKilled]),
            new("A silent machine, until the next write", "ms", tables["failover"][FailoverFigures.LeaderSilent]),
        ];
    }

    private static async Task<Figures[]> MeasureBrokersAsync(Side[] sides, Turns turns)
    {
        BrokerFigures brokers = new(sides, turns);
        await brokers.MeasureClustersAsync(1);
        await brokers.MeasureClustersAsync(3);
        return [brokers.Throughput, brokers.Latency, brokers.Idle];
    }

    private async Task ReportAsync()
    {
        bool isQuick = options.Contains("--quick");
        Turns turns = new(isQuick ? 1 : 5, isQuick);
        Side[] sides = [NewSide("KRaftSharp", "ours", 0), NewSide("Apache Kafka", "kafka", 400, "--kafka")];
        Side[] native =
            options.Contains("--native") ? [NewSide("KRaftSharp, native binary", "native", 200, "--native")] : [];
        Dictionary<string, Figures> tables = [];
        foreach (string part in options["--part"])
        {
            Figures[] measured = part switch
            {
                "traffic" => [await TrafficFigures.MeasureAsync(sides, turns, options["--traffic-load"])],
                "partitions" => [await PartitionFigures.MeasureAsync(sides, turns, isQuick)],
                "start" => [await StartFigures.MeasureAsync([sides[0], .. native, sides[1]], turns)],
                "failover" => [await FailoverFigures.MeasureAsync(sides, turns)],
                "brokers" => await MeasureBrokersAsync(sides, turns),
                "copies" => [await MeasureCopiesAsync(turns, isQuick)],
                "clients" => await ClientFigures.MeasureAsync(sides[0], options["--client"], turns),
                _ => throw new InvalidDataException($"unknown part {part}"),
            };
            foreach (Figures table in measured)
            {
                Console.WriteLine(table);
                tables[table.Name] = table;
            }
        }

        Console.Write(Machine(turns));

        // Only at the end, so that the manual never mixes two runs.
        if (options.Contains("--write"))
        {
            await WriteAsync(tables, sides, turns);
        }

        turns.Say("done");
    }

    private async Task WriteAsync(Dictionary<string, Figures> tables, Side[] sides, Turns turns)
    {
        await ReplaceAsync(
            "docs/reference/benchmarks.md",
            [("machine", Machine(turns)), .. tables.Select(one => (one.Key, $"{one.Value}"))]);
        Headline[] headlines = Headlines(tables, sides);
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
            .. await MirrorBench.RatesAsync(ClusterScript, options["--data"].Single(), Port, rounds, isQuick),
            .. await BackupBench.RatesAsync(tool, rounds, isQuick),
        ];
        Figures copies = new("copies", "MB/s", "KRaftSharp", "the plain tool");
        Array.ForEach(rates, rate => copies.Add(rate.Row, [rate.Ours, rate.Plain]));
        return copies;
    }

    private static string Table(Headline[] headlines) =>
        Figures.Line([$"on {Environment.ProcessorCount} cores", "KRaftSharp", "Apache Kafka"]) + "|---|--:|--:|\n"
        + string.Concat(headlines.Select(line => Figures.Line([line.Name, line.Cell(0), line.Cell(1)])));

    private string Machine(Turns turns)
    {
        string text = $"Machine: {options["--machine"].Single()}, .NET {Environment.Version}.\n";
        return turns.NotWarm.Count == 0
            ? text
            : text + $"Not fully warm when the time for the warm-up had passed: {string.Join("; ", turns.NotWarm)}.\n";
    }

    private Side NewSide(string name, string folder, int portOffset, params string[] flags) =>
        new(name, ClusterScript, Path.Combine(options["--data"].Single(), folder), Port + portOffset, flags);

    /// <summary>Replaces the text between each part's two marks in a page.</summary>
    private async Task ReplaceAsync(string page, (string Name, string Text)[] parts)
    {
        string path = Path.Combine(_root, page);
        string text = await File.ReadAllTextAsync(path);
        foreach ((string name, string part) in parts)
        {
            Regex place = new($"(?<=<!-- report: {name} -->).*?(?=<!-- end -->)", RegexOptions.Singleline);
            text = place.IsMatch(text)
                ? place.Replace(text, _ => $"\n\n{part}\n")
                : throw new InvalidDataException($"{page} has no marks for '{name}'");
        }

        await File.WriteAllTextAsync(path, text);
    }
}
