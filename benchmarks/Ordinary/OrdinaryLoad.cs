using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Ordinary;

/// <summary>Gives one node a kind of work through librdkafka. Each method returns the node's CPU time for one unit of
/// that work, in microseconds.</summary>
internal sealed class OrdinaryLoad(Side side)
{
    private const string Wide = "wide";
    private const int WidePartitions = 1000;
    private const int Records = 300_000;
    private const int Keys = 200_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly byte[][] Values = CreateValues();

    private ClientConfig Config => new() { BootstrapServers = side.Servers };

    /// <param name="stored">The topic's <c>compression.type</c>.</param>
    public async Task<double> WriteAsync(CompressionType codec, string stored)
    {
        string topic = await CreateTopicAsync(new() { ["compression.type"] = stored });
        CpuMeter meter = new(side);
        Fill(topic, codec);
        double cost = 1e6 * meter.Stop() / Records;
        await side.DeleteTopicAsync(topic);
        return cost;
    }

    /// <summary>Compacts a log in which a third of the records are replaced.</summary>
    /// <param name="copy">Receives the log as it was before, for the lower bound.</param>
    public async Task<double> CompactAsync(CompressionType codec, string copy)
    {
        string topic = await CreateTopicAsync(new() { ["segment.ms"] = "1000" });
        Fill(topic, codec);
        string folder = Directory.GetDirectories(side.Data, $"{topic}-0", SearchOption.AllDirectories).Single();
        File.Copy(Directory.GetFiles(folder, "*.log").Single(), copy, overwrite: true);
        using (IProducer<string, byte[]> producer = new ProducerBuilder<string, byte[]>(Config).Build())
        {
            // Only closed segments are compacted, and this record is late enough to begin a new one.
            await producer.ProduceAsync(topic, new() { Key = "", Timestamp = new(DateTime.UtcNow.AddSeconds(2)) });
        }

        using IAdminClient admin = new AdminClientBuilder(Config).Build();
        ConfigEntry[] policy = [new() { Name = "cleanup.policy", Value = "compact" }];
        CpuMeter meter = new(side);
        await admin.AlterConfigsAsync(new() { [new() { Type = ResourceType.Topic, Name = topic }] = [.. policy] });
        Stopwatch waited = Stopwatch.StartNew();
        FileInfo first = new(Path.Combine(folder, $"{0:D20}.log"));
        while (!first.Exists || first.Length > 0.9 * new FileInfo(copy).Length)
        {
            await Task.Delay(waited.Elapsed < Patience ? 50 : throw new TimeoutException($"{topic} is not compacted"));
            first.Refresh();
        }

        await Task.Delay(200);
        double cost = 1e6 * meter.Stop() / Records;
        await side.DeleteTopicAsync(topic);
        return cost;
    }

    public async Task<double> TransactAsync()
    {
        string topic = await CreateTopicAsync([]);
        ProducerConfig config = new(Config) { TransactionalId = topic, LingerMs = 0, RetryBackoffMs = 1 };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        producer.InitTransactions(Patience);
        return Repeat(400, () =>
        {
            producer.BeginTransaction();
            producer.Produce(topic, new() { Value = Values[0] });
            producer.CommitTransaction(Patience);
        });
    }

    public async Task<double> ListMetadataAsync()
    {
        await CreateWideTopicAsync();
        using LoadConnection connection = new(new("127.0.0.1", IPEndPoint.Parse(side.Servers).Port));
        return Repeat(1500, () => connection.Call<MetadataResponse>(new MetadataRequest { Topics = null }));
    }

    public async Task<double> ExportLagAsync()
    {
        await CreateWideTopicAsync();
        TopicPartition[] all = [.. Enumerable.Range(0, WidePartitions).Select(at => new TopicPartition(Wide, at))];
        TopicPartitionTimestamp[] ends = [.. all.Select(one => new TopicPartitionTimestamp(one, new(-1, default)))];
        using IConsumer<Ignore, Ignore> exporter =
            new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig(Config) { GroupId = Wide }).Build();
        exporter.Commit(all.Select(partition => new TopicPartitionOffset(partition, 0)));
        return Repeat(100, () =>
        {
            exporter.Committed(all, Patience);
            exporter.OffsetsForTimes(ends, Patience);
        });
    }

    /// <summary>Opens connections with a full handshake, and makes one request on each.</summary>
    public Task<double> ConnectAsync() => Task.FromResult(Repeat(200, () =>
    {
        using TcpClient client = new() { NoDelay = true };
        client.Connect(IPEndPoint.Parse(side.Servers));
        using SslStream tls = new(client.GetStream(), false, static (_, shown, _, _) => shown is not null);
        tls.AuthenticateAsClient(new SslClientAuthenticationOptions { AllowTlsResume = false });
        tls.Write(LoadConnection.Encode(new ApiVersionsRequest()));
        tls.ReadExactly(new byte[sizeof(int)]);
    }));

    private static byte[][] CreateValues()
    {
        Random random = new(1);
        return [.. Enumerable.Range(0, 10_000).Select(id => Encoding.UTF8.GetBytes(
            $"[{string.Join(',', Enumerable.Range(0, 4).Select(_ => Item(id)))}]"))];

        string Item(int id) => string.Create(
            CultureInfo.InvariantCulture,
            $$"""{"order":{{id}},"product":"P{{random.Next(500)}}","price":{{random.Next(10_000)}},"state":"open"}""");
    }

    // The first call is left out, because it connects and finds its coordinator.
    private double Repeat(int times, Action call)
    {
        call();
        CpuMeter meter = new(side);
        for (int i = 0; i < times; i++)
        {
            call();
        }

        return 1e6 * meter.Stop() / times;
    }

    private void Fill(string topic, CompressionType codec)
    {
        ProducerConfig config = new(Config)
        {
            CompressionType = codec,
            LingerMs = 200,
            BatchNumMessages = 100,
            QueueBufferingMaxMessages = Records,
            DeliveryReportFields = "none",
        };
        using IProducer<string, byte[]> producer = new ProducerBuilder<string, byte[]>(config).Build();
        Timestamp now = new(DateTime.UtcNow);
        Error? failure = null;
        for (long i = 0; i < Records; i++)
        {
            Message<string, byte[]> record =
                new() { Key = $"{i * 7919 % Keys}", Value = Values[i % Values.Length], Timestamp = now };
            producer.Produce(topic, record, OnDelivery);
        }

        int unsent = producer.Flush(Patience);
        if (unsent > 0 || failure is not null)
        {
            throw new IOException($"{side.Name} did not take all records: {failure?.Reason ?? "a timeout"}");
        }

        void OnDelivery(DeliveryReport<string, byte[]> report)
        {
            if (report.Error.IsError)
            {
                failure = report.Error;
            }
        }
    }

    private async Task<string> CreateTopicAsync(Dictionary<string, string> configs)
    {
        TopicSpecification topic = new() { Name = $"t{Guid.NewGuid():N}", NumPartitions = 1, Configs = configs };
        using IAdminClient admin = new AdminClientBuilder(Config).Build();
        await admin.CreateTopicsAsync([topic]);
        return topic.Name;
    }

    private async Task CreateWideTopicAsync()
    {
        using IAdminClient admin = new AdminClientBuilder(Config).Build();
        if (!admin.GetMetadata(Patience).Topics.Exists(static topic => topic.Topic == Wide))
        {
            await admin.CreateTopicsAsync([new() { Name = Wide, NumPartitions = WidePartitions }]);
            await Task.Delay(TimeSpan.FromSeconds(5)); // the node creates the logs after its response
        }
    }
}
