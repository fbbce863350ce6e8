using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Calls the application's <see cref="IKafkaTenants"/> for one type of context.</summary>
internal sealed class Tenants(Type context, Type source, IServiceProvider provider)
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = [];
    private volatile HashSet<string> _known = [];

    public Type Context => context;

    public void Enter(IServiceProvider scope, string tenant) => SourceOf(scope).Enter(tenant);

    /// <summary>Returns the lock that lets the background work of a tenant use one connection at a time.</summary>
    /// <remarks>Each database has its own pool, which keeps each connection that it has once needed. With the lease,
    /// the rounds and the backlog side by side, 40 tenants would exceed PostgreSQL's 100 connections.</remarks>
    public SemaphoreSlim TurnOf(string tenant) => _turns.GetOrAdd(tenant, _ => new(1));

    public async Task<IReadOnlySet<string>> ListAsync(CancellationToken cancellation)
    {
        await using AsyncServiceScope scope = provider.CreateAsyncScope();
        return _known = [.. await SourceOf(scope.ServiceProvider).ListAsync(cancellation)];
    }

    public ILookup<string, TypedRecord<TKey, TValue>> Group<TKey, TValue>(
        IEnumerable<TypedRecord<TKey, TValue>> records)
    {
        using IServiceScope scope = provider.CreateScope();
        IKafkaTenants tenants = SourceOf(scope.ServiceProvider);
        return records.ToLookup(record => tenants.TenantOf(record.Raw));
    }

    /// <summary>Returns the tenant's name if the application lists it, and throws otherwise. The name comes from a
    /// record, and a producer must not be able to choose just any database with it.</summary>
    public async ValueTask<string> RequireAsync(string tenant, CancellationToken cancellation) =>
        _known.Contains(tenant) || (await ListAsync(cancellation)).Contains(tenant)
            ? tenant
            : throw new InvalidOperationException(tenant is ""
                ? $"The record has no header '{OutboxRecords.TenantHeader}'. Implement {source.Name}.TenantOf"
                : $"The record is for the tenant '{tenant}', which {source.Name} does not list");

    public IKafkaTenants SourceOf(IServiceProvider scope) => (IKafkaTenants)scope.GetRequiredService(source);
}
