using System.Net;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Greedy;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Tiered;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Benchmarks.Balance;

/// <summary>Measures a producer with three replicas on a calm cluster, by turns with one whose automatic mode moves
/// replicas from the producer's leader to its followers.</summary>
internal static class MoveLatency
{
    private const double MaxGrowth = 2;
    private const int Partitions = 48;

    public static async Task<bool> RunAsync(TieredOptions options)
    {
        using TieredCluster cluster = new(options, nodes: 3);
        cluster.Properties.AddRange(
            ["remote.log.storage.system.enable=false", "log.retention.check.interval.ms=300000"]);
        for (int node = 1; node <= 3; node++)
        {
            await cluster.StartAsync(node);
        }

        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = cluster.AddressOf(1) });
        await admin.Topics.CreateAsync(new NewTopic(ProducerProbe.Topic) { Assignments = [[1, 2, 3]] });
        await admin.Topics.CreateAsync(
            new NewTopic("moved") { Assignments = [.. Enumerable.Repeat<int[]>([1], Partitions)] });
        await new ThroughputLoad(new LoadOptions
        {
            Servers = [cluster.AddressOf(1)],
            Topic = "moved",
            Partitions = Partitions,
            Megabytes = options.Megabytes,
            RecordBytes = 1000,
            BatchBytes = 256 * 1024,
        }).ProduceAsync();

        // Otherwise the kernel writes the data during the turns, and stalls all nodes, which share one disk.
        foreach (string file in Directory.EnumerateFiles(cluster.DataOf(1), "*.log", SearchOption.AllDirectories))
        {
            using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.FlushToDisk(handle);
        }

        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, cluster.PortOf(1));
        int seconds = options.Number("--seconds", 3);
        (List<double> allCalm, List<double> allMoving) = ([], []);
        Console.WriteLine("       calm                     moving");
        Console.WriteLine("round   p50 ms  p99 ms  max ms   p50 ms  p99 ms  max ms  moved MB/s");

        // Round 0 lets the nodes compile their code.
        for (int round = 0; round <= options.Rounds; round++)
        {
            List<double> calm = ProducerProbe.Measure(socket, seconds);
            await SwitchAsync(admin, isOn: true);
            long before = await MovedBytesAsync(admin);
            List<double> moving = ProducerProbe.Measure(socket, seconds);
            long moved = await MovedBytesAsync(admin) - before;
            await SwitchAsync(admin, isOn: false);
            allCalm.AddRange(round > 0 ? calm : []);
            allMoving.AddRange(round > 0 ? moving : []);
            Console.WriteLine($"{round,-6}{ProducerProbe.Summary(calm)} {ProducerProbe.Summary(moving)}"
                + $"{moved / 1e6 / seconds,12:F0}");
        }

        double growth = ProducerProbe.Percentile(allMoving, 0.99) / ProducerProbe.Percentile(allCalm, 0.99);
        Console.WriteLine($"{"all",-6}{ProducerProbe.Summary(allCalm)} {ProducerProbe.Summary(allMoving)}"
            + $"  p99 times {growth:F1}{(growth > MaxGrowth ? "  MISSED" : "")}");
        return growth <= MaxGrowth;
    }

    /// <summary>Waits until replicas move, or until none does.</summary>
    private static async Task SwitchAsync(KafkaAdmin admin, bool isOn)
    {
        await admin.Configs.AlterAsync(ConfigResource.AllBrokers, [ConfigChange.Set(BalanceConfigs.Enable, $"{isOn}")]);
        for (int i = 0; (await admin.Partitions.ListReassignmentsAsync()).Count > 0 != isOn; i++)
        {
            await Task.Delay(i < 300 ? 100 : throw new TimeoutException("the data is used up: raise --mb"));
        }
    }

    private static async Task<long> MovedBytesAsync(KafkaAdmin admin) => (await admin.Logs.DescribeDirsAsync([2, 3]))
        .Values.SelectMany(dirs => dirs.Value).SelectMany(dir => dir.Replicas).Sum(replica => replica.SizeBytes);
}
