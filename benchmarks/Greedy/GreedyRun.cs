using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using static KRaftSharp.Benchmarks.Greedy.ProducerProbe;

namespace KRaftSharp.Benchmarks.Greedy;

/// <summary>Measures a producer's latency beside a greedy client, and beside a well-behaved client that costs the node
/// as much CPU. Runs against a node of its own only.</summary>
internal sealed class GreedyRun(CappedNode node)
{
    private const int PoliteConnections = 8;

    private volatile bool _isOverCpuTarget;

    /// <summary>Returns 0 when the p99 at most doubles, the node stays below 1 GB, and nothing is fenced.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        GreedyPattern[] patterns = [.. GreedyPattern.All.Where(one => args.Length == 2 || args.Contains(one.Name))];
        if (args.Length < 2 || !int.TryParse(args[1], out int seconds) || seconds is < 1 or > 600
            || patterns.Length < args.Length - 2)
        {
            await Console.Error.WriteLineAsync("usage: greedy 'COMMAND OF THE TOOL' SECONDS(1-600) [PATTERN...]\n"
                + "patterns: " + string.Join(' ', GreedyPattern.All.Select(static one => one.Name)));
            return 2;
        }

        using CappedNode node = new(heapMegabytes: 768);
        try
        {
            await node.StartAsync(args[0].Split(' ', StringSplitOptions.RemoveEmptyEntries), servesHttp: true);
            await RegisterCostlySchemaAsync(node.RegistryPort);
            return new GreedyRun(node).Compare(patterns, (double)seconds / patterns.Length) ? 0 : 1;
        }
        catch (Exception error) when (error is IOException or SocketException or TimeoutException)
        {
            Console.WriteLine($"FAILED: {error.Message}");
            return 1;
        }
    }

    private static async Task RegisterCostlySchemaAsync(int port)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        JsonObject body = new() { ["schemaType"] = "JSON", ["schema"] = GreedyPattern.CostlySchema };
        using StringContent content = new(body.ToJsonString(), null, "application/json");
        using HttpResponseMessage response = await http.PostAsync(
            new Uri($"http://127.0.0.1:{port}/subjects/{GreedyPattern.ValidatedTopic}-value/versions"), content);
        response.EnsureSuccessStatusCode();
    }

    private bool Compare(GreedyPattern[] patterns, double seconds)
    {
        CreateTopics();
        Measure(Math.Min(seconds, 5), PoliteConnections, RunPolite); // warm-up
        List<double> allGreedy = [];
        List<double> allPolite = [];
        Console.WriteLine("            beside the greedy client        beside the well-behaved client  node");
        Console.WriteLine("pattern     cores  p50 ms  p99 ms  max ms   cores  p50 ms  p99 ms  max ms   peak MB");
        foreach (GreedyPattern pattern in patterns)
        {
            byte[] bytes = pattern.Bytes();
            GC.Collect();
            var greedy = Measure(seconds, clients: 1, new GreedyClient(node, pattern, bytes).Run);
            node.WaitUntilIdle();
            var polite = Measure(seconds, PoliteConnections, RunPolite, greedy.Cores);
            allGreedy.AddRange(greedy.Ms);
            allPolite.AddRange(polite.Ms);
            Console.WriteLine($"{pattern.Name,-11} {greedy.Cores,5:F2}{Summary(greedy.Ms)}   "
                + $"{polite.Cores,5:F2}{Summary(polite.Ms)}   {node.PeakMegabytes,7}");
        }

        double ratio = Percentile(allGreedy, 0.99) / Percentile(allPolite, 0.99);
        Console.WriteLine($"{"all",-17}{Summary(allGreedy)}        {Summary(allPolite)}");
        Console.WriteLine($"p99 ratio {ratio:F2}, fenced {node.Fencings}, failed allocations {node.FailedAllocations}");
        return ratio <= 2 && node.Fencings == 0 && node.PeakMegabytes < 1024;
    }

    /// <summary>Probes while clients run.</summary>
    private (List<double> Ms, double Cores) Measure(
        double seconds, int clients, Action<CancellationToken> client, double targetCores = double.MaxValue)
    {
        using Socket socket = node.Connect();
        using CancellationTokenSource stop = new(TimeSpan.FromSeconds(seconds));
        CancellationToken token = stop.Token;
        Thread[] threads = [.. Enumerable.Range(0, clients).Select(_ => StartThread(() => client(token)))];
        double cpuBefore = node.CpuSeconds;
        Stopwatch clock = Stopwatch.StartNew();
        List<double> ms = ProducerProbe.Measure(
            socket, seconds, elapsed => _isOverCpuTarget = (node.CpuSeconds - cpuBefore) / elapsed > targetCores);
        double cores = (node.CpuSeconds - cpuBefore) / clock.Elapsed.TotalSeconds;
        stop.Cancel();
        Array.ForEach(threads, static thread => thread.Join());
        return (ms, cores);
    }

    /// <summary>Produces and fetches, one request at a time.</summary>
    private void RunPolite(CancellationToken stop)
    {
        using Socket socket = node.Connect();
        byte[] produce = GreedyPattern.Produce("polite", 0, GreedyPattern.Batch(100_000, CompressionCodec.Gzip));
        byte[] fetch = GreedyPattern.Fetch(partitions: 1);
        byte[] buffer = new byte[1 << 20];
        while (!stop.WaitHandle.WaitOne(_isOverCpuTarget ? 5 : 0))
        {
            if (!_isOverCpuTarget)
            {
                Call(socket, produce, buffer);
                Call(socket, fetch, buffer);
            }
        }
    }

    private void CreateTopics()
    {
        CreateTopicsRequest request = new() { TimeoutMs = 60_000 };
        string[] names =
        [
            GreedyPattern.WideTopic, GreedyPattern.GzipTopic, GreedyPattern.ValidatedTopic, GreedyPattern.StoredTopic,
            "polite",
        ];
        foreach (string name in names.Concat(Enumerable.Range(0, 2000).Select(static i => $"idle-{i}")).Append(Topic))
        {
            request.Topics.Add(new() { Name = name, NumPartitions = 1, ReplicationFactor = 1 });
        }

        request.Topics[0].NumPartitions = GreedyPattern.WidePartitions;
        request.Topics[1].Configs.Add(new() { Name = "compression.type", Value = "gzip" });
        request.Topics[2].Configs.Add(new() { Name = "kraftsharp.schema.validation", Value = "payload" });
        using Socket socket = node.Connect();
        Call(socket, GreedyPattern.Encode(request, 4), new byte[1 << 20]);
        Fill(socket, Topic, 0, GreedyPattern.Batch(1));
        Fill(socket, GreedyPattern.StoredTopic, 0, GreedyPattern.Batch(400 << 20, CompressionCodec.Zstd));
        for (int partition = 0; partition < GreedyPattern.WidePartitions; partition++)
        {
            Fill(socket, GreedyPattern.WideTopic, partition, GreedyPattern.Batch(200_000));
        }
    }

    private static Thread StartThread(Action action)
    {
        Thread thread = new(() => UntilClosed(action)) { IsBackground = true };
        thread.Start();
        return thread;
    }

    private static void UntilClosed(Action action)
    {
        try
        {
            action();
        }
        catch (Exception error) when (error is SocketException or IOException or ObjectDisposedException)
        {
            // The node closed the connection, or the time is over.
        }
    }
}
