using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Benchmarks.Tiered;

namespace KRaftSharp.Benchmarks.Backup;

/// <summary>Times <c>backup create</c> and <c>restore</c> by turns with kcat, and reads their peak memory.</summary>
internal sealed class BackupBench(TieredOptions options, TieredCluster node, string folder)
{
    private const int RecordBytes = 1000;
    private const double MaxMegabytes = 200;

    private readonly int _megabytes = options.Number("--mb", 1000);

    private string Lines => Path.Combine(folder, "lines");

    private string Backup => Path.Combine(folder, "backup");

    /// <param name="args">The command of the tool, and options with values.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        TieredOptions options = new(
            args[0].Split(' ', StringSplitOptions.RemoveEmptyEntries),
            args[1..].Chunk(2).ToLookup(static pair => pair[0], static pair => pair[^1]));
        DirectoryInfo folder = Directory.CreateTempSubdirectory("kraftsharp-backup-");
        try
        {
            using TieredCluster node = new(options);
            await node.StartAsync();
            BackupBench bench = new(options, node, folder.FullName);
            return await bench.CompareAsync() & await bench.MeasureLargeAsync() ? 0 : 1;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<Cost> TimeAsync(params string[] command)
    {
        Stopwatch clock = Stopwatch.StartNew();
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
            ? new Cost(clock.Elapsed.TotalSeconds, peak / 1e6)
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

    private static double Print(string name, int megabytes, params List<Cost> runs)
    {
        double seconds = runs.Select(static run => run.Seconds).Median();
        double peak = runs.Max(static run => run.Megabytes);
        Console.WriteLine($"{name,-30} {megabytes / seconds,6:0} MB/s  {peak,4:0} MB at most  "
            + $"({string.Join(", ", runs.Select(static run => $"{run.Seconds:0.00} s"))})");
        return seconds;
    }

    private async Task<bool> CompareAsync()
    {
        int records = _megabytes * (1_000_000 / RecordBytes);
        await File.WriteAllLinesAsync(Lines, Enumerable.Range(0, records).Select(static _ =>
        {
            byte[] bytes = new byte[RecordBytes * 3 / 4];
            Random.Shared.NextBytes(bytes);
            return Convert.ToBase64String(bytes);
        }));
        (List<Cost> produced, List<Cost> consumed, List<Cost> saved, List<Cost> restored) = ([], [], [], []);
        double idleBytes = 0;
        for (int round = 0; round < options.Rounds; round++)
        {
            await CreateAsync($"t{round}");
            produced.Add(await SettledAsync(() => ProduceAsync($"t{round}")));
            string file = Path.Combine(folder, "consumed");
            consumed.Add(await SettledAsync(() => TimeAsync(
                "sh", "-c", """exec kcat -C -q -e -b "$0" -t "$1" >"$2" """, node.AddressOf(1), $"t{round}", file)));
            File.Delete(file);
            saved.Add(await SettledAsync(() => ToolAsync("backup", "create", Backup, "--topics", $"t{round}")));
            double sent = await BytesOutAsync($"t{round}");
            await ToolAsync("backup", "create", Backup, "--topics", $"t{round}");
            idleBytes += sent > 0 ? await BytesOutAsync($"t{round}") - sent : double.NaN;
            restored.Add(await ReplaceAsync($"t{round}"));
        }

        bool savesFast = Print("backup create", _megabytes, saved) <= Print("kcat -C > file", _megabytes, consumed);
        bool restoresFast = Print("restore", _megabytes, restored) <= Print("kcat -P", _megabytes, produced);
        Console.WriteLine($"a point without new records read {idleBytes} bytes of records");
        return savesFast && restoresFast && idleBytes == 0
            && saved.Concat(restored).All(static run => run.Megabytes < MaxMegabytes);
    }

    private async Task<bool> MeasureLargeAsync()
    {
        int copies = options.Number("--large-mb", 10_000) / _megabytes;
        if (copies == 0)
        {
            return true;
        }

        await CreateAsync("large");
        for (int i = 0; i < copies; i++)
        {
            await ProduceAsync("large");
        }

        Cost saved = await SettledAsync(() => ToolAsync("backup", "create", Backup, "--topics", "large"));
        Print($"backup create, {copies * _megabytes} MB", copies * _megabytes, saved);
        Cost restored = await ReplaceAsync("large");
        Print($"restore, {copies * _megabytes} MB", copies * _megabytes, restored);
        return Math.Max(saved.Megabytes, restored.Megabytes) < MaxMegabytes;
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

    private Task<Cost> ToolAsync(params string[] arguments) =>
        TimeAsync([.. options.Tool, .. arguments, "-b", node.AddressOf(1)]);

    private async Task<double> BytesOutAsync(string topic)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        string metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{node.AdminPortOf(1)}/metrics"));
        return metrics.Split('\n')
            .Where(line => line.StartsWith("kafka_server_brokertopicmetrics_bytesout_total", StringComparison.Ordinal)
                && line.Contains($"\"{topic}\"", StringComparison.Ordinal))
            .Sum(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    private sealed record Cost(double Seconds, double Megabytes);
}
