namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The outbox table that one relay reads, and whether the relay's tenant has it to itself.</summary>
/// <remarks>A row names no tenant if the process that saved it did not know the tenant. The relay then names its own,
/// which is right only if no other tenant writes to the table. Different connection strings do not prove that: two
/// tenants can differ in their <c>Search Path</c>, while the outbox has a schema of its own. The lease does, because a
/// tenant that shares the table finds this relay as the owner of its own lease.</remarks>
/// <param name="all">Returns the tables of all relays of the context, also this one.</param>
internal sealed class TenantTable(ContextSource contexts, RelayLease lease, Func<IEnumerable<TenantTable>> all)
{
    // A tenant whose database hangs delays the start of another tenant's producer by no more than this.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile object? _place;
    private volatile bool _isShared;

    /// <summary>Null until a context could be created.</summary>
    public OutboxPlace? Place => (OutboxPlace?)_place;

    /// <summary>The tenant to which all rows belong, or null.</summary>
    public string? OnlyTenant =>
        contexts.Tenant is "" || _isShared || Others.Any(other => other.Place == Place) ? null : contexts.Tenant;

    private RelayLease Lease => lease;

    private IEnumerable<TenantTable> Others => all().Where(other => other != this);

    /// <summary>Finds the <see cref="Place"/>, if a context can be created. The lease reports it if none can.</summary>
    public void TryLocate()
    {
        try
        {
            _place ??= contexts.Locate();
        }
        catch (Exception)
        {
            _place = null;
        }
    }

    public void OnLeaseChecked()
    {
        NoteOwner(lease.LastRead);
        _checked.TrySetResult();
    }

    /// <summary>Runs after this relay has taken the lease, and before it sends. It reads the lease of each tenant that
    /// has the same outbox id, which a copy of a template has too.</summary>
    public async Task FindSharersAsync(CancellationToken cancellation) =>
        await Task.WhenAll(Others.Select(async other =>
        {
            await other._checked.Task;
            if (!other.Lease.IsHeld && other.Lease.LastRead?.OutboxId == lease.LastRead?.OutboxId)
            {
                other.NoteOwner(await other.Lease.ReadAsync(cancellation));
            }
        })).WaitAsync(Patience, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void NoteOwner(KafkaOutboxLease? row)
    {
        if (!lease.IsHeld && Others.FirstOrDefault(other => other.Lease.IsOwnerOf(row)) is { } owner)
        {
            _isShared = true;
            owner._isShared = true;
        }
    }
}
