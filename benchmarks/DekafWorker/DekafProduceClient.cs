using Dekaf;
using Dekaf.Producer;
using KRaftSharp.Benchmarks.Clients;

namespace KRaftSharp.Benchmarks.DekafWorker;

/// <summary>The Dekaf producer.</summary>
internal sealed class DekafProduceClient<TValue> : ProduceClient<RecordMetadata>
{
    private readonly IKafkaProducer<string, TValue> _producer;
    private readonly Workload _load;
    private readonly TValue _value;
    private ITransaction<string, TValue>? _transaction;

    public DekafProduceClient(Workload load, TValue value)
        : base(load)
    {
        (_load, _value) = (load, value);
        ProducerBuilder<string, TValue> builder = Kafka.CreateProducer<string, TValue>()
            .WithBootstrapServers(load.Servers)
            .WithAcks(load.AcksAll ? Acks.All : Acks.Leader)
            .WithIdempotence(load.IsIdempotent)
            .WithBatchSize(load.BatchBytes)
            .WithLinger(TimeSpan.FromMilliseconds(load.LingerMs))
            .WithBufferMemory((ulong)load.BufferBytes);
        string? id = load.NewTransactionalId();
        _producer = (id is null ? builder : builder.WithTransactionalId(id)).BuildAsync().AsTask().Result;
        if (id is not null)
        {
            _producer.InitTransactionsAsync().AsTask().Wait();
        }
    }

    public override ValueTask DisposeAsync() => _producer.DisposeAsync();

    protected override ValueTask PostAsync(string key) => _producer.FireAsync(_load.Topic, KeyOrNull(key), _value);

    protected override ValueTask<RecordMetadata> SendAsync(string key) => _transaction is null
        ? _producer.ProduceAsync(_load.Topic, KeyOrNull(key), _value)
        : _transaction.ProduceAsync(_load.Topic, KeyOrNull(key), _value);

    protected override ValueTask FlushAsync() => _producer.FlushAsync();

    protected override void BeginTransaction() => _transaction = _producer.BeginTransaction();

    protected override async Task EndTransactionAsync(bool commit)
    {
        await using ITransaction<string, TValue> transaction = _transaction!;
        await (commit ? transaction.CommitAsync() : transaction.AbortAsync());
    }

    private string? KeyOrNull(string key) => _load.IsText ? key : null;
}
