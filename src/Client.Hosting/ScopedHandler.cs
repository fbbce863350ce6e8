using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.Hosting;

/// <summary>Makes each call to the application's handler in a new scope, for workers and for queue workers.</summary>
internal sealed class ScopedHandler<TKey, TValue>(Type type, IInbox? inbox, InboxGroup group, IServiceProvider provider)
{
    private readonly IServiceScopeFactory _scopes = provider.GetRequiredService<IServiceScopeFactory>();

    public Type Type => type;

    public ILogger Logger { get; } = provider.GetService<ILoggerFactory>()?.CreateLogger(type) ?? NullLogger.Instance;

    /// <summary>Fails if the handler cannot be created, which would otherwise turn every record into a dead letter.
    /// </summary>
    public async Task CheckAsync()
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        HandlerOf(scope);
    }

    public ValueTask HandleAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping) =>
        inbox is null ? HandleInScopeAsync(record, stopping) : HandleBatchAsync([record], stopping);

    public async ValueTask HandleBatchAsync(IReadOnlyList<TypedRecord<TKey, TValue>> batch, CancellationToken stopping)
    {
        if (inbox is not null)
        {
            await inbox.HandleOnceAsync(batch, group, (scope, fresh) => CallAsync(scope, fresh, stopping), stopping);
            return;
        }

        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        await CallAsync(scope, batch, stopping);
    }

    /// <returns>Null if the handler leaves the choice to the worker.</returns>
    public async ValueTask<RecordErrorAction?> OnErrorAsync(
        ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        return TryHandlerOf(scope) switch
        {
            IKafkaHandler<TKey, TValue> single => await single.OnErrorAsync(record, exception, attempt, stopping),
            IKafkaBatchHandler<TKey, TValue> batch => await batch.OnErrorAsync(record, exception, attempt, stopping),
            _ => null,
        };
    }

    // A single record needs no list, which saves an allocation for each record.
    private async ValueTask HandleInScopeAsync(TypedRecord<TKey, TValue> record, CancellationToken stopping)
    {
        await using AsyncServiceScope scope = _scopes.CreateAsyncScope();
        object instance = HandlerOf(scope);
        await (instance is IKafkaBatchHandler<TKey, TValue> batches
            ? batches.HandleAsync([record], stopping)
            : ((IKafkaHandler<TKey, TValue>)instance).HandleAsync(record, stopping));
    }

    private ValueTask CallAsync(
        AsyncServiceScope scope, IReadOnlyList<TypedRecord<TKey, TValue>> records, CancellationToken stopping) =>
        HandlerOf(scope) switch
        {
            IKafkaBatchHandler<TKey, TValue> batches => batches.HandleAsync(records, stopping),
            var single => ((IKafkaHandler<TKey, TValue>)single).HandleAsync(records.Single(), stopping),
        };

    private object HandlerOf(AsyncServiceScope scope) => scope.ServiceProvider.GetRequiredService(type);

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
