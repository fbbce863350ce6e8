using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Measures the time until a new replica of a large partition is in sync, by turns without and with tiering.
/// </summary>
internal static class NewReplica
{
    private const int MinRatio = 10;

    public static async Task<bool> RunAsync(TieredOptions options)
    {
        int megabytes = options.Number("--replica-mb", 10_000);
        string segments = options.SegmentConfig;
        using TieredCluster cluster = new(options, nodes: 2);
        await Task.WhenAll(cluster.StartAsync(1), cluster.StartAsync(2));
        TieredTopic tiered = new TieredTopic(cluster, "tiered")
            .Create(segments, "remote.storage.enable=true", "local.retention.bytes=1");
        await tiered.FillAsync(megabytes);
        await tiered.WaitUntilTieredAsync();
        await new TieredTopic(cluster, "local").Create(segments).FillAsync(megabytes);
        Console.WriteLine($"replica: two partitions of {megabytes} MB are filled");

        await using KafkaAdmin admin = KafkaAdmin.Create(new ClientOptions { BootstrapServers = cluster.AddressOf(1) });
        List<double> ratios = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            ratios.Add(await MeasureAsync(cluster, admin, "local") / await MeasureAsync(cluster, admin, tiered.Name));
        }

        double ratio = ratios.Median();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"replica: in sync {ratio:F1} times sooner"));
        return ratio >= MinRatio;
    }

    /// <summary>Adds a replica on node 2 and removes it again. Returns the seconds until it was in sync.</summary>
    private static async Task<double> MeasureAsync(TieredCluster cluster, KafkaAdmin admin, string topic)
    {
        TopicPartition partition = new(topic, 0);
        Stopwatch clock = Stopwatch.StartNew();
        await AssignAsync(admin, partition, [1, 2]);
        double seconds = clock.Elapsed.TotalSeconds;
        long bytes = new DirectoryInfo(Path.Combine(cluster.DataOf(2), $"{partition}")).GetFiles("*.log")
            .Sum(static file => file.Length);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"replica: {topic}: {seconds:F2} s, {bytes / 1_000_000} MB copied"));
        await AssignAsync(admin, partition, [1]);
        await UntilAsync(() => Task.FromResult(Directory.GetDirectories(cluster.DataOf(2), $"{partition}*") is []));
        return seconds;
    }

    private static async Task AssignAsync(KafkaAdmin admin, TopicPartition partition, int[] replicas)
    {
        await admin.Partitions.ReassignAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = replicas });
        await UntilAsync(async () =>
            (await admin.Topics.DescribeAsync(partition.Topic)).Partitions[0].Isr.Count == replicas.Length);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!await condition())
        {
            await Task.Delay(clock.Elapsed.TotalMinutes < 20 ? 20 : throw new TimeoutException("no progress"));
        }
    }
}
