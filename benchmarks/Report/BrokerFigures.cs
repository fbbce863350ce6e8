using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The measurements of the brokers. The first side is KRaftSharp, the second its rival.</summary>
internal sealed class BrokerFigures(Side[] sides, Turns turns)
{
    private const int MaxMegabytes = 1500;

    // Above it, requests wait for a core so often that the latency describes the machine.
    private const double MaxBusyShare = 0.6;

    private readonly Dictionary<(Side, string), double> _megabytesPerSecond = [];

    public Figures Throughput { get; } = new(
        "throughput", "load", "KRaftSharp, MB/s", "Kafka, MB/s", "KRaftSharp, CPU-s/GB", "Kafka, CPU-s/GB");

    public Figures Latency { get; } = new("latency", "cluster", "records a second", "p50, ms", "p99, ms");

    public Figures Idle { get; } = new("idle", "% of a core", "KRaftSharp", "Kafka");

    public static string Row(int nodes, string load) => $"{(nodes == 1 ? "One node" : "Three nodes")}, {load}";

    /// <summary>Measures the writes to three nodes of our two builds, and returns the ratios of their turns.</summary>
    public static async Task<Figures> CompareBuildsAsync(Side runtime, Side native, Turns turns)
    {
        BrokerFigures builds = new([runtime, native], turns);
        Figures ratios = new("native", "load", "rate, native / .NET runtime", "CPU time, native / .NET runtime");
        await Task.WhenAll(runtime.UpAsync(3), native.UpAsync(3));
        await CompareAsync(Row(3, "write 64 KB batches"), batchBytes: 65536, maxWarmupSeconds: 120);
        await CompareAsync(Row(3, "write single records"), batchBytes: 1, maxWarmupSeconds: 90);
        await Task.WhenAll(runtime.DownAsync(), native.DownAsync());
        return ratios;

        async Task CompareAsync(string row, int batchBytes, int maxWarmupSeconds)
        {
            List<JsonObject>[] runs = await builds.WarmAndMeasureAsync(
                row, side => builds.ProduceForAWhileAsync(side, batchBytes), maxWarmupSeconds);
            ratios.Add(row, [RatioOf(runs, "mb_s"), RatioOf(runs, "cpu_s_per_gb")]);
        }

        static Figure RatioOf(List<JsonObject>[] runs, string name) =>
            Figure.Of(runs[0].Zip(runs[1], (first, second) => Turns.Number(second, name) / Turns.Number(first, name)));
    }

    /// <summary>Measures new clusters of the given size, and stops them.</summary>
    public async Task MeasureClustersAsync(int nodes)
    {
        Dictionary<Side, string> oldTopics = [];
        List<JsonObject> cold = [];
        await Task.WhenAll(sides.Select(side => side.UpAsync(nodes)));
        foreach (Side side in sides)
        {
            turns.Say($"{Row(nodes, side.Name)}: a run without warm-up");
            oldTopics[side] = await side.CreateTopicAsync();
            cold.Add(await side.WriteAsync(oldTopics[side], 100 * turns.Seconds, 65536));
        }

        await MeasureThroughputAsync(
            Row(nodes, "write 64 KB batches"), side => ProduceForAWhileAsync(side, 65536), 240);
        AddThroughput(Row(nodes, "the same without warm-up"), [.. cold.Select(run => new List<JsonObject> { run })]);
        await MeasureThroughputAsync(
            Row(nodes, "write 1 MB batches"), side => ProduceForAWhileAsync(side, 1_000_000), 60);
        await MeasureThroughputAsync(Row(nodes, "write single records"), side => ProduceForAWhileAsync(side, 1), 90);

        // Followers take no part in a read.
        if (nodes == 1)
        {
            await MeasureThroughputAsync(
                Row(nodes, "read records older than 30 s"), side => ReadForAWhileAsync(side, oldTopics[side]), 90);
            string row = Row(nodes, "read new records");
            AddThroughput(row, await turns.MeasureAsync(row, sides, ReadNewAsync));
        }

        await MeasureLatencyAsync(nodes, rate: nodes == 1 ? 1000 : 200);
        turns.Say(Row(nodes, "idle"));
        List<double>[] idle = await IdleCpu.PercentsAsync(sides, turns.Rounds, TimeSpan.FromSeconds(2 * turns.Seconds));
        Idle.Add(Row(nodes, "idle"), idle.Select(Figure.Of));
        await Task.WhenAll(sides.Select(side => side.DownAsync()));
    }

