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
            context.GetRequiredService<ICurrentDbContext>().Context, hasHooks: true));

        // It is the first, so that it sees the change tracker before a pool resets that.
        services.Insert(0, ServiceDescriptor.Scoped<IResettableService>(it => it.GetRequiredService<ContextEvents>()));
        services.AddScoped<IInterceptor, TransactionHooks>();
        services.AddScoped<MarkGuard>().AddScoped<IInterceptor>(context => context.GetRequiredService<MarkGuard>());
        Decorate<IInterceptors>(services, (inner, events) => new Interceptors(inner, events));
        Decorate<ICommandBatchPreparer>(services, (inner, events) => new EventsLastPreparer(inner, events));
    }

    public void Validate(IDbContextOptions options)
    {
    }

    private static void Decorate<T>(IServiceCollection services, Func<T, ContextEvents, T> wrap)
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
            context.GetRequiredService<ContextEvents>()));
    }

    private sealed class Interceptors(IInterceptors inner, ContextEvents events) : IInterceptors
    {
        private SaveHooks? _saves;

        public T? Aggregate<T>()
            where T : class, IInterceptor => typeof(T) == typeof(ISaveChangesInterceptor)
            ? (_saves ??= new(inner.Aggregate<ISaveChangesInterceptor>(), events)) as T
            : inner.Aggregate<T>();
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
