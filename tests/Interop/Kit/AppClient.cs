using System.Text;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using Other = Confluent.Kafka;

namespace KRaftSharp.Tests.Interop.Kit;

public enum ClientKind
{
    ConfluentClassic,
    ConfluentConsumer,
    Ours,
}

/// <summary>A producer and a consumer of an application, behind one interface for each kind of client.</summary>
internal abstract class AppClient : IAsyncDisposable
{
    public const string Group = "billing";

    private int _revocations;
    private int _assignments;

    public static TheoryData<ClientKind> Kinds => [.. Enum.GetValues<ClientKind>()];

    /// <summary>The callbacks that have taken partitions away.</summary>
    public int Revocations => Volatile.Read(ref _revocations);

    /// <summary>The callbacks that have given partitions.</summary>
    public int Assignments => Volatile.Read(ref _assignments);

    /// <param name="more">Properties in the names that both libraries know.</param>
    public static AppClient Create(ClientKind kind, string servers, string clientId = "app", params string[] more)
    {
        Dictionary<string, string> shared = new() { ["bootstrap.servers"] = servers, ["client.id"] = clientId };
        Dictionary<string, string> producer = new(shared) { ["linger.ms"] = "0", ["enable.idempotence"] = "false" };
        Dictionary<string, string> consumer = new(shared)
        {
            ["group.id"] = Group,
            ["enable.auto.commit"] = "false",
            ["auto.offset.reset"] = "earliest",
            ["isolation.level"] = "read_committed",
            [kind == ClientKind.ConfluentConsumer ? "group.protocol" : "heartbeat.interval.ms"] =
                kind == ClientKind.ConfluentConsumer ? "consumer" : "100",
        };
        foreach (string[] pair in more.Select(line => line.Split('=')))
        {
            (consumer.ContainsKey(pair[0]) ? consumer : producer)[pair[0]] = pair[1];
        }

        return kind == ClientKind.Ours ? new Own(producer, consumer) : new Foreign(producer, consumer);
    }

    /// <summary>Returns Kafka's code of the error with which a call fails.</summary>
    public static async Task<ErrorCode> ErrorOfAsync(Func<Task> call) => await Record.ExceptionAsync(call) switch
    {
        null => ErrorCode.None,
        Other.KafkaException error => (ErrorCode)error.Error.Code,
        Client.KafkaException error => error.Code,
        var other => throw other,
    };

    public abstract Task ProduceAsync(
        string topic, string key, int? partition = null, CancellationToken stopping = default);

    public abstract void Subscribe(params string[] topics);

    /// <summary>Returns the key of the next record.</summary>
    public abstract Task<string> ConsumeAsync(CancellationToken stopping);

    public Task<string> ConsumeAsync() => ConsumeAsync(new CancellationTokenSource(Testing.Wait.Timeout).Token);

    /// <summary>Commits the last record.</summary>
    public abstract Task CommitAsync();

    public abstract ValueTask DisposeAsync();

    private void Revoked(int partitions) => Interlocked.Add(ref _revocations, Math.Sign(partitions));

    private void Assigned(int partitions) => Interlocked.Add(ref _assignments, Math.Sign(partitions));

    private sealed class Foreign(
        Dictionary<string, string> ofProducer, Dictionary<string, string> ofConsumer) : AppClient
    {
        private Other.IProducer<string, string>? _producer;
        private Other.IConsumer<string, string>? _consumer;
        private Other.ConsumeResult<string, string>? _last;

        public override Task ProduceAsync(string topic, string key, int? partition, CancellationToken stopping)
        {
            _producer ??= new Other.ProducerBuilder<string, string>(ofProducer).SetLogHandler((_, _) => { }).Build();
            return _producer.ProduceAsync(
                new Other.TopicPartition(topic, partition ?? Other.Partition.Any), new() { Key = key }, stopping);
        }

        public override void Subscribe(params string[] topics)
        {
            _consumer = new Other.ConsumerBuilder<string, string>(ofConsumer).SetLogHandler((_, _) => { })
                .SetPartitionsAssignedHandler((_, partitions) => Assigned(partitions.Count))
                .SetPartitionsRevokedHandler((_, partitions) => Revoked(partitions.Count))
                .SetPartitionsLostHandler((_, partitions) => Revoked(partitions.Count)).Build();
            _consumer.Subscribe(topics);
        }

        public override Task<string> ConsumeAsync(CancellationToken stopping) =>
            Task.Run(() => (_last = _consumer!.Consume(stopping)).Message.Key, stopping);

        public override Task CommitAsync() => Task.Run(() => _consumer!.Commit(_last));

        public override async ValueTask DisposeAsync() => await Task.Run(() =>
        {
            _consumer?.Close();
            _consumer?.Dispose();
            _producer?.Dispose();
        });
    }

    private sealed class Own(Dictionary<string, string> ofProducer, Dictionary<string, string> ofConsumer)
        : AppClient, IRebalanceListener
    {
        private KafkaProducer? _producer;
        private KafkaConsumer? _consumer;

        public override async Task ProduceAsync(string topic, string key, int? partition, CancellationToken stopping)
        {
            _producer ??= KafkaProducer.Create(ProducerOptions.FromProperties(ofProducer));
            await _producer.SendAsync(
                new ProducerRecord { Topic = topic, Partition = partition, Key = Encoding.UTF8.GetBytes(key) },
                stopping);
        }

        public override void Subscribe(params string[] topics)
        {
            _consumer = KafkaConsumer.Create(ConsumerOptions.FromProperties(ofConsumer) with { MaxPollRecords = 1 });
            _consumer.Subscribe(topics, this);
        }

        public override async Task<string> ConsumeAsync(CancellationToken stopping)
        {
            while (true)
            {
                using FetchedRecords fetched = await _consumer!.PollAsync(TimeSpan.FromSeconds(1), stopping);
                foreach (PartitionRecords part in fetched.Partitions)
                {
                    foreach (Protocol.Records.RecordView record in part)
                    {
                        return Encoding.UTF8.GetString(record.Key);
                    }
                }
            }
        }

        public override Task CommitAsync() => _consumer!.CommitAsync();

        public ValueTask OnAssignedAsync(KafkaConsumer consumer, IReadOnlyList<Client.TopicPartition> partitions)
        {
            Assigned(partitions.Count);
            return default;
        }

        public ValueTask OnRevokedAsync(KafkaConsumer consumer, IReadOnlyList<Client.TopicPartition> partitions)
        {
            Revoked(partitions.Count);
            return default;
        }

        public override async ValueTask DisposeAsync()
        {
            await (_consumer?.DisposeAsync() ?? default);
            await (_producer?.CloseAsync(TimeSpan.Zero) ?? default);
        }
    }
}
