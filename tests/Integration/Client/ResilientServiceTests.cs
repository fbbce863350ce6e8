using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Client;

[Trait("Category", "Slow")]
public sealed class ResilientServiceTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _done = [];
    private readonly List<Worker> _workers = [];
    private readonly LineLogger _log = new();
    private KafkaTestCluster _cluster = null!;
    private KafkaProducer _producer = null!;

    private Func<string, Task> Handle { get; set; } = value =>
        value.StartsWith("bad", StringComparison.Ordinal) ? throw new FormatException("no") : Task.CompletedTask;

    private Func<ConsumerRecord, RecordErrorAction?> Choose { get; set; } = _ => null;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync();
        _producer = _cluster.CreateProducer();
        await _cluster.CreateTopicAsync("t", 1, new Dictionary<string, string> { ["max.message.bytes"] = "20000" });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Worker worker in _workers)
        {
            await worker.StopAsync(default);
            worker.Dispose();
        }

        await _producer.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Retry_NotDue_PartitionContinuesAndTheRetryStaysUncommitted()
    {
        await ProduceAsync("a:bad", "a:1");
        Worker worker = await StartAsync(action: RecordErrorAction.RetryLater, delay: TimeSpan.FromHours(1));

        await UntilCommittedAsync(2);
        await worker.StopAsync(default);

        Assert.Equal(["1"], _done);
        Assert.Equal("bad", Assert.Single(await _cluster.ReadAllAsync("t.g.retry-1")).Value);
        Assert.Empty(await _cluster.ReadAllAsync("t.g.dlq"));
        Assert.Equal(0, await CommittedAsync("t.g.retry-1"));
    }

    [Fact]
    public async Task Retry_ResetPolicyIsLatest_StillReadsEarlierRetries()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await _cluster.ProduceAsync("t.g.retry-1", null, "retry");
        await ProduceAsync("a:old");

        await StartAsync(reset: OffsetReset.Latest);

        await UntilCommittedAsync(1, "t.g.retry-1");
        Assert.Equal(["retry"], _done);
    }

    [Fact]
    public async Task Commit_OneKeyIsSlow_OthersContinueAndTheOffsetWaits()
    {
        Handle = value => value == "slow" ? new TaskCompletionSource().Task : Task.CompletedTask;
        await ProduceAsync("b:1", "a:slow", "a:after", "b:2", "b:3");
        Worker first = await StartAsync(concurrency: 4);
        await Wait.UntilAsync(() => _done.Contains("3"));
        await first.StopAsync(default);
        Assert.Equal(["1", "2", "3"], _done);
        Assert.Equal(1, await CommittedAsync("t"));

        Handle = _ => Task.CompletedTask;
        await StartAsync();

        await UntilCommittedAsync(5);
        Assert.Equal(["slow", "after"], _done.Skip(3).Except(["3"])); // the stop can interrupt the call of 3
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Handlers_RandomKeysAndErrors_KeepTheOrderOfEachKeyAndTheLimit(int concurrency)
    {
        Random random = new(concurrency);
        string[] values = [.. Enumerable.Range(0, 200).Select(i => $"{random.Next(7)}-{i}")];
        ConcurrentDictionary<string, int> failures = new(values.ToDictionary(it => it, _ => random.Next(-8, 3)));
        ConcurrentBag<int> parallel = [];
        int running = 0;
        Handle = async value =>
        {
            parallel.Add(Interlocked.Increment(ref running));
            await Task.Delay(1);
            Interlocked.Decrement(ref running);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(failures[value]--, 0);
        };
        await ProduceAsync([.. values.Select(value => $"{value[0]}:{value}")]);

        await StartAsync(concurrency, RecordErrorAction.Pause);

        await UntilCommittedAsync(values.Length);
        Assert.Equal(values.OrderBy(value => value[0]), _done.OrderBy(value => value[0]));
        Assert.InRange(parallel.Max(), 1, concurrency);
    }

    [Fact]
    public async Task Pause_DependencyIsDown_StartsNoOtherRecordAndUsesNoRetry()
    {
        int probes = 0;
        Handle = value =>
            value == "1" && Interlocked.Increment(ref probes) > 0 ? throw new IOException() : Task.CompletedTask;
        await ProduceAsync("a:1");
        await StartAsync(concurrency: 4, RecordErrorAction.Pause);
        await Wait.UntilAsync(() => probes > 1);
        await ProduceAsync("b:2");
        int seen = probes;
        await Wait.UntilAsync(() => probes > seen + 50);
        Assert.Empty(_done);

        Handle = _ => Task.CompletedTask;

        await UntilCommittedAsync(2);
        Assert.Equal(["1", "2"], _done);
        Assert.Empty(await _cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Fact]
    public async Task Deserializer_RegistryIsUnreachable_PausesInsteadOfWritingADeadLetter()
    {
        int calls = 0;
        Handle = _ => ++calls < 5
            ? throw new RecordDeserializationException("", new IOException("", new HttpRequestException()))
            : Task.CompletedTask;
        await ProduceAsync("a:1");

        await StartAsync();

        await UntilCommittedAsync(1);
        Assert.Equal(["1"], _done);
    }

    [Fact]
    public async Task Forward_WriteIsInvalid_StopsWithoutCommittingTheRecord()
    {
        await ProduceAsync("a:1", "a:bad", "a:2");
        using IDisposable fault = _cluster.Faults.Fail(ApiKey.Produce, ErrorCode.InvalidRecord);

        Worker worker = await StartAsync();

        await Assert.ThrowsAnyAsync<KafkaException>(() => worker.ExecuteTask!.WaitAsync(Wait.Timeout));
        Assert.Equal(1, await CommittedAsync("t"));
        Assert.Equal(1, Environment.ExitCode);
    }

    [Theory]
    [InlineData(19_900, 20_000, CompressionCodec.None)] // no room for the headers
    [InlineData(2_000_000, 3_000_000, CompressionCodec.None)] // above the producer's limit
    [InlineData(2_000_000, 20_000, CompressionCodec.Gzip)] // fits only with compression
    public async Task Forward_RecordThatItsSourceTook_IsCopiedWhole(int bytes, int limit, CompressionCodec codec)
    {
        await _cluster.CreateTopicAsync("large", 1, Limit(limit));
        byte[] value = codec == CompressionCodec.None ? Noise(bytes) : new byte[bytes];
        await SendAsync("large", value, codec);
        Handle = _ => throw new IOException();

        await StartAsync(topic: "large");

        await UntilCommittedAsync(1, "large.g.retry-1");
        await using KafkaConsumer letters = _cluster.CreateConsumer(new() { OffsetReset = OffsetReset.Earliest });
        letters.Assign([new("large.g.dlq", 0)]);
        using FetchedRecords fetched = await letters.PollAsync(Wait.Timeout);
        Assert.True(Assert.Single(fetched.ToRecords()).Value!.Value.Span.SequenceEqual(value));
    }

    [Fact]
    public async Task Forward_TopicsAreTooSmall_RetriesInPlaceAndLeavesAReference()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1", 1, Limit(1000));
        await _cluster.CreateTopicAsync("t.g.dlq", 1, Limit(1000));
        await SendAsync("t", Noise(10_000), CompressionCodec.None);
        int attempts = 0;
        Handle = _ => throw new IOException($"{Interlocked.Increment(ref attempts)}");

        await StartAsync();

        await UntilCommittedAsync(1);
        Assert.Equal(2, attempts);
        Assert.Null(Assert.Single(await _cluster.ReadAllAsync("t.g.dlq")).Value);
    }

    [Theory]
    [InlineData(1, RecordErrorAction.Retry)]
    [InlineData(2, RecordErrorAction.Retry)]
    [InlineData(1, RecordErrorAction.RetryLater)]
    public async Task Slots_RecordsWaitForARetryOrACopy_OtherPartitionsContinue(
        int concurrency, RecordErrorAction action)
    {
        await _cluster.CreateTopicAsync("two", 2);
        await SendTextsAsync("two", 0, "bad1", "bad2");
        await SendTextsAsync("two", 1, "good");
        using IDisposable fault = _cluster.Faults.Fail(ApiKey.Produce, ErrorCode.NotEnoughReplicas, int.MaxValue);
        int failures = 0;
        Handle = value => value == "good" && failures >= concurrency
            ? Task.CompletedTask
            : throw new IOException($"{(value == "good" ? 0 : Interlocked.Increment(ref failures))}");
        Choose = record => record.Partition == 1 ? RecordErrorAction.Retry : action;

        await StartAsync(concurrency, topic: "two");

        await Wait.UntilAsync(() => _done.Contains("good"));
    }

    [Fact]
    public async Task Memory_PartitionsWait_StaysWithinTheLimitAndLeavesRoomForOthers()
    {
        const int Partitions = 8;
        await _cluster.CreateTopicAsync("many", Partitions);
        string padding = new('x', 5000);
        for (int partition = 1; partition < Partitions; partition++)
        {
            await SendTextsAsync("many", partition, [.. Enumerable.Repeat("bad" + padding, 10)]);
        }

        ConcurrentDictionary<int, bool> blocked = [];
        Choose = record => blocked.GetOrAdd(record.Partition, true) ? RecordErrorAction.Retry : null;
        Worker worker = await StartAsync(topic: "many", maxBytes: 200_000);
        await Wait.UntilAsync(() => blocked.Count == Partitions - 1);

        await SendTextsAsync("many", 0, [.. Enumerable.Repeat(padding, 10)]);

        await Wait.UntilAsync(() => _done.Count == 10);
        Assert.InRange(worker.CountTaken() - 10, Partitions - 1, 200_000 / padding.Length);
        Handle = _ => Task.CompletedTask;
        await Wait.UntilAsync(() => _done.Count == Partitions * 10);
    }

    [Fact]
    public async Task Start_TopicAppearsLater_ReadsItFromItsStart()
    {
        await StartAsync(reset: OffsetReset.Latest, topic: "late");
        await Wait.UntilAsync(() => !_log.Lines.IsEmpty);

        await _cluster.ProduceAsync("late", null, "first");

        await Wait.UntilAsync(() => _done.Contains("first"));
        Assert.Contains("topic 'late' does not exist yet", Assert.Single(_log.Lines, line => line.Contains("waits")));
    }

    [Fact]
    public async Task Options_Invalid_AreRejected()
    {
        await Assert.ThrowsAsync<KafkaConfigException>(() => StartAsync(concurrency: 0));
        await Assert.ThrowsAsync<KafkaConfigException>(() => StartAsync(delay: TimeSpan.FromDays(25)));
    }

    private static Dictionary<string, string> Limit(int bytes) => new() { ["max.message.bytes"] = $"{bytes}" };

    private static byte[] Noise(int length)
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        return bytes;
    }

    private async Task SendAsync(string topic, byte[] value, CompressionCodec codec)
    {
        await using KafkaProducer producer =
            _cluster.CreateProducer(new() { MaxRequestSize = 2 * value.Length, Compression = codec });
        await producer.SendAsync(new() { Topic = topic, Value = value });
    }

    private async Task SendTextsAsync(string topic, int partition, params string[] values)
    {
        TypedProducer<string?, string?> texts = new(_producer, Serializers.Utf8, Serializers.Utf8);
        foreach (string value in values)
        {
            await texts.SendAsync(topic, value[..4], value, partition: partition);
        }
    }

    private async Task ProduceAsync(params string[] records)
    {
        foreach (string record in records)
        {
            await _cluster.ProduceAsync("t", record[..1], record[2..]);
        }
    }

    private async Task<long> CommittedAsync(string topic)
    {
        await using KafkaConsumer consumer = _cluster.CreateConsumer(new() { GroupId = "g" });
        return (await consumer.CommittedAsync([new(topic, 0)])).Values.Sum(commit => commit.Offset);
    }

    private Task UntilCommittedAsync(long offset, string topic = "t") => Wait.UntilAsync(
        async () => await CommittedAsync(topic) == offset, () => $"{_workers[^1].ExecuteTask!.Exception}");

    private async Task<Worker> StartAsync(
        int concurrency = 1, RecordErrorAction? action = null, TimeSpan delay = default,
        OffsetReset reset = OffsetReset.Earliest, string topic = "t", long maxBytes = 1 << 26)
    {
        ResilientConsumerOptions options = new()
        {
            Consumer = new()
            {
                BootstrapServers = _cluster.BootstrapServers,
                GroupId = "g",
                OffsetReset = reset,
                AutoCommitInterval = TimeSpan.FromMilliseconds(10),
                MaxPollRecords = 20,
            },
            Topics = [topic],
            RetryDelays = [delay],
            MaxConcurrency = concurrency,
            MaxPendingRecords = 10,
            MaxPendingBytes = maxBytes,
            DrainTimeout = TimeSpan.FromMilliseconds(100),
        };
        _workers.Add(new Worker(this, options, _producer, action));
        await _workers[^1].StartAsync(default);
        return _workers[^1];
    }

    private sealed class Worker(
        ResilientServiceTests test, ResilientConsumerOptions options, KafkaProducer producer, RecordErrorAction? action)
        : ResilientConsumerService<string?, string?>(
            options, producer, Deserializers.Utf8, Deserializers.Utf8, test._log)
    {
        protected override TimeSpan RetryPause => TimeSpan.FromMilliseconds(2);

        /// <summary>Counts the records of the source topic that have left the consumer and were not put back.</summary>
        public long CountTaken() => Consumer.Assigned.Where(it => !it.Topic.Contains('.')).Sum(Consumer.Position) ?? 0;

        protected override async ValueTask HandleAsync(TypedRecord<string?, string?> record, CancellationToken stopping)
        {
            await test.Handle(record.Value!).WaitAsync(stopping);
            test._done.Enqueue(record.Value!);
        }

        protected override ValueTask<RecordErrorAction> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
            (action ?? test.Choose(record)) is { } chosen
                ? new(chosen)
                : base.OnErrorAsync(record, exception, attempt, stopping);
    }
}
