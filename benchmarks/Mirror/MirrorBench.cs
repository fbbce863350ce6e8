using System.Diagnostics;
using System.Globalization;
using Confluent.Kafka;
using KRaftSharp.Benchmarks.Report;

namespace KRaftSharp.Benchmarks.Mirror;

/// <summary>Measures a mirror between two local clusters, for scripts/bench.sh mirror. Prints Markdown tables.
/// </summary>
internal sealed class MirrorBench(ILookup<string, string> options)
{
    private const int RecordBytes = 1000;
    private const int Partitions = 6;
    private const int RecordsPerMs = 10;

    private static readonly byte[] Value = [.. Enumerable.Repeat((byte)'x', RecordBytes)];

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

    private static IProducer<Null, byte[]> ProducerFor(Side side, double lingerMs) => new ProducerBuilder<Null, byte[]>(
        new ProducerConfig { BootstrapServers = side.Servers, EnableIdempotence = true, LingerMs = lingerMs }).Build();

    private static void Fill(Side side, IEnumerable<TopicPartition> partitions)
    {
        using IProducer<Null, byte[]> producer = ProducerFor(side, lingerMs: 5);
        foreach (TopicPartition[] some in partitions.Chunk(50_000))
        {
            Array.ForEach(some, partition => producer.Produce(partition, new() { Value = Value }));
            producer.Flush(CancellationToken.None);
        }
    }

    private static async Task PipeAsync(MirrorPair pair, string from, string to)
    {
        using Process pipe = Process.Start("bash", ["-o", "pipefail", "-c",
            $"kcat -C -b {pair.Source.Servers} -t {from} -e -q -X fetch.wait.max.ms=10 -X fetch.queue.backoff.ms=10 "
            + $"| kcat -P -b {pair.Ours.Servers} -t {to}"]);
        await pipe.WaitForExitAsync();
        if (pipe.ExitCode != 0)
        {
            throw new IOException($"kcat exited with {pipe.ExitCode}");
        }
    }

    private string Text(string name, string otherwise) => options[name].LastOrDefault(otherwise);

    private int Number(string name, int otherwise) =>
        int.Parse(Text(name, $"{otherwise}"), CultureInfo.InvariantCulture);

    private Task<MirrorPair> StartAsync() => MirrorPair.StartAsync(
        options["--script"].Single(), options["--data"].Single(), Number("--port", 0), Number("--nodes", 1));

    private async Task CopyAsync(MirrorPair pair)
    {
        (int mb, int rounds) = (Number("--mb", 500), Number("--rounds", 3));
        int records = mb * (1_000_000 / RecordBytes);
        await MirrorPair.CreateAsync(pair.Source, ["big"], Partitions);
        Fill(pair.Source, RecordsOf("big"));
        (string Name, bool IsMirror, Func<Task> Copy)[] ways =
        [
            ("mirror", true, () => pair.MirrorAsync("big")),
            ("`kcat -C \\| kcat -P`", false, () => PipeAsync(pair, "big", "big")),
            ("a producer of the same records", false, () => Task.Run(() => Fill(pair.Ours, RecordsOf("big")))),
        ];
        List<(string Way, double Seconds, double Cpu)> runs = [];

        // Round 0 warms the nodes up.
        for (int round = 0; round <= rounds; round++)
        {
            foreach ((string name, bool isMirror, Func<Task> copy) in ways)
            {
                await (isMirror ? Task.CompletedTask : MirrorPair.CreateAsync(pair.Ours, ["big"], Partitions));
                (double seconds, double cpu) = await pair.MeasureAsync(copy, ["big"], Partitions, records);
                runs.AddRange(round > 0 ? [(name, seconds, cpu)] : []);
                await (isMirror ? pair.EndMirrorAsync() : Task.CompletedTask);
                await pair.Ours.DeleteTopicAsync("big");
            }
        }

        Console.WriteLine($"\n| first copy of {mb} MB, median of {rounds} | MB/s | our CPU-seconds for each GB |");
        Console.WriteLine("|---|---|---|");
        foreach (var way in runs.GroupBy(run => run.Way))
        {
            Console.WriteLine($"| {way.Key} | {mb / way.Select(run => run.Seconds).Median():F0} "
                + $"| {way.Select(run => run.Cpu).Median() * 1000 / mb:F2} |");
        }

        IEnumerable<TopicPartition> RecordsOf(string topic) =>
            Enumerable.Range(0, records).Select(i => new TopicPartition(topic, i % Partitions));
    }

    /// <summary>Times each record from the moment at which it is due at the source until a consumer here has it.
    /// </summary>
    private async Task LagAsync(MirrorPair pair)
    {
        const int WarmupRecords = 3000 * RecordsPerMs;
        int records = WarmupRecords + (Number("--seconds", 10) * 1000 * RecordsPerMs);
        await MirrorPair.CreateAsync(pair.Source, ["live"], Partitions);
        await pair.MirrorAsync("live");
        using IProducer<Null, byte[]> producer = ProducerFor(pair.Source, lingerMs: 1);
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

                producer.Produce(new TopicPartition("live", i % Partitions), new() { Value = Value });
            }
        }
    }

    private async Task ScaleAsync(MirrorPair pair, int partitions)
    {
        const int PerTopic = 10;
        string[] topics = [.. Enumerable.Range(0, partitions / PerTopic).Select(i => $"many-{i}")];
        await MirrorPair.CreateAsync(pair.Source, topics, PerTopic);
        Fill(
            pair.Source, from topic in topics from i in Enumerable.Range(0, PerTopic) select new TopicPartition(topic, i));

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
