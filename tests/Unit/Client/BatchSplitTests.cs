using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client;

public sealed class BatchSplitTests
{
    private static readonly ProducerOptions Quick = new()
    {
        BootstrapServers = "broker:1",
        RetryBackoff = TimeSpan.FromMilliseconds(1),
        RetryBackoffMax = TimeSpan.FromMilliseconds(4),
        Linger = TimeSpan.FromSeconds(60),
        BatchSize = 3000,
    };

    public static TheoryData<int> Seeds => [.. Enumerable.Range(GeneratedValues.First(1), 20)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Slow")]
    public async Task Send_FaultyClusterWithLowLimit_OnlyOversizedRecordsFail(int seed)
    {
        ModelCluster cluster = new(seed, 1, faulty: true) { MaxMessageBytes = 500 };
        Random random = new(seed);
        string[] values = Values(random, 200, () => random.Next(30) == 0 ? 1500 : random.Next(10, 120));
        await using KafkaProducer producer = KafkaProducer.Create(
            Quick with { Compression = (CompressionCodec)random.Next(5) }, cluster.Runtime);
        if (seed % 2 == 0)
        {
            await producer.TopicAsync(ModelCluster.Topic); // sends that do not wait have another kind of task
        }

        Task<RecordMetadata>[] sends = await SendAsync(producer, values);

        Assert.Equal(values.Where(value => value.Length < 500), cluster.Partitions[0].Values);
        foreach ((string value, Task<RecordMetadata> send) in values.Zip(sends))
        {
            if (value.Length < 500)
            {
                Assert.Equal(value, cluster.Partitions[0].Values[(int)(await send).Offset]);
            }
            else
            {
                Assert.Equal(ErrorCode.MessageTooLarge, (await Assert.ThrowsAsync<KafkaException>(() => send)).Code);
            }
        }

        Assert.Equal(0, producer.BufferedBytes);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Slow")]
    public async Task Send_FaultyClusterThatValidates_OnlyInvalidRecordsFail(int seed)
    {
        ModelCluster cluster =
            new(seed, 1, faulty: true) { InvalidMark = '!', MaxMessageBytes = 500 * (1 + (seed % 8)) };
        cluster.InvalidError = seed % 2 == 0 ? ErrorCode.InvalidRecord : ErrorCode.InvalidTimestamp;
        Random random = new(seed);
        string[] values = Array.ConvertAll(Values(random, 200, () => 50), one => random.Next(9) == 0 ? $"!{one}" : one);
        await using KafkaProducer producer = KafkaProducer.Create(Quick, cluster.Runtime);

        Task<RecordMetadata>[] sends = await SendAsync(producer, values);

        Assert.Equal(values.Where(value => value[0] != '!'), cluster.Partitions[0].Values);
        foreach ((string value, Task<RecordMetadata> send) in values.Zip(sends))
        {
            Assert.Equal(value, value[0] == '!'
                ? (await Assert.ThrowsAsync<KafkaException>(() => send)).Message
                : cluster.Partitions[0].Values[(int)(await send).Offset]);
        }

        Assert.Equal(0, producer.BufferedBytes);
    }

    [Fact]
    public async Task Commit_WithAnInvalidRecord_FailsAndNamesIt()
    {
        ModelCluster cluster = new(1, 1, faulty: false) { InvalidMark = '!' };
        await using KafkaProducer producer = KafkaProducer.Create(
            Quick with { TransactionalId = "tx" }, cluster.Runtime);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();

        Task<RecordMetadata>[] sends = await SendAsync(producer, ["good", "!bad"]);

        Assert.Equal("!bad", (await Assert.ThrowsAsync<KafkaException>(() => sends[1])).Message);
        await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());
        Assert.Empty(cluster.Partitions[0].Committed);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Commit_BatchesTooLarge_CommitsEveryRecord(int transactionVersion)
    {
        ModelCluster cluster = new(1, 1, faulty: false, transactionVersion) { MaxMessageBytes = 500 };
        string[] values = Values(new Random(1), 200, () => 50);
        await using KafkaProducer producer = KafkaProducer.Create(
            Quick with { TransactionalId = "tx" }, cluster.Runtime);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();

        await SendAsync(producer, values[..1]); // later batches are pipelined
        await SendAsync(producer, values[1..]);
        await producer.CommitTransactionAsync();

        Assert.Equal(values, cluster.Partitions[0].Committed);
    }

    [Fact]
    public async Task Send_WithoutRetries_SplitsInOrderAndKeepsLaterBatchesSmall()
    {
        ModelCluster cluster = new(1, 1, faulty: false) { MaxMessageBytes = 500 };
        string[] values = Values(new Random(1), 40, () => 50);
        using RecordingLoggers loggers = new();
        await using KafkaProducer producer = KafkaProducer.Create(
            Quick with { Retries = 0, Loggers = loggers }, cluster.Runtime);

        await SendAsync(producer, values);
        Assert.Contains(loggers.Messages, line => line.Contains("too large for t-0"));
        loggers.Entries.Clear();
        await SendAsync(producer, values);

        Assert.Equal([.. values, .. values], cluster.Partitions[0].Values);
        Assert.DoesNotContain(loggers.Messages, line => line.Contains("too large"));
    }

    [Fact]
    public async Task Send_RejectedWithoutAMessage_LogsTheTextOfTheCode()
    {
        ModelCluster cluster = new(1, 1, faulty: false) { MaxMessageBytes = 10 };
        using RecordingLoggers loggers = new();
        await using KafkaProducer producer = KafkaProducer.Create(
            Quick with { Loggers = loggers, Linger = TimeSpan.Zero }, cluster.Runtime);

        await Assert.ThrowsAsync<KafkaException>(
            () => producer.SendAsync(new() { Topic = ModelCluster.Topic, Value = new byte[100] }).AsTask());

        Assert.Contains(loggers.Messages, line => line.Contains(ErrorCodes.Message(ErrorCode.MessageTooLarge)));
    }

    [Fact]
    public async Task Send_WithoutRetries_WaitsForAnUnreachableLeader()
    {
        int attempts = 0;
        ModelCluster cluster = new(1, 1, faulty: false)
        {
            IsUnreachable = request => request is ProduceRequest && ++attempts <= 3,
        };
        await using KafkaProducer producer = KafkaProducer.Create(Quick with { Retries = 0 }, cluster.Runtime);

        await SendAsync(producer, ["a"]);

        Assert.Equal(["a"], cluster.Partitions[0].Values);
    }

    [Fact]
    public async Task Send_LimitLoweredAfterAnUnacknowledgedWrite_WritesNothingTwice()
    {
        ModelCluster cluster = new(1, 1, faulty: false);
        cluster.OnRequest = request =>
        {
            if (request is ProduceRequest produce && cluster.Partitions[0].Values.Count == 0)
            {
                cluster.Partitions[0].Append(produce.TopicData[0].PartitionData[0].Records!.Value.Span);
                cluster.MoveLeader(0);
                cluster.MaxMessageBytes = 500;
            }
        };
        string[] values = Values(new Random(1), 40, () => 50);
        await using KafkaProducer producer = KafkaProducer.Create(Quick, cluster.Runtime);

        await SendAsync(producer, values);
        await SendAsync(producer, ["next"]);

        Assert.Equal([.. values, "next"], cluster.Partitions[0].Values);
    }

    private static string[] Values(Random random, int count, Func<int> length) =>
        [.. Enumerable.Range(0, count).Select(_ => random.GetHexString(length()))];

    private static async Task<Task<RecordMetadata>[]> SendAsync(KafkaProducer producer, string[] values)
    {
        Task<RecordMetadata>[] sends =
        [
            .. values.Select(value => producer.SendAsync(
                new() { Topic = ModelCluster.Topic, Value = Encoding.UTF8.GetBytes(value) }).AsTask()),
        ];
        await producer.FlushAsync();
        return sends;
    }
}
