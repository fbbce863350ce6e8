using KRaftSharp.Client.Configuration;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Gives background work the application's context, and the host's clock and logger.</summary>
/// <param name="tenant">The tenant for which each scope is prepared, or null.</param>
internal sealed class ContextSource(Type type, IServiceProvider provider, string? tenant = null)
{
    private readonly TimeProvider _time = provider.GetService<TimeProvider>() ?? TimeProvider.System;

    public Type Type => type;

    public string? Tenant => tenant;

    /// <summary>The type and the tenant, for messages.</summary>
    public string Name => tenant is null or "" ? type.Name : $"{type.Name} for tenant '{tenant}'";

    /// <summary>Null unless the application has named tenants for this type of context.</summary>
    public Tenants? Tenants { get; } = provider.GetServices<Tenants>().LastOrDefault(one => one.Context == type);

    public IServiceProvider Services => provider;

    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public ILogger Logger { get; } =
        provider.GetService<ILoggerFactory>()?.CreateLogger(typeof(ContextSource).Namespace!) ?? NullLogger.Instance;

    public DbContext ContextOf(IServiceProvider scope) => (DbContext)scope.GetRequiredService(type);

    public ContextSource For(string name) => new(type, provider, name);

    /// <summary>Returns a source for each tenant, or this one if there are no tenants.</summary>
    public async Task<ContextSource[]> ForEachTenantAsync(CancellationToken cancellation) =>
        Tenants is null ? [this] : [.. (await Tenants.ListAsync(cancellation)).Select(For)];

    public AsyncServiceScope CreateScope()
    {
        AsyncServiceScope scope = provider.CreateAsyncScope();
        try
        {
            if (tenant is not null)
            {
                Tenants!.Enter(scope.ServiceProvider, tenant);
            }

            return scope;
        }
        catch
        {
            scope.Dispose();
            throw;
        }
    }

    public OutboxPlace Locate()
    {
        using IServiceScope scope = CreateScope();
        return OutboxPlace.Of(ContextOf(scope.ServiceProvider));
    }

    /// <summary>Runs a step with a context of its own.</summary>
    public async Task<T> UseAsync<T>(Func<DbContext, Task<T>> step)
    {
        SemaphoreSlim? turn = tenant is null ? null : Tenants!.TurnOf(tenant);
        await (turn?.WaitAsync() ?? Task.CompletedTask);
        try
        {
            await using AsyncServiceScope scope = CreateScope();
            return await step(ContextOf(scope.ServiceProvider));
        }
        finally
        {
            turn?.Release();
        }
    }

    /// <summary>Like <see cref="UseAsync"/>, for a step that a loop repeats. The loop logs once that the database is
    /// down or missing, so EF Core is told not to log an error for each attempt to connect.</summary>
    public Task<T> PollAsync<T>(Func<DbContext, Task<T>> step, CancellationToken cancellation) => UseAsync(async db =>
    {
        IRelationalConnection connection = db.GetService<IRelationalConnection>();
        await connection.OpenAsync(cancellation, errorsExpected: true);
        try
        {
            return await step(db);
        }
        finally
        {
            await connection.CloseAsync();
        }
    });

    /// <summary>Checks the registration and the model. It does not connect, so a host starts while its database is
    /// down, or before its migrations have run.</summary>
    /// <exception cref="KafkaConfigException">The context cannot hold an outbox or an inbox.</exception>
    public void Check()
    {
        using IServiceScope scope = provider.CreateScope();
        using IServiceScope other = provider.CreateScope();
        if (scope.ServiceProvider.GetService(type) is not DbContext db || db != ContextOf(scope.ServiceProvider)
            || db == ContextOf(other.ServiceProvider))
        {
            throw new KafkaConfigException($"{type.Name} must be a scoped service, so that your code shares it with "
                + $"the outbox and the inbox. Call AddDbContext<{type.Name}> or AddDbContextPool<{type.Name}>");
        }

        if (!db.Database.IsRelational())
        {
            throw new KafkaConfigException($"{type.Name} needs a relational provider. In tests, use SQLite");
        }

        Type[] tables = [typeof(KafkaOutboxRow), typeof(KafkaOutboxLease), typeof(KafkaInboxMark)];
        if (tables.Any(table => db.Model.FindEntityType(table) is null))
        {
            throw new KafkaConfigException($"{type.Name} lacks the tables of the outbox and the inbox. Add the line "
                + "'modelBuilder.AddKafkaTables();' to its OnModelCreating, and add a migration");
        }

        // The relay sends rows in the order of their ids. With HiLo, each instance takes ids from a block of its own,
        // so a later event can get a lower id. Only the providers define that strategy, so it is recognized by its
        // name.
        IEntityType rows = db.Model.FindEntityType(typeof(KafkaOutboxRow))!;
        IProperty id = rows.GetProperty(nameof(KafkaOutboxRow.Id));
        if (id.GetAnnotations().Any(annotation => $"{annotation.Value}" == "SequenceHiLo"))
        {
            throw new KafkaConfigException($"{type.Name} numbers the outbox with HiLo, which would reorder events. Add "
                + "'modelBuilder.Entity<KafkaOutboxRow>().Property(row => row.Id).UseIdentityColumn();'");
        }

        if (db.Database.ProviderName == SqlTable.OraclesMySqlProvider
            && rows.GetProperties().FirstOrDefault(column => column.GetMaxLength() < 0) is { } emptied)
        {
            throw new KafkaConfigException($"{type.Name} gives KafkaOutboxRow.{emptied.Name} the maximum length -1, "
                + $"for which {SqlTable.OraclesMySqlProvider} stores empty values. Remove that length, and generate "
                + "a compiled model again if you have one");
        }
    }
}
