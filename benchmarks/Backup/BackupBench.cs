using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Benchmarks.Tiered;

namespace KRaftSharp.Benchmarks.Backup;

/// <summary>Times <c>backup create</c> and <c>restore</c> by turns with kcat, and reads their peak memory.</summary>
internal sealed class BackupBench(TieredOptions options, TieredCluster node, string folder)
{
    private const int RecordBytes = 1000;
    private const double MaxMegabytes = 200;

    private readonly int _megabytes = options.Number("--mb", 1000);
    private double _peakMegabytes;
    private double _idleBytes;
    private bool _isCheaper;

    private string Lines => Path.Combine(folder, "lines");

    private string Backup => Path.Combine(folder, "backup");

    /// <param name="args">The command of the tool, and options with values.</param>
    public static Task<int> RunAsync(string[] args) => WithNodeAsync(
        args[0].Split(' ', StringSplitOptions.RemoveEmptyEntries), args[1..],
        static async bench =>
        {
            await bench.CompareAsync();
            await bench.MeasureLargeAsync();
            return bench._isCheaper && bench._peakMegabytes < MaxMegabytes && bench._idleBytes == 0 ? 0 : 1;
        });

    /// <summary>Runs only the comparison with kcat.</summary>
    public static Task<CopyRate[]> RatesAsync(string[] tool, int rounds, bool isQuick) => WithNodeAsync(
        tool, ["--rounds", $"{rounds}", "--mb", isQuick ? "100" : "1000"], static bench => bench.CompareAsync());

