using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Benchmarks.Partitions;

/// <summary>Times operations on a running cluster from the client side, for bench.sh scale and report.</summary>
/// <remarks>A partition counts as available once its leader returns its end offset.</remarks>
internal sealed class ClusterProbe(KafkaAdmin admin, string servers, int partitions)
{
    private const string Prefix = "many-";
    private const int PerTopic = 100;
    private const int TopicsPerRequest = 50;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>Runs one step and prints its milliseconds.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        Console.WriteLine((long)(await TimeAsync(args)).TotalMilliseconds);
        return 0;
    }

    public static async Task<TimeSpan> TimeAsync(string[] args)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new ClientOptions
        {
            BootstrapServers = args[0],
            ApiTimeout = TimeSpan.FromMinutes(10),
            RequestTimeout = TimeSpan.FromMinutes(2),
        });
        ClusterProbe probe = new(admin, args[0], Number(args[1]));
        await (args[2..] switch
        {
            ["create", var replicas] => probe.CreateAsync((short)Number(replicas)),
            ["small"] => probe.CreateSmallAsync(),
            ["write"] => probe.WriteAsync([.. probe.All().Where(static one => one.Partition % 10 == 0)], rounds: 1),
            ["single"] => probe.WriteAsync([probe.All().First()], rounds: 1000),
            ["fail", var node, var pid] => probe.FailAsync(Number(node), Number(pid)),
            ["whole"] => probe.WaitUntilInSyncAsync(),
            _ => throw new ArgumentException(
                "probe SERVERS PARTITIONS create REPLICAS | small | write | single | fail NODE PID | whole"),
        });
        return probe._clock.Elapsed;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private IEnumerable<TopicPartition> All() =>
        Enumerable.Range(0, partitions).Select(static i => new TopicPartition($"{Prefix}{i / PerTopic}", i % PerTopic));

    private async Task CreateAsync(short replicas)
    {
        foreach (TopicPartition[] some in All().Chunk(PerTopic * TopicsPerRequest))
        {
            await CreateAsync(some, replicas);
        }
    }

    /// <summary>Accepts an existing topic, which a retry after a lost response finds.</summary>
    private async Task CreateAsync(TopicPartition[] wanted, short replicas)
    {
        NewTopic[] topics = [.. wanted.CountBy(static one => one.Topic)
            .Select(topic => new NewTopic(topic.Key) { Partitions = topic.Value, ReplicationFactor = replicas })];
        foreach ((_, Outcome<CreatedTopic> result) in await admin.Topics.CreateAsync(topics))
        {
            if (result.Error != ErrorCode.TopicAlreadyExists)
            {
                result.ThrowIfFailed();
            }
        }

        await WaitUntilServedAsync(wanted);
    }

    private async Task CreateSmallAsync()
    {
        await WaitUntilServedAsync([All().First()]);
        _clock.Restart();
        for (int i = 0; i < 10; i++)
        {
            await CreateAsync([new TopicPartition($"small-{i}", 0)], replicas: 3);
        }
    }

    private async Task WriteAsync(TopicPartition[] targets, int rounds)
    {
        await using KafkaProducer producer =
            KafkaProducer.Create(new ProducerOptions { BootstrapServers = servers, Linger = TimeSpan.Zero });
        for (int i = 0; i < rounds; i++)
        {
            await Task.WhenAll(targets.Select(async target => await producer.SendAsync(
                new ProducerRecord { Topic = target.Topic, Partition = target.Partition, Value = new byte[100] })));
        }
    }

    /// <summary>Kills a node and times the failover of all partitions that it led.</summary>
    private async Task FailAsync(int node, int pid)
    {
        List<TopicPartition> led = [.. from topic in await DescribeAsync()
                                       from partition in topic.Partitions
                                       where partition.LeaderId == node
                                       select new TopicPartition(topic.Name, partition.Index)];
        await WaitUntilServedAsync(led);
        using Process process = Process.GetProcessById(pid);
        _clock.Restart();
        process.Kill();
        await WaitUntilServedAsync(led);
    }

    private async Task WaitUntilInSyncAsync()
    {
        while ((await DescribeAsync()).Any(topic => topic.Partitions.Any(
            partition => partition.LeaderId < 0 || partition.Isr.Count < partition.Replicas.Count)))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200 + (partitions / 100)));
        }
    }

    private async Task<List<TopicView>> DescribeAsync()
    {
        while (true)
        {
            List<TopicView> found = [.. (await admin.Topics.ListAsync())
                .Where(topic => topic.Name.StartsWith(Prefix, StringComparison.Ordinal))];
            if (found.Sum(topic => topic.Partitions.Count) >= partitions)
            {
                return found;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50));
        }
    }

    /// <summary>Retries even non-retriable errors, because the broker may not know a new topic yet.</summary>
    private async Task WaitUntilServedAsync(IReadOnlyList<TopicPartition> pending)
    {
        while (pending.Count > 0)
        {
            pending = [.. (await admin.Logs.ListOffsetsAsync(pending, OffsetSpec.Latest))
                .Where(response => !response.Value.IsOk).Select(response => response.Key)];
        }
    }
}
