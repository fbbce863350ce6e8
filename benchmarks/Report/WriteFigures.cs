using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The rate, the CPU time and the latency of writes: with our default, with Kafka's, and with each side's
/// other choice about flushes.</summary>
/// <param name="others">Other checkouts, which flush.</param>
internal sealed class WriteFigures(Side ours, Side kafka, Side[] others, Turns turns, ReplicatedFloor floor)
{
    private const int SingleRecord = 1100;

    // Above it, requests wait for a core so often that the latency describes the machine.
    private const double MaxBusyShare = 0.6;

    private static readonly WriteShape Batches = new(65536, 1, 6);
    private static readonly WriteShape Records = new(SingleRecord, 8, 6);

    private readonly Side[] _sides = [ours, kafka, .. others];

    private readonly Contender[] _contenders =
    [
        .. Contender.Published(ours, kafka), new("KRaftSharp without a flush", ours, false),
        .. others.Select(static side => new Contender(side.Name, side, true)),
    ];

    private readonly Figures _rates =
        new("write-rates", "MB/s", "KRaftSharp", "Kafka", "Kafka with a flush", "lower bound");

    private readonly Figures _costs =
        new("write-costs", "CPU-seconds for each GB", "KRaftSharp", "Kafka", "Kafka with a flush");

    private readonly Figures _unflushed = new("unflushed", "without a flush / with it", "rate", "CPU time");
    private readonly Figures _against = new("against", "the other checkout / this one", "rate", "CPU time");
    private readonly Figures _latency = new("latency", "cluster", "records a second", "p50, ms", "p99, ms");
    private readonly Figures _idle = new("idle", "% of a core", "KRaftSharp", "Kafka");

    /// <summary>Measures the writes to three nodes of our two builds, and returns the ratios of their turns.</summary>
    public static async Task<Figures> CompareBuildsAsync(Side runtime, Side native, Turns turns)
    {
        Contender[] builds = [new(runtime.Name, runtime, true), new(native.Name, native, true)];
        Figures ratios = new("native", "load", "rate, native / .NET runtime", "CPU time, native / .NET runtime");
        await Task.WhenAll(runtime.UpAsync(3), native.UpAsync(3));
        await CompareAsync(Side.Row(3, "write 64 KB batches"), Batches, maxWarmupSeconds: 120);
        await CompareAsync(Side.Row(3, "write single records"), Records, maxWarmupSeconds: 90);
        await Task.WhenAll(runtime.DownAsync(), native.DownAsync());
        return ratios;

        async Task CompareAsync(string row, WriteShape shape, int maxWarmupSeconds)
        {
            List<JsonObject>[] runs = await new WriteRuns(turns, row, shape).MeasureAsync(builds, maxWarmupSeconds);
            ratios.Add(row, RatiosOf(runs[1], runs[0]));
        }
    }

    public async Task<Figures[]> MeasureAsync()
    {
        await MeasureAsync(nodes: 1, latencyRate: 1000);
        await MeasureAsync(nodes: 3, latencyRate: 200);
        Figures[] published = [_rates, _costs, _unflushed, _latency, _idle];
        return others.Length > 0 ? [.. published, _against] : published;
    }

    private static Figure[] RatiosOf(List<JsonObject> runs, List<JsonObject> reference) =>
        [Turns.RatioOf(runs, reference, "mb_s"), Turns.RatioOf(runs, reference, "cpu_s_per_gb")];

    private async Task MeasureAsync(int nodes, int latencyRate)
    {
        await Task.WhenAll(_sides.Select(side => side.UpAsync(nodes)));
        await AddRowAsync(nodes, "64 KB batches", Batches, 240);
        await AddRowAsync(nodes, "1 MB batches", Batches with { BatchBytes = 1_000_000 }, 30);
        await AddRowAsync(nodes, "single records", Records, 90);
        await AddRowAsync(nodes, "single records, 96 partitions", Records with { Partitions = 96 }, 30);
        await MeasureLatencyAsync(nodes, latencyRate);
        turns.Say(Side.Row(nodes, "idle"));
        List<double>[] idle =
            await IdleCpu.PercentsAsync([ours, kafka], turns.Rounds, TimeSpan.FromSeconds(turns.Seconds));
        _idle.Add(Side.Row(nodes, "idle"), idle.Select(Figure.Of));
        await Task.WhenAll(_sides.Select(side => side.DownAsync()));
    }

    private async Task AddRowAsync(int nodes, string load, WriteShape shape, int maxWarmupSeconds)
    {
        string row = Side.Row(nodes, load);
        List<double> floors = [];
        List<JsonObject>[] runs = await new WriteRuns(turns, row, shape).MeasureAsync(
            _contenders, maxWarmupSeconds, nodes == ReplicatedFloor.Nodes ? AddFloorAsync : null);
        _rates.Add(row, [.. Turns.FiguresOf(runs[..3], "mb_s"), Figure.Of(floors.DefaultIfEmpty(double.NaN))]);
        _costs.Add(row, Turns.FiguresOf(runs[..3], "cpu_s_per_gb"));
        _unflushed.Add(row, RatiosOf(runs[3], runs[0]));
        _against.Add(row, RatiosOf(runs[^1], runs[0]));
        Figure[] all = [.. _rates[row], .. _costs[row], .. _unflushed[row], .. _against[row]];
        turns.Say($"{row}: {string.Join(", ", all)}");

        async Task AddFloorAsync(int megabytes) =>
            floors.Add(Turns.Number(await floor.WriteAsync(shape, megabytes), "mb_s"));
    }

    private async Task MeasureLatencyAsync(int nodes, int rate)
    {
        Dictionary<Side, string> topics = [];
        foreach (Side side in _sides)
        {
            topics[side] = await side.CreateTopicAsync();
        }

        string load = Side.Row(nodes, "latency");
        await Contender.WarmAsync(turns, load, _contenders, SendAsync, TimeSpan.FromSeconds(30));
        List<JsonObject>[] runs = await Contender.MeasureAsync(turns, load, _contenders, one => SendAsync(one.Side));
        foreach ((Contender contender, List<JsonObject> own) in _contenders.Zip(runs))
        {
            string row = Side.Row(nodes, contender.Name);
            if (Turns.FigureOf(own, "busy").Median is > MaxBusyShare and var busy)
            {
                _latency.LeaveOut(row, $"It lacked CPU time: the cores were busy for {100 * busy:F0} % of its runs");
            }
            else
            {
                _latency.Add(
                    row, [Figure.Of(rate), Turns.FigureOf(own, "ack_p50_ms"), Turns.FigureOf(own, "ack_p99_ms")]);
            }
        }

        async Task<JsonObject> SendAsync(Side side)
        {
            MachineTime machine = new();
            JsonObject run = await side.LoadAsync(
                "latency", "--topic", topics[side], "--rate", $"{rate}", "--seconds", $"{turns.Seconds}",
                "--warmup", "1");
            run["busy"] = machine.BusyShare();
            return run;
        }
    }
}
