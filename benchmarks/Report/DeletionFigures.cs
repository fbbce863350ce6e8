using System.Diagnostics;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The delays of a producer and of metadata changes while three nodes delete a large topic.</summary>
internal sealed class DeletionFigures(Side[] sides, Turns turns, int megabytes)
{
    private const int Nodes = 3;
    private const int WindowSeconds = 8;

    public async Task<Figures> MeasureAsync()
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(Nodes)));
        foreach (Side side in sides)
        {
            turns.Say($"deletion: {side.Name} warms up");
            await WatchAsync(side, deleted: null);
            await WatchAsync(side, await side.CreateTopicAsync());
        }

        List<JsonObject>[] calm =
            await turns.MeasureAsync("calm", sides, side => WatchAsync(side, null), Turns.FewRounds);
        List<JsonObject>[] runs = await turns.MeasureAsync("deletion", sides, DeleteAsync, Turns.FewRounds);
        await Task.WhenAll(sides.Select(side => side.DownAsync()));
        Figures table = new(
            "deletion", "ms", "p99 of a record", "slowest record", "slowest metadata change");
        foreach ((int index, Side side) in sides.Index())
        {
            string[] keys = ["ack_p99_ms", "ack_max_ms", "change_max"];
            table.Add($"{side.Name}, idle", keys.Select(key => Turns.FigureOf(calm[index], key)));
            table.Add($"{side.Name}, deleting", keys.Select(key => Turns.FigureOf(runs[index], key)));
        }

        return table;
    }

    /// <summary>Runs a producer and a series of metadata changes, and deletes a topic as they begin.</summary>
    private static async Task<JsonObject> WatchAsync(Side side, string? deleted)
    {
        Task<JsonObject> producer = Task.Run(() => side.LoadAsync(
            "latency", "--topic", "plain", "--record", "1000", "--rate", "200", "--readers", "0", "--warmup", "1",
            "--seconds", $"{WindowSeconds}"));
        await Task.Delay(TimeSpan.FromSeconds(1.2));
        await using KafkaAdmin admin = side.OpenAdmin();
        await ChangeAsync(0);
        if (deleted is not null)
        {
            await admin.Topics.DeleteAsync([deleted]);
        }

        TimeSpan slowest = TimeSpan.Zero;
        for (int change = 1; !producer.IsCompleted; change++)
        {
            long start = Stopwatch.GetTimestamp();
            await ChangeAsync(change);
            slowest = TimeSpan.FromTicks(Math.Max(slowest.Ticks, Stopwatch.GetElapsedTime(start).Ticks));
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }

        JsonObject run = await producer;
        run["change_max"] = slowest.TotalMilliseconds;
        return run;

        Task ChangeAsync(int change) => admin.Configs.AlterAsync(
            ConfigResource.Topic("plain"), [ConfigChange.Set("retention.ms", $"{86_400_000 + change}")]);
    }

    private static async Task SettleDiskAsync()
    {
        using Process sync = Process.Start("sync");
        await sync.WaitForExitAsync();
    }

    private async Task<JsonObject> DeleteAsync(Side side)
    {
        string topic = await side.CreateTopicAsync();
        await side.WriteAsync(topic, megabytes, 1_000_000);
        await SettleDiskAsync(); // records that are only in memory have no blocks to free
        JsonObject run = await WatchAsync(side, topic);

        // A side must not look calm because it deletes after its run.
        return Directory.GetDirectories(side.Data, $"{topic}-*", SearchOption.AllDirectories) is [var left, ..]
            ? throw new IOException($"{side.Name} has not deleted {left} within {WindowSeconds} seconds")
            : run;
    }
}
