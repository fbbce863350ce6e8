using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Runs a handler of records or of batches in a new scope for each attempt.</summary>
/// <remarks>It has a producer of its own, because the application's can be transactional, have weaker
/// acknowledgements, or belong to another cluster.</remarks>
internal sealed class HandlerService<TKey, TValue>(
    Type handler, ResilientConsumerOptions options, IServiceProvider provider, KafkaProducer producer,
    Serde<TKey> keys, Serde<TValue> values, ILogger logger)
    : ResilientConsumerService<TKey, TValue>(options, producer, keys.Deserializer, values.Deserializer, logger),
        IAsyncDisposable
{
    private readonly KafkaProducer _producer = producer;
    private readonly IServiceScopeFactory _scopes = provider.GetRequiredService<IServiceScopeFactory>();

    private protected override Type Handler => handler;

    private protected override Func<IReadOnlyList<TypedRecord<TKey, TValue>>, CancellationToken, ValueTask>?
        BatchHandler => handler.IsAssignableTo(typeof(IKafkaBatchHandler<TKey, TValue>)) ? HandleBatchAsync : null;

    public static HandlerService<TKey, TValue> Create(
        Type handler, ResilientConsumerOptions options, IServiceProvider provider)
    {
        (Serde<TKey> keys, Serde<TValue> values) = (Serdes.Find<TKey>(provider), Serdes.Find<TValue>(provider));
        ILogger logger = provider.GetService<ILoggerFactory>()?.CreateLogger(handler) ?? NullLogger.Instance;
        KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromClient(options.Consumer));
        return new(handler, options, provider, producer, keys, values, logger);
    }

    /// <summary>Fails if the handler cannot be created, which would otherwise turn every record into a dead letter.
    /// </summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await using (AsyncServiceScope scope = _scopes.CreateAsyncScope())
        {
            HandlerOf(scope);
        }

        await base.StartAsync(cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return _producer.CloseAsync(TimeSpan.Zero);
    }

    protected override async ValueTask HandleAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping)
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        object instance = HandlerOf(scope);
        await (instance is IKafkaBatchHandler<TKey, TValue> batches
            ? batches.HandleAsync([record], stopping)
            : ((IKafkaHandler<TKey, TValue>)instance).HandleAsync(record, stopping));
    }

    protected override async ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        RecordErrorAction? chosen = TryHandlerOf(scope) switch
        {
            IKafkaHandler<TKey, TValue> single => await single.OnErrorAsync(record, exception, attempt, stopping),
            IKafkaBatchHandler<TKey, TValue> batch => await batch.OnErrorAsync(record, exception, attempt, stopping),
            _ => null,
        };
        return chosen ?? await base.OnErrorAsync(record, exception, attempt, stopping);
    }

    private async ValueTask HandleBatchAsync(IReadOnlyList<TypedRecord<TKey, TValue>> batch, CancellationToken stopping)
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        await ((IKafkaBatchHandler<TKey, TValue>)HandlerOf(scope)).HandleAsync(batch, stopping);
    }

    private object HandlerOf(AsyncServiceScope scope) => scope.ServiceProvider.GetRequiredService(handler);

    private object? TryHandlerOf(AsyncServiceScope scope)
    {
        try
        {
            return HandlerOf(scope);
        }
        catch (Exception error) when (error is not ObjectDisposedException)
        {
            return null; // a dependency that failed the attempt in its constructor must not stop the host
        }
    }
}
