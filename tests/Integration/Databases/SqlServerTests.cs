using System.Data;
using System.Data.Common;
using System.Diagnostics.Metrics;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.Data.SqlClient;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>SQL Server's provider translates the model and each statement of the package. No server runs them.
/// </summary>
public sealed class SqlServerTests : IDisposable
{
    private readonly NoServer _server = new();
    private readonly IHost _host;
    private readonly ContextSource _contexts;

    public SqlServerTests()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddDbContext<ShopDb>(
            options => options.UseSqlServer(new NoConnection()).AddInterceptors(_server).AllowManyProviders());
        _host = builder.Build();
        _contexts = new(typeof(ShopDb), _host.Services);
    }

    public void Dispose() => _host.Dispose();

    [Fact]
    public async Task Model_WithATeamsLengthLimits_KeepsItsColumns()
    {
        _contexts.Check();

        string script = await _contexts.UseAsync(db => Task.FromResult(db.Database.GenerateCreateScript()));

        string[] parts =
        [
            "[messaging].[KafkaOutbox]", "[messaging].[KafkaOutboxLease]", "[messaging].[KafkaInbox]",
            "[Id] bigint NOT NULL IDENTITY", "[Key] varbinary(max)", "[Value] varbinary(max)",
            "[Headers] nvarchar(max)",
        ];
        Assert.All(parts, part => Assert.Contains(part, script));
    }

    [Fact]
    public async Task Outbox_EachStatement_IsTranslated()
    {
        OutboxTable table = new(_contexts, new());
        _server.Rows = new([[1L], [1L], [], [1L]]);

        await _contexts.UseAsync(db => db.Add(new KafkaOutboxRow()).Context.SaveChangesAsync());
        await table.ReadAsync([], [], withRefused: true, default);
        await table.ReadAsync(["paused"], [-1], withRefused: false, default);
        await table.DeleteAsync([new() { Id = 1 }], default);
        await table.DeleteAsync([.. Enumerable.Range(0, 1000).Select(i => new KafkaOutboxRow { Id = 2 * i })], default);
        await table.MarkRefusedAsync(new() { Error = "" }, "too large", default);
        await table.TagAsync([new() { Id = 1 }], -1, default);

        AssertStatements(
            "INSERT", "MAX(", "NOT EXISTS", "MAX(", "NOT EXISTS", "DELETE", "DELETE", "DELETE", "UPDATE", "UPDATE");
    }

    [Fact]
    public async Task Save_WithSeveralEvents_InsertsEachAloneAndInOrder()
    {
        ServiceCollection services = [];
        services.AddDbContext<ShopDb>(
            options => options.UseSqlServer(new NoConnection()).AddInterceptors(_server).AllowManyProviders());
        ContextHooks.AddTo<ShopDb>(services);
        await using ServiceProvider provider = services.BuildServiceProvider();
        ShopDb db = provider.GetRequiredService<ShopDb>();
        KafkaOutboxRow[] rows = [new(), new(), new()];

        // The change tracker gives the place of a detached row to a later one.
        var detached = db.Add(new KafkaOutboxRow());
        db.AddRange(rows[..2]);
        detached.State = EntityState.Detached;
        db.Add(rows[2]);
        _server.Rows = new([[1L], [2L], [3L]]);
        await db.SaveChangesAsync();

        AssertStatements("INSERT INTO", "INSERT INTO", "INSERT INTO");
        Assert.Equal([1L, 2L, 3L], rows.Select(row => row.Id));
    }

    [Fact]
    public async Task Outbox_RangeOfABacklog_IsTranslated()
    {
        OutboxTable table = new(_contexts, new() { MaxBatchSize = 1 });
        object[] row = [1L, 0L, "", Guid.Empty, "", new byte[1], 0L, 0L, 0L, "orders", new byte[1]];
        _server.Rows = new([[2L], row, [2L], [2L, DBNull.Value]]);

        await table.ReadAsync([], [], withRefused: true, default);
        await table.ReadAsync([], [], withRefused: true, default);

        AssertStatements("MAX(", "NOT EXISTS", "MAX(", "TOP(1)", "[Id] >= ", "NOT EXISTS");
    }

    [Fact]
    public async Task Lease_EachStatement_IsTranslated()
    {
        RelayLease lease = new(_contexts, TimeSpan.FromSeconds(1));

        await lease.TryAcquireAsync(default);
        await lease.TryRenewAsync(default);
        await lease.TryReplaceOutboxIdAsync(default);
        await lease.ReadOutboxIdAsync(default);
        await lease.ReleaseAsync();

        AssertStatements("SELECT", "INSERT", "UPDATE", "UPDATE", "UPDATE", "SELECT", "UPDATE");
    }

    [Fact]
    public async Task Backlog_EachStatement_IsTranslated()
    {
        BacklogWatch watch = new(_contexts);
        using IDisposable meter = watch.PublishMetrics();
        using MeterListener listener = new();
        listener.InstrumentPublished = (gauge, self) =>
        {
            if (gauge.Meter == meter)
            {
                self.EnableMeasurementEvents(gauge);
            }
        };
        listener.Start();
        _server.Rows = new([[1L, "orders", 0L, ""], [], [1L]]);

        await watch.MeasureAsync(default);

        AssertStatements("TOP(1)", "IS NOT NULL", "COUNT_BIG");
    }

    [Fact]
    public async Task Inbox_EachStatement_IsTranslated()
    {
        using InboxCleaner cleaner = new(_contexts, TimeSpan.FromDays(1));
        _server.Rows = new([[], [], [1], [true], [Guid.Empty]]);

        await InboxTests.HandleAsync(_host, ["a1"], _ => Task.CompletedTask);
        await cleaner.DeleteExpiredAsync(default);

        AssertStatements("SELECT", "INSERT INTO [messaging].[KafkaInbox]", "[Items]", "EXISTS", "SELECT TOP", "DELETE");
    }

    private void AssertStatements(params string[] parts) => Assert.Equal(
        parts, _server.Statements, (part, sql) => sql.Contains(part));

    /// <summary>Records each statement in place of running it.</summary>
    private sealed class NoServer : DbCommandInterceptor, IDbTransactionInterceptor
    {
        private const int MaxParameters = 2098;

        public List<string> Statements { get; } = [];

        /// <summary>The only row of each next result, or no values for an empty result.</summary>
        public Queue<object[]> Rows { get; set; } = [];

        public ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
            DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result,
            CancellationToken cancellationToken)
        {
            eventData.Context!.Database.AutoSavepointsEnabled = false;
            return new(InterceptionResult<DbTransaction>.SuppressWithResult(new NoTransaction(connection)));
        }

        public override ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<int> result,
            CancellationToken cancellationToken = default)
        {
            Note(command);
            return new(InterceptionResult<int>.SuppressWithResult(1));
        }

        public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            Note(command);
            DataTable table = new();
            if (Rows.TryDequeue(out object[]? row) && row is not [])
            {
                table.Columns.AddRange([.. row.Select(value => new DataColumn(null, TypeOf(value)))]);
                table.Rows.Add(row);
            }

            return new(InterceptionResult<DbDataReader>.SuppressWithResult(table.CreateDataReader()));
        }

        private static Type TypeOf(object value) => value is DBNull ? typeof(long) : value.GetType();

        private void Note(DbCommand command)
        {
            Assert.InRange(command.Parameters.Count, 0, MaxParameters);
            Statements.Add(command.CommandText);
        }
    }

    /// <summary>Claims to be open, because EF Core forgets the transaction of a closed connection.</summary>
    private sealed class NoConnection : DbConnection
    {
        [System.Diagnostics.CodeAnalysis.AllowNull]
        public override string ConnectionString { get; set; } = "";

        public override string Database => "";

        public override string DataSource => "";

        public override string ServerVersion => "";

        public override ConnectionState State => ConnectionState.Open;

        public override void Open() => throw new NotSupportedException();

        public override void Close() => Dispose();

        public override void ChangeDatabase(string databaseName) => throw new NotSupportedException();

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) => new NoTransaction(this);

        protected override DbCommand CreateDbCommand() => new UnsentCommand(new SqlCommand());
    }

    private sealed class NoTransaction(DbConnection connection) : DbTransaction
    {
        public override IsolationLevel IsolationLevel => IsolationLevel.ReadCommitted;

        protected override DbConnection DbConnection => connection;

        public override void Commit() => Dispose();

        public override void Rollback() => Dispose();
    }

    private sealed class UnsentCommand(DbCommand real) : DbCommand
    {
        [System.Diagnostics.CodeAnalysis.AllowNull]
        public override string CommandText { get; set; } = "";

        public override int CommandTimeout { get; set; }

        public override CommandType CommandType { get; set; }

        public override bool DesignTimeVisible { get; set; }

        public override UpdateRowSource UpdatedRowSource { get; set; }

        protected override DbConnection? DbConnection { get; set; }

        protected override DbTransaction? DbTransaction { get; set; }

        protected override DbParameterCollection DbParameterCollection => real.Parameters;

        public override void Cancel() => throw new NotSupportedException();

        public override void Prepare() => throw new NotSupportedException();

        public override int ExecuteNonQuery() => throw new NotSupportedException();

        public override object ExecuteScalar() => throw new NotSupportedException();

        protected override DbParameter CreateDbParameter() => real.CreateParameter();

        protected override DbDataReader ExecuteDbDataReader(CommandBehavior behavior) =>
            throw new NotSupportedException();
    }
}
