using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Watches the outboxes to which this process saves events, but which none of its relays reads.</summary>
/// <remarks>If a request chooses its tenant's database, and the relay reads only the default one, the events would wait
/// for ever, unseen. Another process may relay them, however, and it then keeps renewing the lease. So the context that
/// has saved also reads the lease. Only such a context can log in there, so the next save corrects a finding.</remarks>
internal sealed class OtherOutboxes(ContextSource contexts, TimeSpan leaseDuration)
{
    private const string Savepoint = "kraftsharp_watch";
    private const long ReadIntervalMs = 10_000;

    // A relay creates the lease when it starts. That of a new tenant has this long to do so.
    private const long StartMs = 20_000;

    // Without a further save, nothing can tell whether a finding still holds. It ends after this time.
    private const long MemoryMs = 3_600_000;

    private readonly long _silenceMs = (long)Math.Max(BacklogWatch.LateSeconds * 1e3, leaseDuration.TotalMilliseconds);
    private readonly ConcurrentDictionary<OutboxPlace, Finding> _findings = [];
    private volatile string[] _problems = [];

    public IEnumerable<string> Problems => _problems;

    public ICollection<OutboxPlace> Places => _findings.Keys;

    /// <summary>Reads the lease after a save, and never throws.</summary>
    /// <returns>The action that notes the result, once the save has committed.</returns>
    public async Task<Action> LookAsync(DbContext db, OutboxPlace place, bool isAsync, CancellationToken cancellation)
    {
        Finding? last = _findings.GetValueOrDefault(place);
        long nowMs = contexts.NowMs;
        if (last is { IsMissing: false } && nowMs - last.ReadAtMs < ReadIntervalMs)
        {
            return () => { };
        }

        Finding found;
        try
        {
            long? version = await ReadVersionAsync(db, isAsync, cancellation).NoContext();
            long sinceMs = last is { Name: not null } && last.Version == version ? last.SinceMs : nowMs;
            found = new($"{place.Table} of the database {NameOf(db)}", version, sinceMs, nowMs);
        }
        catch (Exception error)
        {
            if (last is not { Name: null } && !cancellation.IsCancellationRequested)
            {
                DatabaseLogMessages.NotWatched(contexts.Logger, contexts.Type.Name, error);
            }

            found = new(Name: null, Version: null, nowMs, nowMs);
        }

        return () => _findings[place] = found;
    }

    /// <param name="isRelayed">Returns true if a relay of this process reads the outbox by now.</param>
    public Task CheckAsync(Func<OutboxPlace, bool> isRelayed)
    {
        long nowMs = contexts.NowMs;
        foreach (var over in _findings.Where(one => nowMs - one.Value.ReadAtMs > MemoryMs || isRelayed(one.Key)))
        {
            _findings.TryRemove(over);
        }

        string[] problems =
        [
            .. from one in _findings.Values
               where one.IsMissing ? nowMs - one.SinceMs > StartMs : one.ReadAtMs - one.SinceMs > _silenceMs
               select $"at the last save to {one.Name}, no relay of any process was reading it. If each tenant has a "
                   + $"database or a schema, name them with AddKafkaTenants<{contexts.Type.Name}, YourTenants>()",
        ];
        foreach (string problem in problems.Except(_problems))
        {
            DatabaseLogMessages.NotRelayed(contexts.Logger, problem);
        }

        _problems = problems;
        return Task.CompletedTask;
    }

    // On PostgreSQL, a statement that fails would abort the application's transaction, for example if its user may not
    // read the lease. A savepoint prevents that.
    private static async Task<long?> ReadVersionAsync(DbContext db, bool isAsync, CancellationToken cancellation)
    {
        bool isGuarded = SqlTable.DialectOf(db) == SqlDialect.PostgreSql && SqlTable.TransactionOf(db) is not null;
        IQueryable<long?> version = RelayLease.RowOf(db).Select(row => (long?)row.Version);
        await GuardAsync($"SAVEPOINT {Savepoint}").NoContext();
        try
        {
            return isAsync ? await version.SingleOrDefaultAsync(cancellation).NoContext() : version.SingleOrDefault();
        }
        finally
        {
            await GuardAsync($"ROLLBACK TO SAVEPOINT {Savepoint}; RELEASE SAVEPOINT {Savepoint}").NoContext();
        }

        Task GuardAsync(string sql) => (isGuarded, isAsync) switch
        {
            (false, _) => Task.CompletedTask,
            (true, true) => db.Database.ExecuteSqlRawAsync(sql, CancellationToken.None),
            (true, false) => Task.FromResult(db.Database.ExecuteSqlRaw(sql)),
        };
    }

    private static string NameOf(DbContext db) => SqlTable.DialectOf(db) == SqlDialect.Sqlite
        ? db.Database.GetDbConnection().DataSource
        : db.Database.GetDbConnection().Database;

    /// <param name="Name">The table and the database, or null if the lease could not be read.</param>
    /// <param name="Version">The version of the lease, or null if there is none.</param>
    /// <param name="SinceMs">The time of the first read that has found this version.</param>
    private sealed record Finding(string? Name, long? Version, long SinceMs, long ReadAtMs)
    {
        public bool IsMissing => Name is not null && Version is null;
    }
}
