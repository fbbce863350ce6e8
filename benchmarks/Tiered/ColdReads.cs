using System.Diagnostics;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Tests;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Measures one consumer on a partition's history, by turns with a plain download of the same objects.
/// </summary>
/// <remarks>The history must be several times larger than the node's cache, which then holds only its end.</remarks>
internal sealed class ColdReads(
    TieredOptions options, TieredCluster cluster, TieredTopic topic, long endOffset, TextWriter output)
{
    private const double MinShare = 0.8;
    private const string Endpoint = "AWS_ENDPOINT_URL";

    public static async Task<bool> RunAsync(TieredOptions options) =>
        Array.TrueForAll(await MeasureAsync(options, Console.Out), static rate => ShareOf(rate) >= MinShare);

    /// <summary>Measures the rows of the speed report: on SeaweedFS, or on a folder if that is not installed.</summary>
    public static async Task<CopyRate[]> RatesAsync(string[] tool, int rounds, bool isQuick)
    {
        await using StoreServer? server = StoreServer.MissingS3 is null ? await StoreServer.StartS3Async() : null;
        (string Name, int Value)[] values = [("--rounds", rounds), ("--mb", isQuick ? 400 : 1200)];
        TieredOptions options = new(tool, values.ToLookup(static one => one.Name, static one => $"{one.Value}"));
        return await MeasureAsync(options with { Server = server }, Console.Error);
    }

    private static async Task<CopyRate[]> MeasureAsync(TieredOptions options, TextWriter output)
    {
        using TieredCluster cluster = new(options);
        await cluster.StartAsync();
        TieredTopic topic = new(cluster, "history");
        ColdReads reads = new(options, cluster, topic, await topic.CreateHistoryAsync(options), output);
        await output.WriteLineAsync("delay ms  round  download MB/s  consumer MB/s  share  node CPU s/GB  node MB");
        CopyRate direct = await reads.CompareAsync(
            $"Read tiered history from {(options.Server is null ? "a folder" : "S3")}, beside `curl`", delayMs: 0);
        if (options.Server is null || options.Number("--delay-ms", 100) is not (> 0 and int delayMs))
        {
            return [direct];
        }

        using DelayProxy proxy = new(cluster.Variables[Endpoint], delayMs);
        await cluster.StopAsync();
        cluster.Variables[Endpoint] = proxy.Url;
        await cluster.StartAsync();
        return [direct, await reads.CompareAsync($"The same, when each request takes {delayMs} ms", delayMs)];
    }

    private static double ShareOf(CopyRate rate) => rate.Ours.Median / rate.Plain.Median;

    private static async Task<double> SecondsAsync(Func<Task> run)
    {
        Stopwatch clock = Stopwatch.StartNew();
        await run();
        return clock.Elapsed.TotalSeconds;
    }

    private async Task<CopyRate> CompareAsync(string row, int delayMs)
    {
        PlainDownload download = new(cluster);
        (string[] urls, long bytes) = await download.ListAsync();
        await ConsumeAsync();
        List<CopyRate> rounds = [];
        for (int round = 1; round <= options.Rounds; round++)
        {
            await download.CoolAsync(urls);
            double plain = bytes / 1e6 / await SecondsAsync(() => download.RunAsync(urls));
            await download.CoolAsync(urls);
            TimeSpan cpuBefore = cluster.ProcessOf(1).TotalProcessorTime;
            double consumed = bytes / 1e6 / await SecondsAsync(ConsumeAsync);
            Process node = cluster.ProcessOf(1);
            double cost = (node.TotalProcessorTime - cpuBefore).TotalSeconds / (bytes / 1e9);
            rounds.Add(new CopyRate(row, Figure.Of(consumed), Figure.Of(plain)));
            await output.WriteLineAsync(
                $"{delayMs,8}{round,7}{Cells(rounds[^1])}{cost,15:F2}{node.WorkingSet64 >> 20,9}");
        }

        CopyRate median = new(
            row, Figure.Of(rounds.Select(static one => one.Ours.Median)),
            Figure.Of(rounds.Select(static one => one.Plain.Median)));
        await output.WriteLineAsync(
            $"{delayMs,8} median{Cells(median)}{(ShareOf(median) < MinShare ? "  MISSED" : "")}");
        return median;

        static string Cells(CopyRate rate) =>
            $"{rate.Plain.Median,15:F0}{rate.Ours.Median,15:F0}{ShareOf(rate),7:P0}";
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
