using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The measurements of the brokers. The first side is KRaftSharp, the second Apache Kafka.</summary>
internal sealed class BrokerFigures(Side[] sides, Turns turns)
{
    public const string Batches = "write 64 KB batches";
    public const string SingleRecords = "write single records";
    public const string Reads = "read";
    public const string LeaderKilled = "A leader is killed";

    private const int Rate = 1000;
    private const int MaxMegabytes = 1500;

    private readonly Dictionary<(Side, string), double> _megabytesPerSecond = [];

    public Figures Throughput { get; } = new(
        "throughput", "load", "KRaftSharp, MB/s", "Kafka, MB/s", "KRaftSharp, CPU-s/GB", "Kafka, CPU-s/GB");

    public Figures Latency { get; } = new("latency", "cluster", "p50, ms", "p99, ms", "p99.9, ms");

    public Figures Start { get; } = new(
        "start", "one node", "start until the first record, ms", "resident memory, MB", "private memory, MB");

    public Figures Idle { get; } = new("idle", "% of a core", "KRaftSharp", "Kafka");

    public Figures Failover { get; } = new("failover", "three nodes", "KRaftSharp, ms", "Kafka, ms");

    public static string Row(int nodes, string load) => $"{(nodes == 1 ? "One node" : "Three nodes")}, {load}";

    /// <summary>Measures new clusters of the given size, and stops them.</summary>
    public async Task MeasureClustersAsync(int nodes)
    {
        List<JsonObject> cold = [];
        foreach (Side side in sides)
        {
            turns.Say($"{Row(nodes, side.Name)}: start, and a run without warm-up");
            await side.UpAsync(nodes);
            cold.Add(await ProduceAsync(side, megabytes: 100 * turns.Seconds, batchBytes: 65536));
        }

        await MeasureThroughputAsync(Row(nodes, Batches), side => ProduceForAWhileAsync(side, 65536), 360);
        AddThroughput(Row(nodes, "the same without warm-up"), [.. cold.Select(run => new List<JsonObject> { run })]);
        await MeasureThroughputAsync(Row(nodes, SingleRecords), side => ProduceForAWhileAsync(side, 1), 240);
        await MeasureReadsAsync(nodes);
        await MeasureLatencyAsync(nodes);
        turns.Say(Row(nodes, "idle"));
        List<double>[] idle = await IdleCpu.PercentsAsync(sides, turns.Rounds, TimeSpan.FromSeconds(2 * turns.Seconds));
        Idle.Add(Row(nodes, "idle"), idle.Select(percents => percents.Median()));
        if (nodes > 1)
        {
            List<JsonObject>[] runs =
                await turns.MeasureAsync("Failover", sides, side => side.LoadAsync("failover", "--rounds", "1"));
            Failover.Add(LeaderKilled, Medians(runs, "leader_max_ms"));
            Failover.Add("The active controller is killed", Medians(runs, "controller_max_ms"));
        }

        await Task.WhenAll(sides.Select(side => side.DownAsync()));
    }

    public async Task MeasureStartAsync(Side[] starters)
    {
        foreach (Side side in starters)
        {
            await side.UpAsync(1);
        }

        List<JsonObject>[] runs = await turns.MeasureAsync("Start", starters, async side =>
        {
            JsonObject run = await side.LoadAsync("restart", "--rounds", "1");
            await Task.Delay(TimeSpan.FromSeconds(turns.Seconds + 2));
            using Process node = Process.GetProcessById(side.Pids[0]);
            run["idle_mb"] = node.WorkingSet64 / 1e6;
            run["private_mb"] = PrivateBytesOf(node.Id) / 1e6;
            return run;
        });
        foreach ((Side side, List<JsonObject> own) in starters.Zip(runs))
        {
            string[] figures = ["start_max_ms", "idle_mb", "private_mb"];
            Start.Add(side.Name, figures.Select(figure => Turns.Median(own, figure)));
            await side.DownAsync();
        }
    }

    /// <summary>Returns the resident memory that no file on a disk backs.</summary>
    /// <remarks><see cref="Process.PrivateMemorySize64"/> also counts pages that were never used. .NET keeps compiled
    /// code in shared memory, which no other process maps.</remarks>
    private static long PrivateBytesOf(int pid) => File.ReadLines($"/proc/{pid}/status")
        .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
        .Where(words => words is ["RssAnon:" or "RssShmem:", _, "kB"])
        .Sum(words => 1024 * long.Parse(words[1], CultureInfo.InvariantCulture));

