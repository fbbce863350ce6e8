using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>A cluster that either flushes before it acknowledges, or does not. Two contenders can take turns on one
/// cluster, so that they share its warm-up.</summary>
internal sealed record Contender(string Name, Side Side, bool Flushes)
{
    /// <summary>Returns our default, Kafka's default, and Kafka with our guarantee.</summary>
    public static Contender[] Published(Side ours, Side kafka) =>
        [new("KRaftSharp", ours, true), new("Kafka", kafka, false), new("Kafka with a flush", kafka, true)];

    /// <summary>Returns the runs of each contender, after one round that warms the code for its choice.</summary>
    public static async Task<List<JsonObject>[]> MeasureAsync(
        Turns turns, string row, Contender[] contenders, Func<Contender, Task<JsonObject>> run)
    {
        await turns.MeasureAsync(row, contenders, RunAsync, maxRounds: 1);
        List<JsonObject>[] runs = await turns.MeasureAsync(row, contenders, RunAsync);
        foreach (Side side in contenders.Select(static one => one.Side).Distinct())
        {
            await side.SetFlushAsync(!side.IsKafka);
        }

        return runs;

        async Task<JsonObject> RunAsync(Contender contender)
        {
            await contender.Side.SetFlushAsync(contender.Flushes);
            return await run(contender);
        }
    }
}
