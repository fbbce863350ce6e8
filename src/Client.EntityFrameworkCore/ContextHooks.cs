using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The extension of a context's options that connects its saves, transactions and statements to the outbox
/// and the inbox.</summary>
/// <remarks>An ordinary interceptor is not enough. It cannot run after the application's interceptors, which add
/// events, and it cannot order the statements of a save.</remarks>
internal sealed class ContextHooks : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => new ExtensionInfo(this);

    public static void AddTo<TContext>(IServiceCollection services)
        where TContext : DbContext => services.ConfigureDbContext<TContext>(
            options => ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new ContextHooks()),
            ServiceLifetime.Singleton);

    public void ApplyServices(IServiceCollection services)
    {
        services.AddScoped(context => new ContextEvents(
            context.GetRequiredService<ICurrentDbContext>().Context,
            hasHooks: !ReplacesAHook(context.GetRequiredService<IDbContextOptions>())));

        // ContextEvents must be the first service to be reset, so that it sees the change tracker before a context pool
        // clears that tracker.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(it => it.GetRequiredService<ContextEvents>()));
        services.AddScoped<IInterceptor, WriteHooks>();
        services.AddScoped<MarkGuard>().AddScoped<IInterceptor>(context => context.GetRequiredService<MarkGuard>());
        Decorate<IInterceptors>(services, (inner, events, context) => new Interceptors(inner, events, context));
        Decorate<ICommandBatchPreparer>(services, (inner, events, _) => new EventsLastPreparer(inner, events));
    }

    public void Validate(IDbContextOptions options)
    {
    }

    // ReplaceService takes effect after all extensions, so it also replaces our decorator of that service.
    private static bool ReplacesAHook(IDbContextOptions options) =>
        options.FindExtension<CoreOptionsExtension>()?.ReplacedServices?.Keys.Any(
            key => key.Item1 == typeof(IInterceptors) || key.Item1 == typeof(ICommandBatchPreparer)) == true;

    private static void Decorate<T>(IServiceCollection services, Func<T, ContextEvents, IServiceProvider, T> wrap)
        where T : class
    {
        // If the application chooses its provider after this extension, the service is not registered yet.
        if (services.LastOrDefault(one => one.ServiceType == typeof(T)) is not { } original)
        {
            ServiceCollection defaults = [];
            new EntityFrameworkRelationalServicesBuilder(defaults).TryAddCoreServices();
            original = defaults.Last(one => one.ServiceType == typeof(T));
        }

        ObjectFactory? create =
            original.ImplementationType is { } type ? ActivatorUtilities.CreateFactory(type, []) : null;
        services.Remove(original);
        services.AddScoped(context => wrap(
            (T)(create?.Invoke(context, null) ?? original.ImplementationFactory!(context)),
            context.GetRequiredService<ContextEvents>(), context));
    }

    /// <summary>Puts our hooks after the application's interceptors, which can add events and save them.</summary>
    private sealed class Interceptors(IInterceptors inner, ContextEvents events, IServiceProvider context)
        : IInterceptors
    {
        private SaveHooks? _saves;
        private IInterceptor? _transactions;

        public T? Aggregate<T>()
            where T : class, IInterceptor
        {
            if (events.HasHooks && typeof(T) == typeof(ISaveChangesInterceptor))
            {
                return (_saves ??= new(inner.Aggregate<ISaveChangesInterceptor>(), events)) as T;
            }

            return events.HasHooks && typeof(T) == typeof(IDbTransactionInterceptor)
                ? (T)(_transactions ??= ChainTransactionHooks())
                : inner.Aggregate<T>();
        }

        private IInterceptor ChainTransactionHooks()
        {
            if (inner.Aggregate<IDbTransactionInterceptor>() is not { } application)
            {
                return new TransactionHooks(events);
            }

            // EF Core's aggregator caches its first result, which has only the application's interceptors. So a new
            // aggregator is needed to chain ours after them.
            Type aggregator = context.GetServices<IInterceptorAggregator>()
                .First(one => one.InterceptorType == typeof(IDbTransactionInterceptor)).GetType();
            return ((IInterceptorAggregator)ActivatorUtilities.CreateInstance(context, aggregator))
                .AggregateInterceptors([application, new TransactionHooks(events)])!;
        }
    }

    private sealed class ExtensionInfo(ContextHooks extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "using KRaftSharp ";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
            other is ExtensionInfo;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo["KRaftSharp"] = "1";
    }
}
