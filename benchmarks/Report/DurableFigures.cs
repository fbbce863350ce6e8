using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>Writes that three replicas flush before the acknowledgement, beside the same job in C.</summary>
internal sealed class DurableFigures(Side[] sides, Turns turns, ReplicatedFloor floor)
{
    public const string SingleRecords = "Single records, 8 connections, 6 partitions";

    private const int Nodes = 3;
    private const int LatencyRate = 200;

    private readonly Figures _throughput = new(
        "durable", ["MB/s with `flush.messages=1`", .. sides.Select(side => side.Name), "lower bound"]);

    private readonly Figures _latency = new("durable-latency", $"{LatencyRate} records a second", "p50, ms", "p99, ms");

    public async Task<Figures[]> MeasureAsync()
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(Nodes, ["log.flush.interval.messages=1"], [])));
        await MeasureThroughputAsync("64 KB batches, 6 partitions", new WriteShape(65536, 1, 6), 90);
        await MeasureThroughputAsync(SingleRecords, new WriteShape(1100, 8, 6), 60);
        await MeasureThroughputAsync("The same, 96 partitions", new WriteShape(1100, 8, 96), 30);
        await MeasureLatencyAsync();
        await Task.WhenAll(sides.Select(side => side.DownAsync()));
        return [_throughput, _latency];
    }

    // Each side keeps one topic for a row, so that no deletion falls into another side's run.
    private async Task MeasureThroughputAsync(string row, WriteShape shape, int maxWarmupSeconds)
    {
        Dictionary<Side, JsonObject> last = [];
        foreach (Side side in sides)
        {
            last[side] = await side.LoadAsync("produce", [.. shape.Options, "--mb", "1"]);
        }

        await turns.WarmAsync(row, sides, WriteAsync, TimeSpan.FromSeconds(maxWarmupSeconds));
        List<JsonObject> floors = [];
        List<JsonObject>[] runs = await turns.MeasureAsync(row, sides, async side =>
        {
            if (side == sides[0])
            {
                floors.Add(await floor.WriteAsync(shape, MegabytesFor(floors.LastOrDefault(last[side]))));
            }

            return await WriteAsync(side);
        });
        _throughput.Add(row, Turns.FiguresOf([.. runs, floors], "mb_s"));
        turns.Say($"{row}: {string.Join(", ", _throughput[row])}");

        async Task<JsonObject> WriteAsync(Side side) => last[side] = await side.LoadAsync(
            "produce",
            [.. shape.Options, "--topic", (string)last[side]["topic"]!, "--mb", $"{MegabytesFor(last[side])}"]);
    }

    private int MegabytesFor(JsonObject earlier) =>
        (int)Math.Clamp(Turns.Number(earlier, "mb_s") * turns.Seconds, 1, 100);

    private async Task MeasureLatencyAsync()
    {
        string[] load = ["--record", "1000", "--rate", $"{LatencyRate}", "--readers", "0", "--topic", "latency"];
        List<JsonObject> floors = [];
        List<JsonObject>[] runs = await turns.MeasureAsync("latency with flushes", sides, async side =>
        {
            if (side == sides[0])
            {
                floors.Add(await floor.SendAsync(LatencyRate, 2 * turns.Seconds));
            }

            return await side.LoadAsync("latency", [.. load, "--seconds", $"{2 * turns.Seconds}", "--warmup", "1"]);
        });
        foreach ((string name, List<JsonObject> own) in sides.Select(side => side.Name).Append("Lower bound").Zip(
            [.. runs, floors]))
        {
            _latency.Add(name, [Turns.FigureOf(own, "ack_p50_ms"), Turns.FigureOf(own, "ack_p99_ms")]);
        }
    }
}
