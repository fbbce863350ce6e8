using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Cloud;

/// <summary>Live traffic beside old records on slow disks, and one partition over a long link. Runs inside rig.sh.
/// </summary>
internal sealed class CloudFigures(string data, string[] tool, Turns turns)
{
    private const string Old = "old";
    private const string Distant = "distant";
    private const int Partitions = 100;
    private const int OldMb = 800;
    private const int DistantMb = 300;

    public async Task<Figures> MeasureAsync(CloudSide[] sides)
    {
        // A p99 of these short loads rests on about ten records, so one run does not show what to expect.
        List<OrderedDictionary<string, double>>[] runs =
            await turns.MeasureAsync("cloud", sides, RunAsync, Turns.FewRounds);
        Figures table = new("cloud", ["125 MB/s, 60 ms", .. sides.Select(side => side.Name)]);
        foreach (string row in runs[0][0].Keys)
        {
            table.Add(row, runs.Select(own => Figure.Of(own.Select(run => run[row]))));
        }

        return table;
    }

    /// <summary>Reads a range of each partition, with the limits of a consumer's defaults. Returns the bytes.</summary>
    private static long Replay(long from, long to)
    {
        using LoadConnection connection = new(BrokerAddress.Parse(CloudCluster.Near));
        List<FetchRequest.FetchPartition> wanted =
        [
            .. Enumerable.Range(0, Partitions).Select(index => new FetchRequest.FetchPartition
            {
                Partition = index, FetchOffset = from, PartitionMaxBytes = 1 << 20,
            }),
        ];
        long bytes = 0;
        while (wanted.Count > 0)
        {
            FetchResponse response = connection.Call<FetchResponse>(new FetchRequest
            {
                ReplicaId = -1,
                MaxBytes = 50 << 20,
                Topics = [new() { Topic = Old, Partitions = wanted }],
            });
            foreach (FetchResponse.PartitionData part in response.Responses[0].Partitions)
            {
                LoadConnection.Check(part.ErrorCode);
                FetchRequest.FetchPartition next = wanted.Single(one => one.Partition == part.PartitionIndex);
                foreach (RecordBatchView batch in new RecordBatchEnumerator(part.Records.GetValueOrDefault().Span))
                {
                    (next.FetchOffset, bytes) = (batch.NextOffset, bytes + batch.SizeInBytes);
                }
            }

            wanted = [.. wanted.Where(one => one.FetchOffset < to).OrderBy(one => one.FetchOffset)];
        }

        return bytes;
    }

    private static double Copy(LoadTopic old)
    {
        Stopwatch time = Stopwatch.StartNew();
        CloudCluster.Reassign(Old, Partitions, 1, 2);
        while (LoadTopic.Retry(old.Describe).Any(partition => partition.InSync < 2))
        {
            Thread.Sleep(time.Elapsed.TotalMinutes < 2 ? 100 : throw new TimeoutException("the copy does not end"));
        }

        return time.Elapsed.TotalSeconds;
    }

    private static async Task ThrottleAsync(KafkaAdmin admin)
    {
        await admin.Configs.AlterAsync(
            ConfigResource.Broker(1), [ConfigChange.Set("leader.replication.throttled.rate", "60000000")]);
        await admin.Configs.AlterAsync(
            ConfigResource.Topic(Old), [ConfigChange.Set("leader.replication.throttled.replicas", "*")]);
    }

