using System.Text.Json.Nodes;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>A cluster that either flushes before it acknowledges, or does not. Two contenders can take turns on one
/// cluster, so that they share its warm-up.</summary>
internal sealed record Contender(string Name, Side Side, bool Flushes)
{
    /// <summary>Returns our default, Kafka's default, and Kafka with our guarantee.</summary>
    public static Contender[] Published(Side ours, Side kafka) =>
        [new("KRaftSharp", ours, true), new("Kafka", kafka, false), new("Kafka with a flush", kafka, true)];

    /// <summary>Warms up the clusters of the contenders.</summary>
    /// <remarks>A JVM compiles its code again when it first meets the other choice, and that would fall into the
    /// measured runs. So every third run has the choice of a cluster's last contender.</remarks>
    public static async Task WarmAsync(
        Turns turns, string row, Contender[] contenders, Func<Side, Task<JsonObject>> run, TimeSpan limit)
    {
        foreach (IGrouping<Side, Contender> own in contenders.GroupBy(static one => one.Side))
        {
            int runs = 0;
            await turns.WarmAsync(row, [own.Key], RunAsync, limit);

            async Task<JsonObject> RunAsync(Side side)
            {
                await side.SetFlushAsync((runs++ % 3 == 0 ? own.Last() : own.First()).Flushes);
                return await run(side);
            }
        }
    }

    /// <summary>Returns the runs of each contender.</summary>
    public static Task<List<JsonObject>[]> MeasureAsync(
        Turns turns, string row, Contender[] contenders, Func<Contender, Task<JsonObject>> run) =>
        turns.MeasureAsync(row, contenders, async contender =>
        {
            await contender.Side.SetFlushAsync(contender.Flushes);
            return await run(contender);
        });
}
