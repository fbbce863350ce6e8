using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>Runs workloads on several <see cref="ClientWorker"/> processes in turn and prints the medians.</summary>
/// <param name="options">The options of scripts/bench/client.sh.</param>
internal sealed class ClientComparison(ILookup<string, string> options)
{
    private readonly HashSet<(Process, string, string, bool)> _warm = [];

    public Task RunAsync()
    {
        Console.WriteLine("| workload | client | records/s | CPU us/record | its range | p50 ms | p99 ms |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        return MeasureAsync((name, results) => Array.ForEach(results, own => Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| {name} | {own.Client} | {own.RecordsPerSecond:F0} | {own.CpuMicroseconds.Median:F3} "
            + $"| {own.CpuMicroseconds.Least:F3} to {own.CpuMicroseconds.Most:F3} "
            + $"| {own.P50Ms:0.00;;-} | {own.P99Ms:0.00;;-} |"))));
    }

    /// <param name="measured">Receives the name of each workload, and the results of all clients.</param>
    public async Task MeasureAsync(Action<string, ClientResult[]> measured)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new ProducerOptions { BootstrapServers = Text("--servers") });
        (string Name, Process Process)[] workers =
        [
            .. options["--client"].Select(client => client.Split('=', 2)).Select(client => (client[0], Process.Start(
                new ProcessStartInfo("sh", ["-c", client[1]])
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                })!)),
        ];
        foreach ((string name, Workload load) in Workloads().Where(one => Regex.IsMatch(one.Name, Text("--only"))))
        {
            // In a round trip each client reads only its own records.
            string topic = $"bench-{Guid.NewGuid():N}";
            bool isRoundTrip = load is { Produce.Length: > 0, Consume.Length: > 0 };
            Workload[] loads = [.. workers.Select((_, i) => load with { Topic = isRoundTrip ? topic + i : topic })];
            await Task.WhenAll(loads.Distinct().Select(one => CreateTopicAsync(admin, one)));
            measured(name, Compare(workers, loads));
            await admin.Topics.DeleteAsync(loads.Select(one => one.Topic).Distinct());
        }

        Array.ForEach(workers, worker => worker.Process.StandardInput.Close());
        await Task.WhenAll(workers.Select(worker => worker.Process.WaitForExitAsync()));
    }

    private IEnumerable<(string Name, Workload Load)> Workloads() => options["--run"].SelectMany(kind =>
        kind == "scenarios" ? Scenarios() :
        from bytes in Numbers("--sizes")
        from partitions in Numbers("--partitions")
        let load = Sized(bytes) with { Partitions = partitions, BatchBytes = Numbers("--batch")[0] * 1024 }
        from one in kind == "produce"
            ? from acks in Text("--acks").Split(' ')
              from mode in (string[])["post", "await"]
              let all = acks == "all"
              select ($"{mode}, acks={acks}", load with { Produce = mode, AcksAll = all, IsIdempotent = all })
            : [("poll", load with { Consume = "poll" }), ("read", load with { Consume = "read" })]
        select ($"{one.Item1}, {bytes} B, {partitions} partitions", one.Item2));

    // The scenarios for which the Dekaf client publishes results, and one with Kafka's default buffer.memory.
    private (string Name, Workload Load)[] Scenarios()
    {
        Workload post =
            Sized(1000) with { Produce = "post", IsText = true, BatchBytes = 1 << 20, BufferBytes = 512 << 20 };
        Workload idempotent = post with { AcksAll = true, IsIdempotent = true };
        Workload bulk = Sized(1000) with { IsBulk = true };
        return
        [
            ("post, acks=1", post),
            ("post, acks=all", post with { AcksAll = true }),
            ("post, idempotent", idempotent),
            ("post, idempotent, 32 MB buffer", idempotent with { BufferBytes = 32 << 20 }),
            ("round trip", post with { AcksAll = true, Bytes = 128, Consume = "read" }),
            ("bursts of 1,000", idempotent with { Produce = "burst", Window = 1000, Records = 40_000 }),
            ("serial, linger 0", idempotent with { Produce = "burst", Window = 1, Records = 2000, LingerMs = 0 }),
            ("serial, linger 5", idempotent with { Produce = "burst", Window = 1, Records = 200 }),
            ("transactions", idempotent with { Produce = "transaction", Window = 100, Records = 400 }),
            ("read strings", bulk with { Consume = "read", IsText = true }),
            ("poll strings", bulk with { Consume = "poll", IsText = true }),
            ("read bytes", bulk with { Consume = "read" }),
            ("poll bytes", bulk with { Consume = "poll" }),
        ];
    }

    private Workload Sized(int bytes) => new()
    {
        Servers = Text("--servers"),
        Bytes = bytes,
        Records = Math.Clamp(Numbers("--mb")[0] * 1000 / bytes, 1, 2000) * 1000,
    };

    private async Task CreateTopicAsync(KafkaAdmin admin, Workload load)
    {
        await admin.Topics.CreateAsync(new NewTopic(load.Topic)
        {
            Partitions = load.Partitions,
            ReplicationFactor = (short)Numbers("--nodes")[0],
            Configs = new Dictionary<string, string>
            {
                ["segment.bytes"] = "33554432",
                ["retention.bytes"] = load.Consume.Length > 0 ? "-1" : "33554432",
            },
        });
        if (load.Produce.Length == 0)
        {
            await using OwnProduceClient seeder =
                new(load with { Produce = "post", IsText = load.IsBulk, BatchBytes = 16 << 10 });
            await seeder.RunAsync(new());
        }
    }

    private ClientResult[] Compare((string Name, Process Process)[] workers, Workload[] loads)
    {
        foreach (((_, Process worker), Workload load) in workers.Zip(loads))
        {
            int seconds = _warm.Add((worker, load.Produce, load.Consume, load.IsText)) ? Numbers("--warmup")[0] : 0;
            long from = Stopwatch.GetTimestamp();
            do
            {
                Run(worker, load);
            }
            while (Stopwatch.GetElapsedTime(from).TotalSeconds < seconds);
        }

        ILookup<int, double[]> runs = Enumerable.Range(0, Numbers("--rounds")[0] * workers.Length)
            .Select(turn => turn % workers.Length).ToLookup(i => i, i => Run(workers[i].Process, loads[i]));
        Array.ForEach(workers, worker => Run(worker.Process, new Workload())); // closes its clients
        return [.. runs.Select(own => new ClientResult(workers[own.Key].Name, [.. own]))];
    }

    private static double[] Run(Process worker, Workload load)
    {
        worker.StandardInput.WriteLine(JsonSerializer.Serialize(load));
        string result = worker.StandardOutput.ReadLine()
            ?? throw new InvalidOperationException($"'{worker.StartInfo.ArgumentList[1]}' ended during {load}");
        return [.. result.Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture))];
    }

    private string Text(string name) => options[name].Last();

    private int[] Numbers(string name) =>
        [.. Text(name).Split(' ').Select(value => int.Parse(value, CultureInfo.InvariantCulture))];
}