    private static IEnumerable<double> Medians(List<JsonObject>[] runs, string figure) =>
        runs.Select(own => Turns.Median(own, figure));

    private static async Task<JsonObject> ProduceAsync(Side side, int megabytes, int batchBytes)
    {
        string topic = await side.CreateTopicAsync();
        JsonObject run = await WriteAsync(side, topic, megabytes, batchBytes);
        await side.DeleteTopicAsync(topic);
        return run;
    }

    private static Task<JsonObject> WriteAsync(Side side, string topic, int megabytes, int batchBytes) =>
        side.LoadAsync(
            "produce", "--topic", topic, "--record", "1000", "--batch", $"{batchBytes}", "--mb", $"{megabytes}");

    // The size follows the side's last rate, so that a fast and a slow side both get runs of a useful length.
    private async Task<JsonObject> ProduceForAWhileAsync(Side side, int batchBytes)
    {
        (Side, string) key = (side, $"{side.Nodes} {batchBytes}");
        double megabytes = _megabytesPerSecond.GetValueOrDefault(key, batchBytes > 1 ? 20 : 1) * turns.Seconds;
        JsonObject run = await ProduceAsync(side, (int)Math.Clamp(megabytes, 1, MaxMegabytes / side.Nodes), batchBytes);
        _megabytesPerSecond[key] = Turns.Number(run, "mb_s");
        return run;
    }

    private async Task MeasureThroughputAsync(string row, Func<Side, Task<JsonObject>> run, int maxWarmupSeconds)
    {
        await turns.WarmAsync(row, sides, run, TimeSpan.FromSeconds(maxWarmupSeconds));
        AddThroughput(row, await turns.MeasureAsync(row, sides, run));
    }

    private void AddThroughput(string row, List<JsonObject>[] runs) =>
        Throughput.Add(row, [.. Medians(runs, "mb_s"), .. Medians(runs, "cpu_s_per_gb")]);

    private async Task MeasureReadsAsync(int nodes)
    {
        Dictionary<Side, string> topics = [];
        foreach (Side side in sides)
        {
            topics[side] = await side.CreateTopicAsync();
            await WriteAsync(side, topics[side], 100 * turns.Seconds, 65536);
        }

        await MeasureThroughputAsync(Row(nodes, Reads), side => ReadForAWhileAsync(side, topics[side]), 120);
        await Task.WhenAll(sides.Select(side => side.DeleteTopicAsync(topics[side])));
    }

    // One pass over the topic lasts only a few ticks of the CPU clock.
    private async Task<JsonObject> ReadForAWhileAsync(Side side, string topic)
    {
        List<JsonObject> passes = [];
        for (TimeSpan end = turns.Elapsed + TimeSpan.FromSeconds(turns.Seconds / 2.0); turns.Elapsed < end;)
        {
            passes.Add(await side.LoadAsync("fetch", "--topic", topic));
        }

        return new JsonObject
        {
            ["mb_s"] = passes.Count / passes.Sum(pass => 1 / Turns.Number(pass, "mb_s")),
            ["cpu_s_per_gb"] = passes.Average(pass => Turns.Number(pass, "cpu_s_per_gb")),
        };
    }

    private async Task MeasureLatencyAsync(int nodes)
    {
        Dictionary<Side, string> topics = [];
        foreach (Side side in sides)
        {
            topics[side] = await side.CreateTopicAsync();
        }

        string load = Row(nodes, "latency");
        await turns.WarmAsync(load, sides, side => SendAsync(side, turns.Seconds), TimeSpan.FromSeconds(180));
        List<JsonObject>[] runs = await turns.MeasureAsync(load, sides, side => SendAsync(side, 2 * turns.Seconds));
        foreach ((Side side, List<JsonObject> own) in sides.Zip(runs))
        {
            string[] percentiles = ["ack_p50_ms", "ack_p99_ms", "ack_p999_ms"];
            Latency.Add(Row(nodes, side.Name), percentiles.Select(figure => Turns.Median(own, figure)));
        }

        Task<JsonObject> SendAsync(Side side, int seconds) => side.LoadAsync(
            "latency", "--topic", topics[side], "--rate", $"{Rate}", "--seconds", $"{seconds}", "--warmup", "1");
    }
}
