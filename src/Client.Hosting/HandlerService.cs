using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;

namespace KRaftSharp.Client.Hosting;

/// <summary>The background service of a worker with a handler of records or of batches.</summary>
/// <remarks>It has a producer of its own, because the application's can be transactional, have weaker
/// acknowledgements, or belong to another cluster.</remarks>
internal sealed class HandlerService<TKey, TValue>(
    ScopedHandler<TKey, TValue> handler, ResilientConsumerOptions options, KafkaProducer producer, Serde<TKey> keys,
    Serde<TValue> values)
    : ResilientConsumerService<TKey, TValue>(options, producer, keys.Deserializer, values.Deserializer, handler.Logger),
        IAsyncDisposable
{
    private readonly KafkaProducer _producer = producer;

    private protected override Type Handler => handler.Type;

    private protected override Func<IReadOnlyList<TypedRecord<TKey, TValue>>, CancellationToken, ValueTask>?
        BatchHandler =>
        Handler.IsAssignableTo(typeof(IKafkaBatchHandler<TKey, TValue>)) ? handler.HandleBatchAsync : null;

    public static HandlerService<TKey, TValue> Create(
        Type handler, ResilientConsumerOptions options, IServiceProvider provider)
    {
        (Serde<TKey> keys, Serde<TValue> values) = (Serdes.Find<TKey>(provider), Serdes.Find<TValue>(provider));
        KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromClient(options.Consumer));
        InboxGroup group = new(options.Consumer.GroupId!, new(options));
        return new(new(handler, options.Inbox, group, provider), options, producer, keys, values);
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await handler.CheckAsync();
        await base.StartAsync(cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return _producer.CloseAsync(TimeSpan.Zero);
    }

    protected override ValueTask HandleAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping) =>
        handler.HandleAsync(record, stopping);

    protected override async ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
        await handler.OnErrorAsync(record, exception, attempt, stopping)
        ?? await base.OnErrorAsync(record, exception, attempt, stopping);
}