    // The size follows the side's last rate, so that a fast and a slow side both get runs of a useful length.
    private async Task<JsonObject> ProduceForAWhileAsync(Side side, int batchBytes)
    {
        (Side, string) key = (side, $"{side.Nodes} {batchBytes}");
        double megabytes = _megabytesPerSecond.GetValueOrDefault(key, batchBytes > 1 ? 20 : 1) * turns.Seconds;
        string topic = await side.CreateTopicAsync();
        JsonObject run =
            await side.WriteAsync(topic, (int)Math.Clamp(megabytes, 1, MaxMegabytes / side.Nodes), batchBytes);
        await side.DeleteTopicAsync(topic);
        _megabytesPerSecond[key] = Turns.Number(run, "mb_s");
        return run;
    }

    private async Task MeasureThroughputAsync(string row, Func<Side, Task<JsonObject>> run, int maxWarmupSeconds) =>
        AddThroughput(row, await WarmAndMeasureAsync(row, run, maxWarmupSeconds));

    private async Task<List<JsonObject>[]> WarmAndMeasureAsync(
        string row, Func<Side, Task<JsonObject>> run, int maxWarmupSeconds)
    {
        await turns.WarmAsync(row, sides, run, TimeSpan.FromSeconds(maxWarmupSeconds));
        return await turns.MeasureAsync(row, sides, run);
    }

    private void AddThroughput(string row, List<JsonObject>[] runs)
    {
        Throughput.Add(row, [.. Turns.FiguresOf(runs, "mb_s"), .. Turns.FiguresOf(runs, "cpu_s_per_gb")]);
        turns.Say($"{row}: {string.Join(", ", Throughput[row])}");
    }

    private async Task<JsonObject> ReadNewAsync(Side side)
    {
        string topic = await side.CreateTopicAsync();
        await side.WriteAsync(topic, 100 * turns.Seconds, 65536);
        JsonObject run = await ReadForAWhileAsync(side, topic);
        await side.DeleteTopicAsync(topic);
        return run;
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

    private async Task MeasureLatencyAsync(int nodes, int rate)
    {
        Dictionary<Side, string> topics = [];
        foreach (Side side in sides)
        {
            topics[side] = await side.CreateTopicAsync();
        }

        // Each side has a row of its own in this table.
        foreach (Side side in sides)
        {
            await turns.WarmAsync(
                Row(nodes, side.Name), [side], own => SendAsync(own, turns.Seconds), TimeSpan.FromSeconds(60));
        }

        string load = Row(nodes, "latency");
        List<JsonObject>[] runs = await turns.MeasureAsync(load, sides, side => SendAsync(side, 2 * turns.Seconds));
        (Side busiest, Figure busy) = sides.Zip(Turns.FiguresOf(runs, "busy")).MaxBy(pair => pair.Second.Median);
        if (busy.Median > MaxBusyShare)
        {
            Latency.LeaveOut(
                load, $"{busiest.Name} lacked CPU time: the cores were busy for {100 * busy.Median:F0} % of its runs");
            return;
        }

        foreach ((Side side, List<JsonObject> own) in sides.Zip(runs))
        {
            string[] percentiles = ["ack_p50_ms", "ack_p99_ms"];
            Latency.Add(
                Row(nodes, side.Name),
                [Figure.Of(rate), .. percentiles.Select(figure => Turns.FigureOf(own, figure))]);
        }

        async Task<JsonObject> SendAsync(Side side, int seconds)
        {
            MachineTime machine = new();
            JsonObject run = await side.LoadAsync(
                "latency", "--topic", topics[side], "--rate", $"{rate}", "--seconds", $"{seconds}", "--warmup", "1");
            run["busy"] = machine.BusyShare();
            return run;
        }
    }
}
