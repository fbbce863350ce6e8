using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The start of one node, and its memory after it has served clients.</summary>
internal static class StartFigures
{
    public static async Task<Figures> MeasureAsync(Side[] sides, Turns turns)
    {
        Figures table = new(
            "start", "one node", "start until the first record, ms", "resident memory, MB", "private memory, MB");
        await Task.WhenAll(sides.Select(side => side.UpAsync(1)));
        List<JsonObject>[] runs = await turns.MeasureAsync("Start", sides, async side =>
        {
            JsonObject run = await side.LoadAsync("restart", "--rounds", "1");
            string topic = await side.CreateTopicAsync();
            await side.WriteAsync(topic, megabytes: 100, batchBytes: 4096);
            await side.LoadAsync("fetch", "--topic", topic);
            await side.ReadMetricsAsync();
            NodeMemory memory = NodeMemory.Of(side.PidOf(1));
            run["resident_mb"] = memory.ResidentMb;
            run["private_mb"] = memory.PrivateMb;
            await side.DeleteTopicAsync(topic);
            return run;
        }, Turns.FewRounds);
        foreach ((Side side, List<JsonObject> own) in sides.Zip(runs))
        {
            string[] figures = ["start_max_ms", "resident_mb", "private_mb"];
            table.Add(side.Name, figures.Select(figure => Turns.FigureOf(own, figure)));
            await side.DownAsync();
        }

        return table;
    }
}
