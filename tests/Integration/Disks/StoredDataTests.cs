using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Broker.Config;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Server.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Disks;

/// <summary>Opens the log directory of a node of release 0.1 that was killed with SIGKILL.</summary>
/// <remarks>It holds five codecs, a compacted topic, an aborted and an open transaction, and entries of each
/// coordinator. Every release must read the same from it. The digests are of what librdkafka read.</remarks>
public sealed class StoredDataTests : IDisposable
{
    private const string Transactional = "txn.with_dots-and_more";

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Node_DataOfTheFirstRelease_ServesAllOfIt()
    {
        await using KafkaServer server = await CreateAsync();
        await server.StartAsync().WaitAsync(WaitLimit);
        ConsumerOptions options = new()
        {
            BootstrapServers = $"127.0.0.1:{server.Ports["PLAINTEXT"]}",
            OffsetReset = OffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadUncommitted,
        };
        ConsumerOptions committed = options with { IsolationLevel = IsolationLevel.ReadCommitted };

        // Compaction keeps only the last record of each key for certain.
        IEnumerable<ConsumerRecord> live = (await ReadAsync(options, "compacted"))
            .GroupBy(record => Hex(record.Key), (_, records) => records.Last()).Where(last => last.Value is not null);
        Assert.Equal(
            "15003 0C4D056B8BF510DF, 499 ADC14648B37E899D, 150 D5CADEEA71FC5D83, 250 E2B5149546C9F7EF",
            string.Join(", ", Digest(await ReadAsync(options, "plain")), Digest(live),
                Digest(await ReadAsync(committed, Transactional)), Digest(await ReadAsync(options, Transactional))));

        await using KafkaAdmin admin = KafkaAdmin.Create(options);
        Assert.Equal([100, 101, 102], (await admin.Groups.ListOffsetsAsync("stored group"))
            .OrderBy(entry => entry.Key.Partition).Select(entry => entry.Value.Offset));
        Assert.Equal("CompleteAbort", (await admin.Transactions.DescribeAsync(["t2"]))["t2"].Value.State);
        Assert.Equal(123_456, Assert.Single(await admin.Quotas.DescribeAsync()).Value["producer_byte_rate"]);
        Assert.Equal(4096, Assert.Single((await admin.Users.DescribeAsync())["somebody"].Value).Iterations);
        Assert.Contains(await admin.Configs.DescribeAsync(ConfigResource.Topic("compacted")),
            entry => entry is { Name: "cleanup.policy", Value: "compact" });
        Assert.Contains(await admin.Configs.DescribeAsync(ConfigResource.Broker(1)),
            entry => entry is { Name: "log.cleaner.backoff.ms", Value: "1500" });
    }

    private static async Task<List<ConsumerRecord>> ReadAsync(ConsumerOptions options, string topic)
    {
        using CancellationTokenSource limit = new(WaitLimit);
        await using KafkaConsumer consumer = KafkaConsumer.Create(options);
        int partitions = (await consumer.TopicAsync(topic, limit.Token)).Partitions.Count;
        var ends = await consumer.EndOffsetsAsync(
            Enumerable.Range(0, partitions).Select(index => new TopicPartition(topic, index)), limit.Token);
        consumer.Assign(ends.Keys);
        List<ConsumerRecord> records = [];
        while (ends.Any(end => (consumer.Position(end.Key) ?? 0) < end.Value.Offset))
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
            records.AddRange(fetched.ToRecords());
        }

        return records;
    }

    private static string Digest(IEnumerable<ConsumerRecord> records)
    {
        string[] lines =
        [
            .. from record in records
               orderby record.Partition, record.Offset
               select $"{record.TopicPartition} {record.Offset} {record.TimestampMs} {Hex(record.Key)} "
                   + Hex(record.Value) + string.Concat(record.Headers.Select(it => $" {Hex(it.Key)}={Hex(it.Value)}")),
        ];
        return $"{lines.Length} {Hex(SHA256.HashData(Encoding.ASCII.GetBytes(string.Join('\n', lines))))[..16]}";
    }

    private static string Hex(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : "-";

    private async Task<KafkaServer> CreateAsync()
    {
        await using GZipStream archive = new(
            File.OpenRead($"{AppContext.BaseDirectory}/Disks/Stored/0.1.tar.gz"), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, _directory, overwriteFiles: true);
        Dictionary<string, string> properties = new()
        {
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{TestServer.FreePort()}",
            ["kraftsharp.admin.listeners"] = "",
            ["schema.registry.optional.listeners"] = "",

            // The data gets older with every run, and must not expire.
            ["log.retention.ms"] = "-1",
            ["offsets.retention.check.interval.ms"] = $"{int.MaxValue}",
            ["transaction.remove.expired.transaction.cleanup.interval.ms"] = $"{int.MaxValue}",
        };
        ServerDefaults.AddTo(properties, _directory);
        return new KafkaServer(
            NodeConfig.Parse(properties), NullLoggerFactory.Instance, static error => Assert.Fail(error.ToString()));
    }
}
