using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The runs of one row of writes.</summary>
internal sealed class WriteRuns(Turns turns, string row, WriteShape shape)
{
    // For all replicas together. It fits into the page cache, so a side that does not flush never waits for the disk.
    private const int MaxMegabytes = 600;

    private readonly Dictionary<(Side, bool Flushes), JsonObject> _last = [];
    private readonly Dictionary<Side, string> _topics = [];

    /// <summary>Warms the clusters up, and returns the runs of each contender.</summary>
    /// <param name="afterFirst">Runs after each run of the first contender, and gets its megabytes.</param>
    public async Task<List<JsonObject>[]> MeasureAsync(
        Contender[] contenders, int maxWarmupSeconds, Func<int, Task>? afterFirst = null)
    {
        await Contender.WarmAsync(turns, row, contenders, WarmAsync, TimeSpan.FromSeconds(maxWarmupSeconds));

        // Each side keeps one topic now, so that no deletion falls into another side's run.
        foreach (Side side in contenders.Select(static one => one.Side).Distinct())
        {
            _topics[side] = await CreateTopicAsync(side);
        }

        List<JsonObject>[] runs = await Contender.MeasureAsync(turns, row, contenders, async contender =>
        {
            int megabytes = MegabytesFor(contender.Side);
            JsonObject run = await WriteAsync(contender.Side, megabytes);
            if (contender == contenders[0] && afterFirst is not null)
            {
                await afterFirst(megabytes);
            }

            return run;
        });
        foreach ((Side side, string topic) in _topics)
        {
            await side.DeleteTopicAsync(topic);
        }

        return runs;
    }

    // The size follows the last rate, so that a fast and a slow side both get runs of a useful length.
    private int MegabytesFor(Side side) => _last.TryGetValue((side, side.Flushes), out JsonObject? earlier)
        ? (int)Math.Clamp(Turns.Number(earlier, "mb_s") * turns.Seconds / 2, 1, MaxMegabytes / side.Nodes)
        : 1;

    private async Task<string> CreateTopicAsync(Side side) =>
        (string)(await side.LoadAsync("produce", [.. shape.Options, "--mb", "1"]))["topic"]!;

    private async Task<JsonObject> WarmAsync(Side side)
    {
        string topic = await CreateTopicAsync(side);
        JsonObject run = await LoadAsync(side, topic, 2 * MegabytesFor(side));
        await side.DeleteTopicAsync(topic);
        return run;
    }

    private async Task<JsonObject> LoadAsync(Side side, string topic, int megabytes) => _last[(side, side.Flushes)] =
        await side.LoadAsync("produce", [.. shape.Options, "--topic", topic, "--mb", $"{megabytes}"]);

    private async Task<JsonObject> WriteAsync(Side side, int megabytes)
    {
        CpuMeter meter = new(side);
        JsonObject run = await LoadAsync(side, _topics[side], megabytes);
        run["cpu_s_per_gb"] = meter.Stop() * 1000 / megabytes;

        // Otherwise each run would write to memory that a virtual machine has never used, which costs much more.
        string folders = $"{_topics[side]}-*";
        foreach (string folder in Directory.GetDirectories(side.Data, folders, SearchOption.AllDirectories))
        {
            LinuxFiles.Evict(folder, "*.log");
        }

        return run;
    }
}
