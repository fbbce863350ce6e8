using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The time without service when one of three nodes fails.</summary>
internal static class FailoverFigures
{
    public const string LeaderKilled = "A leader is killed";
    public const string LeaderSilent = "A leader is unresponsive";

    public static async Task<Figures> MeasureAsync(Side[] sides, Turns turns)
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(3)));
        List<JsonObject>[] silences = await RunAsync("silence");
        List<JsonObject>[] kills = await RunAsync("failover");
        await Task.WhenAll(sides.Select(side => side.DownAsync()));
        Figures table = new("failover", "three nodes", "KRaftSharp, ms", "Kafka, ms");
        table.Add(LeaderKilled, Turns.FiguresOf(kills, "leader_max_ms"));
        table.Add(LeaderSilent, Turns.FiguresOf(silences, "leader_max_ms"));
        table.Add("The active controller is killed", Turns.FiguresOf(kills, "controller_max_ms"));
        return table;

        Task<List<JsonObject>[]> RunAsync(string load) =>
            turns.MeasureAsync(load, sides, side => side.LoadAsync(load, "--rounds", "1"), Turns.FewRounds);
    }
}
