using System.Globalization;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The CPU time of one node for one record, while its only reader follows many partitions, of which all but
/// one are quiet.</summary>
/// <param name="data">A directory on the disk of the nodes.</param>
internal sealed class WideFigures(Side[] sides, Turns turns, string root, string data)
{
    private const int FloorRecords = 2000;
    private const string Reader = "alice";

    // A controller rejects a request that needs more than 10,000 metadata records.
    private const int CreatedAtOnce = 5000;

    private readonly Figures _table =
        new("wide", ["CPU microseconds for each record", .. sides.Select(side => side.Name), "lower bound"]);

    private readonly CProgram _floor = new(Path.Combine(root, "benchmarks/Least/wide.c"), Path.Combine(data, "wide"));

    public async Task<Figures> MeasureAsync(bool isQuick)
    {
        await MeasureAsync(isSecure: false, isQuick ? [1, 200] : [1, 200, 2000, 10_000]);
        await MeasureAsync(isSecure: true, isQuick ? [200] : [1, 2000]);
        return _table;
    }

    private async Task MeasureAsync(bool isSecure, int[] sizes)
    {
        await Task.WhenAll(sides.Select(side => side.UpAsync(1, isSecure ? ["--secure"] : [])));
        foreach (int partitions in sizes)
        {
            string topic = $"wide-{partitions}";
            foreach (Side side in sides)
            {
                await using KafkaAdmin admin = side.OpenAdmin();
                if (isSecure)
                {
                    await admin.Acls.CreateAsync(
                    [
                        new(AclResourceType.Topic, topic, $"User:{Reader}", AclOperation.All),
                        new(AclResourceType.Group, topic, $"User:{Reader}", AclOperation.Read),
                    ]);
                }

                await admin.Topics.CreateAsync(
                    new NewTopic(topic) { Partitions = Math.Min(partitions, CreatedAtOnce) });
                if (partitions > CreatedAtOnce)
                {
                    await admin.Topics.CreatePartitionsAsync(topic, partitions);
                }
            }

            await AddRowAsync(topic, partitions, isSecure, hasSession: true);
            await AddRowAsync(topic, partitions, isSecure, hasSession: false);
        }

        await Task.WhenAll(sides.Select(side => side.DownAsync()));
    }

    private async Task AddRowAsync(string topic, int partitions, bool isSecure, bool hasSession)
    {
        string row = string.Create(
            CultureInfo.InvariantCulture,
            $"{partitions:N0}, {(hasSession ? "with" : "without")} a session{(isSecure ? ", TLS and ACLs" : "")}");
        Dictionary<Side, WideLoad> loads = sides.ToDictionary(side => side, side => new WideLoad(
            topic, partitions, side.ConfigOf(Reader, "conf"), hasSession ? side.ConfigOf(Reader) : null));
        await turns.WarmAsync(row, sides, RunAsync, TimeSpan.FromSeconds(60));
        List<JsonObject>[] runs = await turns.MeasureAsync(row, sides, RunAsync);
        foreach (WideLoad load in loads.Values)
        {
            await load.DisposeAsync();
        }

        // With a session, the unavoidable work is that for one partition.
        Figure floor = isSecure ? Figure.Of(double.NaN) : await FloorAsync(hasSession ? 1 : partitions);
        _table.Add(row, [.. Turns.FiguresOf(runs, "cpu_us"), floor]);
        turns.Say($"{row}: {string.Join(", ", _table[row])}");

        async Task<JsonObject> RunAsync(Side side)
        {
            await loads[side].PassAsync();
            CpuMeter meter = new(side);
            int records = 0;
            for (TimeSpan end = turns.Elapsed + TimeSpan.FromSeconds(turns.Seconds); turns.Elapsed < end; records++)
            {
                await loads[side].PassAsync();
            }

            double each = 1e6 * meter.Stop() / records;
            return new JsonObject { ["cpu_us"] = each, ["cpu_s_per_gb"] = each * 1000 / WideLoad.RecordBytes };
        }
    }

    private async Task<Figure> FloorAsync(int partitions)
    {
        List<JsonObject> runs = [];
        while (runs.Count < turns.Rounds)
        {
            runs.Add(await _floor.RunAsync(Path.Combine(data, "pages"), $"{partitions}", $"{FloorRecords}"));
        }

        return Turns.FigureOf(runs, "cpu_us");
    }
}
