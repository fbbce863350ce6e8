using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Watches the outboxes to which this process has saved events, but which none of its relays reads.</summary>
/// <remarks>If a request chooses its tenant's database, and the relay reads only the default one, the events would wait
/// for ever, unseen. Another process may relay them, however. So the watch looks at such an outbox until it is empty,
/// and reports only rows that stay.</remarks>
internal sealed class OtherOutboxes(ContextSource contexts)
{
    // A row is reported sooner if its outbox has no lease. A relay creates the lease when it starts, so no relay has
    // ever read such an outbox.
    private const double LateSecondsWithoutLease = 20;
    private const int MaxFailuresInARow = 30;

    private readonly ConcurrentDictionary<OutboxPlace, Watched> _watched = [];

    public IEnumerable<string> Problems => _watched.Values.Select(one => one.Problem).OfType<string>();

    public ICollection<OutboxPlace> Places => _watched.Keys;

    /// <summary>Returns the action that begins to watch the outbox of a context, also after its disposal.</summary>
    public Action Prepare(DbContext db, OutboxPlace place)
    {
        (IDbContextOptions options, IModel model) = (db.GetService<IDbContextOptions>(), db.Model);
        string? connection = db.Database.GetConnectionString();
        return () => _watched.GetOrAdd(place, _ => new(options, model, connection)).HasNewRows = true;
    }

    /// <param name="isRelayed">Returns true if a relay of this process reads the outbox by now.</param>
    public async Task CheckAsync(Func<OutboxPlace, bool> isRelayed, CancellationToken cancellation)
    {
        foreach ((OutboxPlace place, Watched watched) in _watched)
        {
            watched.HasNewRows = false;
            if (isRelayed(place) || !await HasRowsAsync(place, watched, cancellation))
            {
                // The outbox is no longer watched, unless this process has committed new rows to it during the query.
                _watched.TryRemove(place, out _);
                watched.Problem = null;
                _ = watched.HasNewRows && _watched.TryAdd(place, watched);
            }
        }
    }

    /// <summary>Creates a context with the provider, the model and the connection string of the application's. It lacks
    /// the services and most interceptors, because their scope has ended.</summary>
    private static DbContext Connect(Watched watched)
    {
        Dictionary<Type, IDbContextOptionsExtension> extensions = watched.Options.Extensions
            .Where(extension => extension is not CoreOptionsExtension)
            .Select(extension => extension switch
            {
                RelationalOptionsExtension { Connection: not null } own => own.WithConnection(null),

                // The options may only name the string ("Name=shop"), and only the application can look that up.
                RelationalOptionsExtension { ConnectionString: not null } own =>
                    own.WithConnectionString(watched.ConnectionString),
                _ => extension,
            })
            .ToDictionary(extension => extension.GetType());

        // EF Core throws once a process has more than twenty kinds of options. An application with that many has turned
        // this error off in its core options, which this context does not get.
        DbContext db = new(new DbContextOptionsBuilder(new DbContextOptions<DbContext>(extensions))
            .ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning))
            .UseModel(watched.Model)
            .AddInterceptors(watched.Options.FindExtension<CoreOptionsExtension>()?.Interceptors
                ?.OfType<IDbConnectionInterceptor>() ?? [])
            .Options);
        if (db.Database.GetConnectionString() != watched.ConnectionString)
        {
            db.Database.SetConnectionString(watched.ConnectionString);
        }

        return db;
    }

    private async Task<bool> HasRowsAsync(OutboxPlace place, Watched watched, CancellationToken cancellation)
    {
        try
        {
            await using DbContext db = Connect(watched);
            var oldest = await OutboxTable.RowsOf(db).OrderBy(row => row.Id)
                .Select(row => new { row.Id, row.Topic, row.TimestampMs }).FirstOrDefaultAsync(cancellation);
            double seconds = (contexts.NowMs - oldest?.TimestampMs) / 1e3 ?? 0;
            bool isLate = seconds > BacklogWatch.LateSeconds
                || (seconds > LateSecondsWithoutLease && !await RelayLease.RowOf(db).AnyAsync(cancellation));
            string? problem = !isLate ? null
                : $"row {oldest!.Id} for topic {oldest.Topic} is unsent after {seconds:F0} s, in {place.Table} of the "
                + $"database {NameOf(db)}, which no relay of this process reads. If each tenant has a database or a "
                + $"schema, name them with AddKafkaTenants<{contexts.Type.Name}, YourTenants>()";
            if (problem is not null && watched.Problem is null)
            {
                DatabaseLogMessages.NotRelayed(contexts.Logger, problem);
            }

            (watched.Problem, watched.Failures) = (problem, 0);
            return oldest is not null;
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            // The database may have been deleted with its tenant. The next save to it begins a new watch.
            if (++watched.Failures == MaxFailuresInARow)
            {
                DatabaseLogMessages.NotWatched(contexts.Logger, contexts.Type.Name, error);
            }

            return watched.Failures < MaxFailuresInARow;
        }

        static string NameOf(DbContext db) => SqlTable.DialectOf(db) == SqlDialect.Sqlite
            ? db.Database.GetDbConnection().DataSource
            : db.Database.GetDbConnection().Database;
    }

    private sealed class Watched(IDbContextOptions options, IModel model, string? connectionString)
    {
        private volatile bool _hasNewRows;

        public IDbContextOptions Options => options;

        public IModel Model => model;

        public string? ConnectionString => connectionString;

        public bool HasNewRows { get => _hasNewRows; set => _hasNewRows = value; }

        public string? Problem { get; set; }

        public int Failures { get; set; }
    }
}
