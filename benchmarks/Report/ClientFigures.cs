using KRaftSharp.Benchmarks.Clients;

namespace KRaftSharp.Benchmarks.Report;

/// <summary>The comparison of our client with Confluent.Kafka and Java, against one KRaftSharp node.</summary>
internal static class ClientFigures
{
    /// <param name="clients">The workers as NAME=COMMAND: ours, Confluent's and Java's.</param>
    public static async Task<Figures[]> MeasureAsync(Side side, IEnumerable<string> clients, Turns turns)
    {
        string[] names = ["KRaftSharp.Client", "Confluent.Kafka", "Java"];
        Figures rates = new("client-rates", ["thousand records per second", .. names]);
        Figures costs = new("client-costs", ["CPU microseconds for each record", .. names]);
        Dictionary<string, string> rows = new()
        {
            ["post, acks=all, 100 B, 6 partitions"] = "Produce 100 bytes",
            ["post, acks=all, 1000 B, 6 partitions"] = "Produce 1,000 bytes",
            ["read, 100 B, 6 partitions"] = "Consume 100 bytes",
            ["read, 1000 B, 6 partitions"] = "Consume 1,000 bytes",
        };

        turns.Say("Clients: start");
        await side.UpAsync(1);
        (string Name, string Value)[] options =
        [
            ("--servers", side.Servers), ("--nodes", "1"), ("--run", "produce"), ("--run", "consume"),
            ("--sizes", "100 1000"), ("--acks", "all"), ("--partitions", "6"), ("--batch", "64"),
            ("--mb", $"{90 * turns.Seconds}"), ("--rounds", $"{turns.Rounds}"), ("--only", "^(post|read)"),
            ("--warmup", $"{4 * turns.Seconds}"), .. clients.Select(client => ("--client", client)),
        ];
        await new ClientComparison(options.ToLookup(option => option.Name, option => option.Value))
            .MeasureAsync((workload, results) =>
            {
                turns.Say($"Clients: {rows[workload]}");
                rates.Add(rows[workload], results.Select(result => result.ThousandsPerSecond));
                costs.Add(rows[workload], results.Select(result => result.CpuMicroseconds));
            });
        await side.DownAsync();
        return [rates, costs];
    }
}
