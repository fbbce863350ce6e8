using KRaftSharp.Client.Consumer;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Tells the outbox and the inbox about the tenants of a service that has a database or a schema for each.
/// </summary>
/// <remarks>The relay and the workers run without a request, so nothing chooses their tenant. Without this class, they
/// would use only the default database. It is a scoped service, and must not depend on the context itself.</remarks>
public interface IKafkaTenants
{
    /// <summary>Returns the names of all tenants. It is called every few seconds, so tenants can come and go. The empty
    /// name stands for the database of work without a tenant.</summary>
    ValueTask<IEnumerable<string>> ListAsync(CancellationToken cancellation);

    /// <summary>Prepares this scope, so that its context uses the database of a listed tenant.</summary>
    void Enter(string tenant);

    /// <summary>Returns the tenant in whose database an inbox handles a record. The default is the header
    /// <c>outbox-tenant</c>, which the outbox sets, or the empty name without it.</summary>
    string TenantOf(ConsumerRecord record) => DeadLetterHeaders.Read(record, OutboxRecords.TenantHeader) ?? "";

    /// <summary>Returns the tenant for which a context saves its events, which then name it in that header. The default
    /// is null, which stands for the listed tenant that alone has the context's connection string.</summary>
    string? TenantOf(DbContext context) => null;
}
