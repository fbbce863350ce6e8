using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The outbox of one type of context in one instance. It runs a relay, or one for each tenant.</summary>
internal sealed class ContextOutbox
{
    private static readonly TimeSpan TenantsInterval = TimeSpan.FromSeconds(5);

    private readonly OutboxOptions _options;
    private readonly ProducerOptions _producer;
    private readonly OtherOutboxes _others;
    private readonly RepeatedWork _listing;
    private readonly RepeatedWork _watching;
    private readonly Dictionary<OutboxRelay, (Task Run, CancellationTokenSource Removed)> _running = [];
    private volatile OutboxRelay[] _relays;
    private int _warnings;

    public ContextOutbox(ContextSource contexts, OutboxOptions options)
    {
        options.Validate();
        (Contexts, _options, _others) = (contexts, options, new(contexts, options.LeaseDuration));
        _producer = contexts.Services.GetService<KafkaProducer>()?.Options
            ?? throw new KafkaConfigException("The outbox has no cluster. Call AddKafka or AddKafkaProducer");
        _listing = new($"the outbox of {contexts.Name}", "list its tenants", contexts.Logger);
        _watching = new($"the outbox of {contexts.Name}", "watch other databases", contexts.Logger);
        _relays = contexts.Tenants is null ? [CreateRelay(contexts)] : [];
    }

    public ContextSource Contexts { get; }

    public IEnumerable<string> Problems => _relays.SelectMany(relay => relay.Problems)
        .Concat(_others.Problems.Select(reason => $"the outbox of {Contexts.Name} waits: {reason}"))
        .Append(_listing.Problem).OfType<string>();

    public bool IsWoken => _relays.Any(relay => relay.IsWoken);

    /// <summary>Returns the tenant for which a context saves, or null if that is unknown.</summary>
    /// <param name="tenants">The application's service in the scope that has added the events, or null.</param>
    public string? TenantOf(DbContext db, IKafkaTenants? tenants) => tenants is null ? null
        : tenants.TenantOf(db) ?? (RelaysOf(OutboxPlace.Of(db)) is [var only] ? only.Contexts.Tenant : null);

    /// <summary>Returns the action to run once the events that a context has saved are committed. It wakes the relay of
    /// that database. If no relay here reads it, the action also tells <see cref="OtherOutboxes"/>.</summary>
    public async Task<Action> AnnouncementOfAsync(DbContext db, bool isAsync, CancellationToken cancellation)
    {
        OutboxPlace place = OutboxPlace.Of(db);
        Action? watch = IsRelayed(place) ? null : await _others.LookAsync(db, place, isAsync, cancellation).NoContext();
        return () =>
        {
            watch?.Invoke();
            Array.ForEach(watch is null ? RelaysOf(place) : _relays, relay => relay.OnCommitted());
        };
    }

    public void WarnOfMissingHooks()
    {
        if (Interlocked.Exchange(ref _warnings, 1) == 0)
        {
            DatabaseLogMessages.WithoutHooks(Contexts.Logger, Contexts.Name);
        }
    }

    /// <param name="stopping">Lets the relays send what is saved, and then end.</param>
    /// <param name="ended">Ends them at once.</param>
    public async Task RunAsync(CancellationToken stopping, CancellationToken ended)
    {
        Task watching = _watching.RunAsync(_ => _others.CheckAsync(IsRelayed), BacklogWatch.Interval, stopping);
        if (Contexts.Tenants is null)
        {
            await Task.WhenAll(watching, _relays[0].RunAsync(stopping, ended));
            return;
        }

        await _listing.RunAsync(_ => FollowTenantsAsync(stopping, ended), TenantsInterval, stopping);

        // A short job can save for a tenant and stop before that tenant's relay has started.
        await _listing.RunAsync(
            _ => FollowTenantsAsync(stopping, ended), TenantsInterval, stopping, runsOnce: _others.Places.Count > 0);
        await Task.WhenAll([watching, .. _running.Values.Select(one => one.Run)]);
        _running.Values.ToList().ForEach(one => one.Removed.Dispose());
    }

    private OutboxRelay[] RelaysOf(OutboxPlace place)
    {
        // A save can come before the relay of a service without tenants has started.
        (Contexts.Tenants is null ? _relays[0].Table : null)?.TryLocate();
        return Array.FindAll(_relays, relay => relay.Table.Place == place);
    }

    private bool IsRelayed(OutboxPlace place) => RelaysOf(place) is not [];

    private OutboxRelay CreateRelay(ContextSource source) =>
        new(source, _options, _producer, () => _relays.Select(relay => relay.Table));

    private async Task FollowTenantsAsync(CancellationToken stopping, CancellationToken ended)
    {
        IReadOnlySet<string> listed = await Contexts.Tenants!.ListAsync(ended);
        OutboxRelay[] gone = [.. _relays.Where(relay => !listed.Contains(relay.Contexts.Tenant!))];
        OutboxRelay[] added =
        [
            .. listed.Except(_relays.Select(relay => relay.Contexts.Tenant!))
                .Select(tenant => CreateRelay(Contexts.For(tenant))),
        ];

        // Each relay must know before its start whether another tenant has the same database.
        Array.ForEach(added, relay => relay.Table.TryLocate());
        _relays = [.. _relays.Except(gone), .. added];
        foreach (OutboxRelay relay in added)
        {
            if (relay.Table.Place is { } place && _others.Places.Contains(place))
            {
                relay.OnCommitted();
            }

            var removed = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _running[relay] = (relay.RunAsync(removed.Token, ended), removed);
        }

        await Task.WhenAll(gone.Select(relay => _running[relay].Removed.CancelAsync()));
        foreach (OutboxRelay relay in gone)
        {
            _running.Remove(relay, out var one);
            await one.Run;
            one.Removed.Dispose();
        }
    }
}
