using System.Collections.Concurrent;
using System.Text;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Unit.Client;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A cluster with the topic orders, a database, and the instances of an application on both.</summary>
/// <param name="server">Null for SQLite.</param>
public abstract class Shop(DatabaseFixture? server) : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kraftsharp-shop-");
    private readonly RecordingLoggers _log = new();
    private readonly List<IHost> _hosts = [];
    private readonly List<IServiceScope> _scopes = [];
    private readonly ConcurrentDictionary<string, string> _connections = [];

    protected KafkaTestCluster Cluster { get; private set; } = null!;

    protected TestTopic Orders => Cluster.Topic("orders");

    protected virtual int Nodes => 1;

    protected bool IsPooled { get; set; }

    /// <summary>True if the application gives each context a connection that is already open.</summary>
    protected bool OpensConnections { get; set; }

    /// <summary>True if each scope has a <see cref="DomainEvents"/>.</summary>
    protected bool HasDomainEvents { get; set; }

    /// <summary>The warnings and errors of all instances.</summary>
    protected IEnumerable<string> Warnings =>
        from entry in _log.Entries where entry.Level >= LogLevel.Warning select entry.Message;

    /// <summary>The tenants that have a database. The empty name is that of the default one.</summary>
    protected ICollection<string> TenantNames => _connections.Keys;

    /// <summary>True for an execution strategy that repeats its work after a timeout.</summary>
    protected bool Retries { get; set; }

    protected OutboxOptions Options { get; set; } =
        new() { PollInterval = TimeSpan.FromMilliseconds(50), RetryInterval = TimeSpan.FromMilliseconds(100) };

    protected List<string> Settings { get; } =
    [
        "Kafka:Consumer:OffsetReset=Earliest", "Kafka:Consumer:FetchMaxWaitMs=50",
        "Kafka:Consumer:AutoCommitInterval=00:00:00.05", "Kafka:Consumer:RetryBackoffMs=10",
        "Kafka:Producer:RetryBackoffMs=10", "Kafka:ShareConsumer:FetchMaxWaitMs=50",
    ];

    public async ValueTask InitializeAsync()
    {
        _connections[""] = await NewConnectionStringAsync("shop");
        Cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = Nodes,
            Properties = new Dictionary<string, string>
            {
                ["auto.create.topics.enable"] = "false",
                ["group.consumer.assignment.interval.ms"] = "0",
                ["group.share.assignment.interval.ms"] = "0",
            },
        });
        await Cluster.CreateTopicAsync("orders");
        await QueryAsync(db => db.Database.EnsureCreatedAsync());
    }

    public async ValueTask DisposeAsync()
    {
        _scopes.ForEach(scope => scope.Dispose());
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        await (Cluster?.DisposeAsync() ?? default);
        foreach (string connection in server is null ? _connections.Values : [])
        {
            using SqliteConnection pooled = new(connection);
            SqliteConnection.ClearPool(pooled);
        }

        _folder.Delete(recursive: true);
    }

    private protected static StatementHooks HooksOf(IHost host) => host.Services.GetRequiredService<StatementHooks>();

    /// <summary>Creates an instance. Until it is started, it can save events, and sends none.</summary>
    protected IHost Build(Action<IServiceCollection>? register = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(
            new DefaultServiceProviderFactory(new() { ValidateScopes = true, ValidateOnBuild = true }));
        builder.Configuration.AddCommandLine([$"ConnectionStrings:kafka={Cluster.BootstrapServers}", .. Settings]);
        StatementHooks hooks = new();
        IServiceCollection services = builder.Services.AddSingleton(hooks).AddScoped<DomainEvents>()
            .AddScoped<Request>().AddLogging(logging => logging.AddProvider(new WarningsOf(_log)))
            .AddKafka("kafka").AddTopicProducer<string?, string?>("orders").AddKafkaOutbox<ShopDb>(Options);
        _ = IsPooled
            ? services.AddDbContextPool<ShopDb>(options => UseDatabase(options.AddInterceptors(hooks), tenant: ""))
            : services.AddDbContext<ShopDb>((scope, options) => UseInScope(
                options.AddInterceptors(HasDomainEvents ? [hooks, scope.GetRequiredService<DomainEvents>()] : [hooks]),
                scope.GetRequiredService<Request>()));
        services.AddHealthChecks().AddKafka(timeout: Wait.Timeout);
        register?.Invoke(services);
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    protected async Task<IHost> StartAsync(Action<IServiceCollection>? register = null)
    {
        IHost host = Build(register);
        await host.StartAsync();
        return host;
    }

    private protected (ShopDb Db, IOutbox<string?, string?> Outbox) Open(IHost host) => Open<string?>(host);

    /// <summary>Opens a scope that lasts until the end of the test.</summary>
    private protected (ShopDb Db, IOutbox<string?, T> Outbox) Open<T>(
        IHost host, string? topic = null, string tenant = "")
    {
        _scopes.Add(host.Services.CreateScope());
        IServiceProvider scope = _scopes[^1].ServiceProvider;
        scope.GetRequiredService<Request>().Tenant = tenant;
        return (scope.GetRequiredService<ShopDb>(), scope.GetRequiredKeyedService<IOutbox<string?, T>>(topic));
    }

    /// <summary>Saves one event for each word, with the word's first letter as its key.</summary>
    protected Task SaveAsync(IHost host, string words, string? topic = null, string tenant = "")
    {
        var (db, outbox) = Open<string?>(host, topic, tenant);
        Array.ForEach(words.Split(' '), word => outbox.Add(word[..1], word));
        return db.SaveChangesAsync();
    }

    private protected async Task<T> QueryAsync<T>(Func<ShopDb, Task<T>> query, string tenant = "")
    {
        DbContextOptionsBuilder<ShopDb> builder = new();
        UseDatabase(builder, tenant);
        await using ShopDb db = new(builder.Options) { SeesKafkaTables = true };
        return await query(db);
    }

    protected async Task DeleteDatabaseAsync()
    {
        await QueryAsync(db => db.Database.EnsureDeletedAsync());

        // A pooled SQLite connection remembers the empty schema. If another connection locks the file at its next
        // use, it reports "no such table" and does not wait. The relay retries then, but a test's query would fail.
        _connections[""] += server is null ? ";Pooling=False" : "";
    }

    /// <param name="sharesWith">The tenant whose database it uses, or null for one of its own.</param>
    /// <param name="suffix">An addition to the connection string.</param>
    protected async Task AddTenantAsync(string name, string? sharesWith = null, string suffix = "", bool creates = true)
    {
        string connection = sharesWith is null ? await NewConnectionStringAsync(name) : _connections[sharesWith];
        DbContextOptionsBuilder<ShopDb> builder = new();
        Use(builder, connection);
        await using ShopDb db = new(builder.Options);
        _ = creates && await db.Database.EnsureCreatedAsync();
        _connections[name] = connection + suffix;
    }

    protected async Task<string> ItemsAsync(string tenant = "") => string.Join(' ', await QueryAsync(
        db => db.Items.OrderBy(item => item.Id).Select(item => item.Name).ToListAsync(), tenant));

    protected Task<List<KafkaOutboxRow>> RowsAsync() =>
        QueryAsync(db => db.Set<KafkaOutboxRow>().OrderBy(row => row.Id).ToListAsync());

    /// <summary>Returns the values of the unsent events.</summary>
    protected async Task<string> StoredAsync() =>
        string.Join(' ', (await RowsAsync()).Select(row => Encoding.UTF8.GetString(row.Value!)));

    /// <summary>Waits until the relay has done its work, and compares all committed values of a topic.</summary>
    protected async Task AssertSentAsync(string words, int rowsLeft = 0, string topic = "orders")
    {
        await Wait.UntilAsync(async () => (await RowsAsync()).Count <= rowsLeft);
        await Cluster.Topic(topic).WaitForAsync(words.Split(' ').Length);
        Assert.Equal(words, string.Join(' ', (await Cluster.Topic(topic).ReadAsync()).Select(record => record.Value)));
        Assert.Equal(rowsLeft, (await RowsAsync()).Count);
    }

    protected void UseDatabase(DbContextOptionsBuilder options, string tenant) => Use(options, _connections[tenant]);

    private void UseInScope(DbContextOptionsBuilder options, Request request)
    {
        if (!OpensConnections)
        {
            UseDatabase(options, request.Tenant);
            return;
        }

        request.Connection = new NpgsqlConnection(_connections[request.Tenant]);
        request.Connection.Open();
        options.AllowManyProviders().UseNpgsql(request.Connection);
    }

    private void Use(DbContextOptionsBuilder options, string connection)
    {
        options.AllowManyProviders();
        _ = server?.Use(options, connection, Retries) ?? options.UseSqlite(
            connection, sqlite => _ = Retries ? sqlite.ExecutionStrategy(it => new Retrying(it)) : sqlite);
    }

    private Task<string> NewConnectionStringAsync(string name) =>
        server?.NewConnectionStringAsync() ?? Task.FromResult($"Data Source={_folder}/{name}.db");

    /// <summary>What a scope knows of its caller.</summary>
    internal sealed class Request : IDisposable
    {
        public string Tenant { get; set; } = "";

        public NpgsqlConnection? Connection { get; set; }

        public void Dispose() => Connection?.Dispose();
    }

    // SQLite's provider warns that it ignores the schema of our tables.
    private sealed class WarningsOf(RecordingLoggers log) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) =>
            categoryName.EndsWith(".Model.Validation", StringComparison.Ordinal) ? new RecordingLoggers() : log;

        public void Dispose() => log.Dispose();
    }

    private sealed class Retrying(ExecutionStrategyDependencies dependencies)
        : ExecutionStrategy(dependencies, maxRetryCount: 3, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }
}
