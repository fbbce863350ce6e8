using System.Buffers;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Sends that wait for metadata or memory.</summary>
public sealed class PendingSendTests
{
    private static readonly ProducerOptions Patient = new()
    {
        BootstrapServers = "broker:1",
        RetryBackoff = TimeSpan.FromMilliseconds(1),
        RetryBackoffMax = TimeSpan.FromMilliseconds(4),
        MaxBlock = TimeSpan.FromHours(1),
        BatchSize = 200,
        BufferMemory = 800,
    };

    private readonly ModelCluster _cluster = new(1, 2, faulty: false) { VisiblePartitions = 0 };

    [Fact]
    public async Task Dispose_SendsNotAwaitedFromOneBuffer_WritesAllInOrder()
    {
        KafkaProducer producer = Create(Patient);
        string[] values = [.. Enumerable.Range(100, 500).Select(i => $"{i}")];
        byte[] buffer = new byte[3];
        foreach (string value in values)
        {
            Encoding.UTF8.GetBytes(value, buffer);
            _ = producer.SendAsync(Record(0) with { Value = buffer }).AsTask();
        }

        Task first = producer.DisposeAsync().AsTask();
        Task second = producer.CloseAsync(Timeout.InfiniteTimeSpan).AsTask();
        _cluster.VisiblePartitions = 2;
        await Task.WhenAny(first, second);

        Assert.Equal(values, _cluster.Partitions[0].Values);
    }

    [Fact]
    public async Task Dispose_RacesWithSends_EachSendIsWrittenOrFails()
    {
        for (int round = 0; round < 30; round++)
        {
            ModelCluster cluster = new(round, 1, faulty: false);
            KafkaProducer producer = KafkaProducer.Create(Patient, cluster.Runtime);
            Task[] sends =
                [.. Enumerable.Range(0, 100).Select(_ => Task.Run(() => producer.SendAsync(Record(0)).AsTask()))];

            await Task.Run(() => producer.DisposeAsync().AsTask());
            await Task.WhenAny(Task.WhenAll(sends));

            Assert.Equal(sends.Count(send => send.IsCompletedSuccessfully), cluster.Partitions[0].Values.Count);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Close_TimeoutPasses_FailsAndLogsEverySend(int timeoutMs)
    {
        using RecordingLoggers loggers = new();
        KafkaProducer producer = Create(Patient with { Loggers = loggers });
        Task[] sends = Send(producer, 100);

        await producer.CloseAsync(TimeSpan.FromMilliseconds(timeoutMs));

        Assert.All(await Task.WhenAll(sends.Select(Error)), error => Assert.Contains("was closed", error.Message));
        Assert.Equal(100, loggers.Messages.Where(line => line.Contains("not sent"))
            .Sum(line => int.TryParse(line.Split(' ')[0], out int more) ? more : 1));
    }

    [Fact]
    public async Task Send_ManyExpireTogether_ShareTheMetadataRequests()
    {
        await using KafkaProducer producer = Create(Patient with
        {
            MaxBlock = TimeSpan.Zero,
            RetryBackoff = TimeSpan.FromMinutes(1),
        });
        TaskCompletionSource allSent = new(); // needs no disposal, which a late request would meet
        int requests = 0;
        _cluster.OnRequest = request =>
        {
            allSent.Task.Wait();
            requests += request is MetadataRequest ? 1 : 0;
        };

        Task[] sends = Send(producer, 300);
        allSent.SetResult();

        await Task.WhenAll(sends.Select(Error));
        Assert.InRange(requests, 0, 5);
    }

    [Fact]
    public async Task Send_SerializerThrows_IsLogged()
    {
        using RecordingLoggers loggers = new();
        await using KafkaProducer producer = Create(Patient with { Loggers = loggers });
        TypedProducer<string?, int> typed = new(producer, Serializers.Utf8, new Failing());

        await Assert.ThrowsAsync<FormatException>(() => typed.SendAsync("t", null, 1).AsTask());

        Assert.Contains("A record for topic t was not sent: odd", loggers.Messages);
    }

    [Fact]
    public async Task Send_CancelledWhilePending_EndsAtOnceAndIsNotWritten()
    {
        await using KafkaProducer producer = Create(Patient);
        using CancellationTokenSource cancel = new();
        Task first = producer.SendAsync(Record(0, "first"), cancel.Token).AsTask();
        Task kept = producer.SendAsync(Record(0, "kept")).AsTask();
        Task last = producer.SendAsync(Record(0, "last"), cancel.Token).AsTask();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(first, last));
        _cluster.VisiblePartitions = 2;
        await kept;
        await producer.FlushAsync();

        Assert.Equal(["kept"], _cluster.Partitions[0].Values);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("tx")]
    public async Task Send_PartitionAddedLater_WaitsWithoutDelayingOthers(string? transactionalId)
    {
        _cluster.VisiblePartitions = 1;
        await using KafkaProducer producer = Create(Patient with { TransactionalId = transactionalId });
        await (transactionalId is null ? Task.CompletedTask : BeginAsync(producer));
        _ = producer.SendAsync(Record(1, "a")).AsTask();
        await producer.SendAsync(Record(0));

        _cluster.VisiblePartitions = 2;
        _ = producer.SendAsync(Record(1, "b")).AsTask();
        await producer.FlushAsync();

        Assert.Equal(["a", "b"], _cluster.Partitions[1].Values);
    }

    [Fact]
    public async Task Commit_SendFailedBeforeItsBatch_IsRejected()
    {
        await using KafkaProducer producer = Create(Patient with { TransactionalId = "tx" });
        await BeginAsync(producer);
        _ = producer.SendAsync(Record(0)).AsTask();
        _ = producer.SendAsync(Record(0, new string('x', 1000))).AsTask();
        _cluster.VisiblePartitions = 2;

        Assert.True((await Error(producer.CommitTransactionAsync())).IsAbortable);
        Assert.Empty(_cluster.Partitions[0].Committed);
    }

    [Fact]
    public async Task Abort_SendWaitsForItsTopic_FailsIt()
    {
        await using KafkaProducer producer = Create(Patient with { TransactionalId = "tx" });
        await BeginAsync(producer);
        Task send = producer.SendAsync(Record(0)).AsTask();

        await producer.AbortTransactionAsync();

        Assert.Equal(ErrorCode.OperationNotAttempted, (await Error(send)).Code);
    }

    private KafkaProducer Create(ProducerOptions options) => KafkaProducer.Create(options, _cluster.Runtime);

    private static async Task BeginAsync(KafkaProducer producer)
    {
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
    }

    private static Task<KafkaException> Error(Task task) => Assert.ThrowsAsync<KafkaException>(() => task);

    private static Task[] Send(KafkaProducer producer, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => producer.SendAsync(Record(0)).AsTask())];

    private static ProducerRecord Record(int partition, string value = "x") =>
        new() { Topic = ModelCluster.Topic, Partition = partition, Value = Encoding.UTF8.GetBytes(value) };

    private sealed class Failing : ISerializer<int>
    {
        public bool Serialize(int value, IBufferWriter<byte> output) => throw new FormatException("odd");
    }
}