    /// <summary>Returns the MB/s on the link, after TCP has had time to grow its window.</summary>
    private static async Task<double> LinkRateAsync()
    {
        await Task.Delay(TimeSpan.FromSeconds(0.2)); // the last packets of the reader before
        double first = LinkMb();
        for (Stopwatch wait = Stopwatch.StartNew(); LinkMb() < first + 0.5;)
        {
            await Task.Delay(wait.Elapsed.TotalMinutes < 1 ? 20 : throw new TimeoutException("the link stays idle"));
        }

        await Task.Delay(TimeSpan.FromSeconds(1.5));
        (double before, Stopwatch time) = (LinkMb(), Stopwatch.StartNew());
        await Task.Delay(TimeSpan.FromSeconds(3));
        return (LinkMb() - before) / time.Elapsed.TotalSeconds;

        static double LinkMb() => File.ReadLines("/proc/self/net/dev")
            .Select(line => line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words[0] == "far").Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture) / 1e6);
    }

    private static async Task<double> ConsumeAsync(ConsumerOptions options)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(options);
        consumer.Assign([new TopicPartition(Distant, 0)]);
        Task<double> rate = LinkRateAsync();
        while (!rate.IsCompleted)
        {
            (await consumer.PollAsync(TimeSpan.FromMilliseconds(100))).Dispose();
        }

        return await rate;
    }

    private static async Task<double> MirrorAsync(CloudCluster cluster)
    {
        await cluster.StartAsync(3);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage response = await http.PostAsJsonAsync(
            CloudCluster.Mirrors, new { name = "m", source = CloudCluster.Far, topics = Distant });
        double rate = response.IsSuccessStatusCode
            ? await LinkRateAsync()
            : throw new IOException(await response.Content.ReadAsStringAsync());
        cluster.Remove(3);
        return rate;
    }

    private static async Task MeasureDisksAsync(CloudCluster cluster, CloudSide side, Action<string, double> add)
    {
        await CloudCluster.CreateAsync(LiveTraffic.Topic, 1, 20, 1, 2);
        Task distant = Task.Run(() => CloudCluster.CreateAsync(Distant, 1, DistantMb, 2));
        LoadTopic old = await CloudCluster.CreateAsync(Old, Partitions, OldMb, 1);
        await distant;
        long end = old.WaitForLeaders().Min(partition => partition.End);
        using LiveTraffic live = new();

        // The warm-up, while the disks write.
        Replay(0, end / 8);
        await live.BesideAsync(Task.Run(() => Parallel.For(1, 3, cluster.Evict)), pauseMs: 1);
        add("A producer's p99 without other load, ms", (await live.BesideAsync(Task.Delay(3000))).P99Ms);
        foreach ((string name, int readers, long each) in new[] { ("one", 1, end / 2), ("eight", 8, end / 8) })
        {
            (double p99Ms, double listingMs) = await live.BesideAsync(Task.WhenAll(Enumerable.Range(0, readers)
                .Select(i => LiveTraffic.OnThread(() => Replay(i * each, (i + 1) * each)))));
            add($"Readers of old records, {name}: the producer's p99, ms", p99Ms);
            add($"Readers of old records, {name}: the slowest listing, ms", listingMs);
            cluster.Evict(1);
        }

        await (side.IsTuned ? ThrottleAsync(cluster.Admin) : Task.CompletedTask);
        Task<double> copy = LiveTraffic.OnThread(() => Copy(old));
        add($"A broker copies {Partitions} partitions: the producer's p99, ms", (await live.BesideAsync(copy)).P99Ms);
        add($"That copy of {OldMb} MB, s", await copy);
    }

    private static async Task MeasureLinkAsync(CloudCluster cluster, CloudSide side, Action<string, double> add)
    {
        // From the page cache, so that only the link counts.
        await new ThroughputLoad(CloudCluster.OptionsOf(Distant)).FetchAsync();
        ConsumerOptions options = new() { BootstrapServers = CloudCluster.Far, OffsetReset = OffsetReset.Earliest };
        add("One distant partition: our consumer, MB/s", await ConsumeAsync(options));
        add("The same with the 1 MiB of other clients, MB/s",
            await ConsumeAsync(options with { MaxPartitionFetchBytes = 1 << 20 }));
        add("One distant partition: a mirror, MB/s", side.HasMirrors ? await MirrorAsync(cluster) : double.NaN);
        CloudCluster.Reassign(Distant, 1, 2, 1);
        add("One distant partition: a follower, MB/s", await LinkRateAsync());
    }

    /// <summary>Measures one side on a new cluster. Returns a value for each row of the table.</summary>
    private async Task<OrderedDictionary<string, double>> RunAsync(CloudSide side)
    {
        await using CloudCluster cluster = new(side, data, tool);
        await Task.WhenAll(cluster.StartAsync(1), cluster.StartAsync(2));
        OrderedDictionary<string, double> run = [];
        await MeasureDisksAsync(cluster, side, Add);
        await MeasureLinkAsync(cluster, side, Add);
        return run;

        void Add(string row, double value)
        {
            turns.Say($"{side.Name}: {row}: {Figure.Format(value)}");
            run.Add(row, value);
        }
    }
}
