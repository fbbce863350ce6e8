using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Registers an outbox, and gives workers an inbox.</summary>
/// <remarks><code>
/// builder.Services.AddKafkaOutbox&lt;ShopDb&gt;();
/// builder.Services.AddKafkaWorker&lt;Shipping&gt;("shipping", "orders").WithInbox&lt;ShopDb&gt;();
/// </code></remarks>
public static class KafkaDatabaseExtensions
{
    // A record can come again for as long as Kafka keeps it, by default seven days. Kafka deletes only whole segments,
    // and one can span seven more.
    private static readonly TimeSpan DefaultRetention = TimeSpan.FromDays(14);

    /// <summary>Registers the relay of a context, and a scoped <see cref="IOutbox{TKey, TValue}"/> for each call of
    /// <c>AddTopicProducer</c>. The relay uses the options of the default producer, not of a keyed service.</summary>
    public static IServiceCollection AddKafkaOutbox<TContext>(
        this IServiceCollection services, OutboxOptions? options = null)
        where TContext : DbContext
    {
        services.TryAddScoped(typeof(IOutbox<,>), typeof(Outbox<,>));
        services.TryAddKeyedScoped(typeof(IOutbox<,>), KeyedService.AnyKey, typeof(KeyedOutbox<,>));
        services.TryAddSingleton<OutboxRelays>();
        services.AddSingleton(provider => new ContextOutbox(new(typeof(TContext), provider), options ?? new()));
        services.AddHostedService(provider => provider.GetRequiredService<OutboxRelays>());
        ContextHooks.AddTo<TContext>(services);
        return HostStart.Add(services, provider => new ContextSource(typeof(TContext), provider).Check());
    }

    /// <summary>Names the tenants of a context that has a database or a schema for each. Its outbox then relays the
    /// events of each tenant, and its inboxes handle each record in the database of the record's tenant.</summary>
    public static IServiceCollection AddKafkaTenants<TContext, TTenants>(this IServiceCollection services)
        where TContext : DbContext
        where TTenants : class, IKafkaTenants
    {
        services.TryAddScoped<TTenants>();
        return services.AddSingleton(provider => new Tenants(typeof(TContext), typeof(TTenants), provider));
    }

    /// <summary>Makes the worker that was registered last handle each record once. Each call of its handler runs in a
    /// transaction of the context, which also marks the records as handled.</summary>
    /// <param name="retention">The time for which a mark is kept. Default: 14 days.</param>
    public static IServiceCollection WithInbox<TContext>(this IServiceCollection services, TimeSpan? retention = null)
        where TContext : DbContext
    {
        TimeSpan keep = retention ?? DefaultRetention;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(keep, TimeSpan.Zero, nameof(retention));
        if (services.LastOrDefault(one => one.ServiceType == typeof(WorkerRegistration))?.ImplementationInstance
                is not WorkerRegistration { CreateInbox: null } worker
            || worker.Handler.IsAssignableTo(typeof(IHostedService)))
        {
            throw new KafkaConfigException("WithInbox must follow AddKafkaWorker or AddKafkaQueueWorker, once, for an "
                + "IKafkaHandler or an IKafkaBatchHandler");
        }

        worker.CreateInbox = provider => new Inbox(new(typeof(TContext), provider), keep);
        services.AddSingleton<IHostedService>(provider => new InboxCleaner(new(typeof(TContext), provider), keep));
        ContextHooks.AddTo<TContext>(services);
        return HostStart.Add(services, provider => new ContextSource(typeof(TContext), provider).Check());
    }
}