    private static async Task<T> WithNodeAsync<T>(string[] tool, string[] values, Func<BackupBench, Task<T>> run)
    {
        TieredOptions options = new(tool, values.Chunk(2).ToLookup(static pair => pair[0], static pair => pair[^1]));
        DirectoryInfo folder = Directory.CreateTempSubdirectory("kraftsharp-backup-");
        try
        {
            using TieredCluster node = new(options);
            await node.StartAsync();
            BackupBench bench = new(options, node, folder.FullName);
            await bench.WriteLinesAsync();
            return await run(bench);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<Cost> TimeAsync(params string[] command)
    {
        Stopwatch clock = Stopwatch.StartNew();
        double cpuBefore = IdleCpu.SecondsOfChildren();
        using Process process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
        })!;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        long peak = 0;
        while (await Task.WhenAny(output, Task.Delay(20)) != output)
        {
            peak = Math.Max(peak, PeakOf(process));
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? new Cost(clock.Elapsed.TotalSeconds, IdleCpu.SecondsOfChildren() - cpuBefore, peak / 1e6)
            : throw new IOException($"{string.Join(' ', command)} ended with {process.ExitCode}");
    }

    private static long PeakOf(Process process)
    {
        try
        {
            process.Refresh();
            return process.PeakWorkingSet64;
        }
        catch (InvalidOperationException)
        {
            return 0; // it has just ended
        }
    }

    private static double CpuOf(List<Cost> runs) => Figure.Of(runs.Select(static run => run.CpuSeconds)).Median;

    /// <summary>Returns the median rate.</summary>
    private static Figure Print(string name, int megabytes, params List<Cost> runs)
    {
        Figure rate = Figure.Of(runs.Select(run => megabytes / run.Seconds));
        double peak = runs.Max(static run => run.Megabytes);
        Console.Error.WriteLine($"{name,-30} {rate.Median,6:0} MB/s  {peak,4:0} MB at most  "
            + $"{CpuOf(runs),5:0.00} s of CPU time  "
            + $"({string.Join(", ", runs.Select(static run => $"{run.Seconds:0.00} s"))})");
        return rate;
    }

    private Task WriteLinesAsync()
    {
        byte[] bytes = new byte[RecordBytes * 3 / 4];
        return File.WriteAllLinesAsync(Lines, Enumerable.Range(0, _megabytes * (1_000_000 / RecordBytes)).Select(_ =>
        {
            Random.Shared.NextBytes(bytes);
            return Convert.ToBase64String(bytes);
        }));
    }

    private async Task<CopyRate[]> CompareAsync()
    {
        (List<Cost> produced, List<Cost> consumed, List<Cost> saved, List<Cost> restored) = ([], [], [], []);
        for (int round = 0; round < options.Rounds; round++)
        {
            string topic = $"t{round}";
            await CreateAsync(topic);
            produced.Add(await SettledAsync(() => ProduceAsync(topic)));
            string file = Path.Combine(folder, "consumed");
            consumed.Add(await SettledAsync(() => TimeAsync(
                "sh", "-c", """kcat -C -q -e -b "$0" -t "$1" >"$2" && sync "$2" """, node.AddressOf(1), topic, file)));
            File.Delete(file);
            saved.Add(await SettledAsync(() => ToolAsync("backup", "create", Backup, "--topics", topic)));
            double sent = await BytesOutAsync(topic);
            await ToolAsync("backup", "create", Backup, "--topics", topic);
            _idleBytes += sent > 0 ? await BytesOutAsync(topic) - sent : double.NaN;
            restored.Add(await ReplaceAsync(topic));
        }

        Console.Error.WriteLine($"a point without new records read {_idleBytes} bytes of records");
        _isCheaper = CpuOf(saved) <= CpuOf(consumed) && CpuOf(restored) <= CpuOf(produced);
        return
        [
            new("A backup to a directory, beside `kcat -C` and a flush",
                Print("backup create", _megabytes, saved), Print("kcat -C > file; sync file", _megabytes, consumed)),
            new("A restore, beside `kcat -P`",
                Print("restore", _megabytes, restored), Print("kcat -P", _megabytes, produced)),
        ];
    }

    private async Task MeasureLargeAsync()
    {
        int copies = options.Number("--large-mb", 10_000) / _megabytes;
        if (copies == 0)
        {
            return;
        }

        await CreateAsync("large");
        for (int i = 0; i < copies; i++)
        {
            await ProduceAsync("large");
        }

        int size = copies * _megabytes;
        Cost saved = await SettledAsync(() => ToolAsync("backup", "create", Backup, "--topics", "large"));
        Print($"backup create, {size} MB", size, saved);
        Print($"restore, {size} MB", size, await ReplaceAsync("large"));
    }

    /// <summary>Deletes a topic, times its restore, and frees the space of both.</summary>
    private async Task<Cost> ReplaceAsync(string topic)
    {
        await ToolAsync("topics", "delete", topic, "--yes");
        Cost cost = await SettledAsync(() => ToolAsync("restore", Backup, "--execute"));
        await ToolAsync("topics", "delete", topic, "--yes");
        Directory.Delete(Backup, recursive: true);
        return cost;
    }

    // The unwritten pages of one turn must not slow the next.
    private static async Task<Cost> SettledAsync(Func<Task<Cost>> run)
    {
        await TimeAsync("sync");
        return await run();
    }

    private Task<Cost> CreateAsync(string topic) =>
        ToolAsync("topics", "create", topic, "--partitions", $"{options.Number("--partitions", 4)}");

    private Task<Cost> ProduceAsync(string topic) =>
        TimeAsync("kcat", "-P", "-b", node.AddressOf(1), "-t", topic, "-l", Lines);

    private async Task<Cost> ToolAsync(params string[] arguments)
    {
        Cost cost = await TimeAsync([.. options.Tool, .. arguments, "-b", node.AddressOf(1)]);
        _peakMegabytes = Math.Max(_peakMegabytes, cost.Megabytes);
        return cost;
    }

    private async Task<double> BytesOutAsync(string topic)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        string metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{node.AdminPortOf(1)}/metrics"));
        return metrics.Split('\n')
            .Where(line => line.StartsWith("kafka_server_brokertopicmetrics_bytesout_total", StringComparison.Ordinal)
                && line.Contains($"\"{topic}\"", StringComparison.Ordinal))
            .Sum(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    private sealed record Cost(double Seconds, double CpuSeconds, double Megabytes);
}
