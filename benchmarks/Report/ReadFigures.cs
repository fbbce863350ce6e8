using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The rate and the CPU time of reads from one node. Followers take no part in a read.</summary>
internal sealed class ReadFigures(Side[] sides, Turns turns)
{
    private readonly Figures _table =
        new("reads", "load", "KRaftSharp, MB/s", "Kafka, MB/s", "KRaftSharp, CPU-s/GB", "Kafka, CPU-s/GB");

    public async Task<Figures> MeasureAsync()
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(1)));
        Dictionary<Side, string> topics = [];
        foreach (Side side in sides)
        {
            topics[side] = await FillAsync(side);
        }

        const string Old = "Records older than 30 s";
        await Task.Delay(TimeSpan.FromSeconds(15 * turns.Seconds));
        await turns.WarmAsync(Old, sides, side => ReadAsync(side, topics[side]), TimeSpan.FromSeconds(90));
        await AddRowAsync(Old, side => ReadAsync(side, topics[side]));
        await AddRowAsync("New records", ReadNewAsync);
        await Task.WhenAll(sides.Select(side => side.DownAsync()));
        return _table;
    }

    private async Task AddRowAsync(string row, Func<Side, Task<JsonObject>> run)
    {
        List<JsonObject>[] runs = await turns.MeasureAsync(row, sides, run);
        _table.Add(row, [.. Turns.FiguresOf(runs, "mb_s"), .. Turns.FiguresOf(runs, "cpu_s_per_gb")]);
    }

    private async Task<string> FillAsync(Side side)
    {
        string topic = await side.CreateTopicAsync();
        await side.WriteAsync(topic, 100 * turns.Seconds, 65536);
        return topic;
    }

    private async Task<JsonObject> ReadNewAsync(Side side)
    {
        string topic = await FillAsync(side);
        JsonObject run = await ReadAsync(side, topic);
        await side.DeleteTopicAsync(topic);
        return run;
    }

    // One pass over the topic lasts only a few ticks of the CPU clock.
    private async Task<JsonObject> ReadAsync(Side side, string topic)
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
}
