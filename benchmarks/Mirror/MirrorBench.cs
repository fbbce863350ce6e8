using System.Diagnostics;
using System.Globalization;
using Confluent.Kafka;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Mirror;

/// <summary>Measures a mirror between two local clusters, for scripts/bench.sh mirror. Prints Markdown tables.
/// </summary>
internal sealed class MirrorBench(ILookup<string, string> options)
{
    private const int Partitions = 6;
    private const int RecordsPerMs = 10;

    /// <summary>Measures only the first copy and kcat, for the report.</summary>
    public static async Task<CopyRate[]> RatesAsync(
        string clusterScript, string data, int port, int rounds, bool isQuick)
    {
        await using MirrorPair pair = await MirrorPair.StartAsync(clusterScript, data, port, nodes: 1);
        FirstCopy.Result[] ways = await new FirstCopy(pair, isQuick ? 20 : 500, rounds).CompareAsync(false);
        const string Row = "A mirror's first copy, beside `kcat -C` piped into `kcat -P`";
        return [new(Row, ways[0].MbPerSecond, ways[1].MbPerSecond)];
    }

    public async Task RunAsync()
    {
        string[] parts = Text("--parts", "copy,lag,scale").Split(',');
        await using (MirrorPair pair = await StartAsync())
        {
            await (parts.Contains("copy") ? CopyAsync(pair) : Task.CompletedTask);
            await (parts.Contains("lag") ? LagAsync(pair) : Task.CompletedTask);
        }

        if (parts.Contains("scale"))
        {
            Console.WriteLine("\n| partitions | first copy | its CPU | CPU without records | added memory |");
            Console.WriteLine("|---|---|---|---|---|");
            foreach (string count in Text("--partitions", "1000,10000").Split(','))
            {
                await using MirrorPair pair = await StartAsync();
                await ScaleAsync(pair, int.Parse(count, CultureInfo.InvariantCulture));
            }
        }
    }

    private string Text(string name, string otherwise) => options[name].LastOrDefault(otherwise);

    private int Number(string name, int otherwise) =>
        int.Parse(Text(name, $"{otherwise}"), CultureInfo.InvariantCulture);

    private Task<MirrorPair> StartAsync() => MirrorPair.StartAsync(
        options["--script"].Single(), options["--data"].Single(), Number("--port", 0), Number("--nodes", 1));

    private async Task CopyAsync(MirrorPair pair)
    {
        FirstCopy copy = new(pair, Number("--mb", 500), Number("--rounds", 3));
        Console.WriteLine("\n| first copy | MB/s | our CPU-seconds for each GB |\n|---|---|---|");
        foreach (FirstCopy.Result way in await copy.CompareAsync(withProducer: true))
        {
            Console.WriteLine($"| {way.Name} | {way.MbPerSecond.Median:F0} | {way.CpuSecondsPerGb:F2} |");
        }
    }

    /// <summary>Times each record from the moment at which it is due at the source until a consumer here has it.
    /// </summary>
    private async Task LagAsync(MirrorPair pair)
    {
        const int WarmupRecords = 3000 * RecordsPerMs;
        int records = WarmupRecords + (Number("--seconds", 10) * 1000 * RecordsPerMs);
        await MirrorPair.CreateAsync(pair.Source, ["live"], Partitions);
        await pair.MirrorAsync("live");
        using IProducer<Null, byte[]> producer = Filler.ProducerFor(pair.Source, lingerMs: 1);
        using IConsumer<Ignore, byte[]> consumer = new ConsumerBuilder<Ignore, byte[]>(
            new ConsumerConfig { BootstrapServers = pair.Ours.Servers, GroupId = "unused", EnableAutoCommit = false })
            .Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(i => new TopicPartitionOffset("live", i, 0)));
        Stopwatch time = Stopwatch.StartNew();
        Task sending = Task.Factory.StartNew(
            Send, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        double[] lags = new double[records];
        for (int i = 0; i < records; i++)
        {
            ConsumeResult<Ignore, byte[]> record = consumer.Consume(TimeSpan.FromSeconds(30))
                ?? throw new TimeoutException("no record has arrived for 30 seconds");
            long number = (record.Offset * Partitions) + record.Partition;
            lags[number] = time.Elapsed.TotalMilliseconds - ((double)number / RecordsPerMs);
        }

        await sending;
        await pair.EndMirrorAsync();
        double[] sorted = [.. lags.Skip(WarmupRecords).Order()];
        Console.WriteLine("\n| lag at 10,000 records a second | p50 | p99 | max |\n|---|---|---|---|");
        Console.WriteLine($"| from the source's producer to our consumer | {sorted[sorted.Length / 2]:F1} ms "
            + $"| {sorted[sorted.Length * 99 / 100]:F1} ms | {sorted[^1]:F1} ms |");

        void Send()
        {
            for (int i = 0; i < records; i++)
            {
                while (time.Elapsed.TotalMilliseconds < (double)i / RecordsPerMs)
                {
                    Thread.Sleep(1);
                }

                producer.Produce(new TopicPartition("live", i % Partitions), new() { Value = Filler.Value });
            }
        }
    }

    private async Task ScaleAsync(MirrorPair pair, int partitions)
    {
        const int PerTopic = 10;
        string[] topics = [.. Enumerable.Range(0, partitions / PerTopic).Select(i => $"many-{i}")];
        await MirrorPair.CreateAsync(pair.Source, topics, PerTopic);
        Filler.Send(
            pair.Source,
            from topic in topics from i in Enumerable.Range(0, PerTopic) select new TopicPartition(topic, i));

        // The code of a mirror and of the admin endpoint is no cost of the partitions.
        await MirrorPair.CreateAsync(pair.Source, ["first"], 1);
        await pair.MirrorAsync("first");
        await pair.EndMirrorAsync();
        long memory = pair.Usage().Bytes;
        (double seconds, double cpu) =
            await pair.MeasureAsync(() => pair.MirrorAsync("many-.*"), topics, PerTopic, topics.Length * PerTopic);

        TimeSpan rest = TimeSpan.FromSeconds(Number("--seconds", 10));
        await Task.Delay(rest / 2);
        double before = pair.Usage().CpuSeconds;
        await Task.Delay(rest);
        (double after, long bytes) = pair.Usage();
        Console.WriteLine($"| {partitions} | {seconds:F1} s | {cpu:F1} s | {(after - before) / rest.TotalSeconds:P1} "
            + $"of a core | {(bytes - memory) / 1e6:F0} MB |");
    }
}
