using System.Diagnostics;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Measures one consumer on a partition's history, by turns with a plain download of the same objects.
/// </summary>
/// <remarks>The history must be several times larger than the node's cache, which then holds only its end.</remarks>
internal sealed class ColdReads(TieredOptions options, TieredCluster cluster, TieredTopic topic, long endOffset)
{
    private const double MinShare = 0.8;
    private const string Endpoint = "AWS_ENDPOINT_URL";

    public static async Task<bool> RunAsync(TieredOptions options) =>
        (await MeasureAsync(options)).TrueForAll(static read => read.Share >= MinShare);

    /// <summary>Returns the medians without a delay, and for a server also those with one.</summary>
    public static async Task<List<ColdRead>> MeasureAsync(TieredOptions options)
    {
        using TieredCluster cluster = new(options);
        await cluster.StartAsync();
        TieredTopic topic = new(cluster, "history");
        ColdReads reads = new(options, cluster, topic, await topic.CreateHistoryAsync(options));
        Console.WriteLine("delay ms  round  download MB/s  consumer MB/s  share  node CPU s/GB  node MB");
        List<ColdRead> medians = [await reads.CompareAsync(0)];
        if (options.Server is not null && options.Number("--delay-ms", 100) is > 0 and int delayMs)
        {
            using DelayProxy proxy = new(cluster.Variables[Endpoint], delayMs);
            await cluster.StopAsync();
            cluster.Variables[Endpoint] = proxy.Url;
            await cluster.StartAsync();
            medians.Add(await reads.CompareAsync(delayMs));
        }

        return medians;
    }

    private static async Task<double> SecondsAsync(Func<Task> run)
    {
        Stopwatch clock = Stopwatch.StartNew();
        await run();
        return clock.Elapsed.TotalSeconds;
    }

    private async Task<ColdRead> CompareAsync(int delayMs)
    {
        PlainDownload download = new(cluster);
        (string[] urls, long bytes) = await download.ListAsync();
        await ConsumeAsync();
        List<ColdRead> rounds = [];
        for (int round = 1; round <= options.Rounds; round++)
        {
            await download.CoolAsync(urls);
            double plain = bytes / 1e6 / await SecondsAsync(() => download.RunAsync(urls));
            await download.CoolAsync(urls);
            TimeSpan cpuBefore = cluster.ProcessOf(1).TotalProcessorTime;
            double consumed = bytes / 1e6 / await SecondsAsync(ConsumeAsync);
            Process node = cluster.ProcessOf(1);
            double cost = (node.TotalProcessorTime - cpuBefore).TotalSeconds / (bytes / 1e9);
            rounds.Add(new ColdRead(delayMs, plain, consumed));
            Console.WriteLine($"{delayMs,8}{round,7}{plain,15:F0}{consumed,15:F0}{rounds[^1].Share,7:P0}"
                + $"{cost,15:F2}{node.WorkingSet64 >> 20,9}");
        }

        ColdRead median = new(
            delayMs, rounds.Select(static one => one.Download).Median(),
            rounds.Select(static one => one.Consumer).Median());
        Console.WriteLine($"{delayMs,8} median{median.Download,15:F0}{median.Consumer,15:F0}{median.Share,7:P0}"
            + (median.Share < MinShare ? "  MISSED" : ""));
        return median;
    }

    private async Task ConsumeAsync()
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(
            new ConsumerOptions { BootstrapServers = cluster.AddressOf(1) });
        TopicPartition partition = new(topic.Name, 0);
        consumer.Assign([partition]);
        consumer.Seek(partition, 0);
        while (consumer.Position(partition) < endOffset)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromSeconds(30));
            if (fetched.Partitions.Count == 0)
            {
                throw new TimeoutException("the consumer got no records");
            }
        }
    }
}
