using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The database server of a test class. It starts at its first use, and each test has its own database.
/// </summary>
public abstract class DatabaseFixture : IAsyncDisposable
{
    private IDatabaseServer? _server;

    /// <summary>Additions to each connection string.</summary>
    protected abstract string Suffix { get; }

    public async Task<string> NewConnectionStringAsync()
    {
        _server ??= await CreateAsync();
        return _server.ConnectionString($"shop{Guid.NewGuid():N}") + Suffix;
    }

    /// <param name="retries">True for an execution strategy that repeats its work after a timeout.</param>
    public abstract DbContextOptionsBuilder Use(DbContextOptionsBuilder options, string connection, bool retries);

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? default;

    private protected abstract Task<IDatabaseServer> CreateAsync();

    public sealed class Postgres : DatabaseFixture
    {
        protected override string Suffix => ";Timeout=60;GSS Encryption Mode=Disable";

        public override DbContextOptionsBuilder Use(DbContextOptionsBuilder options, string connection, bool retries) =>
            options.UseNpgsql(connection, npgsql => _ = retries ? npgsql.EnableRetryOnFailure() : npgsql);

        private protected override async Task<IDatabaseServer> CreateAsync()
        {
            Require.All(PostgresServer.Missing);
            return await PostgresServer.CreateAsync("-c fsync=off -c max_connections=300");
        }
    }

    public class MariaDb : DatabaseFixture
    {
        protected override string Suffix => ";Connection Timeout=60";

        public override DbContextOptionsBuilder Use(DbContextOptionsBuilder options, string connection, bool retries) =>
            options.UseMySql(
                connection, new MariaDbServerVersion(new Version(10, 11)),
                mysql => _ = retries ? mysql.EnableRetryOnFailure() : mysql);

        private protected override async Task<IDatabaseServer> CreateAsync()
        {
            Require.All(MariaDbServer.Missing);
            return await MariaDbServer.CreateAsync(
                "--innodb-flush-log-at-trx-commit=0", "--innodb-file-per-table=0", "--max-connections=300");
        }
    }

    /// <summary>MariaDB through Oracle's provider for MySQL.</summary>
    public sealed class MariaDbByOracle : MariaDb
    {
        public override DbContextOptionsBuilder Use(DbContextOptionsBuilder options, string connection, bool retries) =>
            options.UseMySQL(connection);
    }
}
