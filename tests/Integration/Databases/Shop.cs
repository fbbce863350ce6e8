using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A cluster with the topic orders, a database, and the instances of an application on both.</summary>
/// <param name="postgres">Null for SQLite.</param>
public abstract class Shop(PostgresFixture? postgres) : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kraftsharp-shop-");
    private readonly List<IHost> _hosts = [];
    private readonly List<IServiceScope> _scopes = [];
    private string _connection = "";

    protected KafkaTestCluster Cluster { get; private set; } = null!;

    protected TestTopic Orders => Cluster.Topic("orders");

    protected bool IsPooled { get; set; }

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
        _connection = postgres is null ? $"Data Source={_folder}/shop.db" : await postgres.NewConnectionStringAsync();
        Cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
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
        if (postgres is null)
        {
            using SqliteConnection pooled = new(_connection);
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
        Action<DbContextOptionsBuilder> configure = options => UseDatabase(options.AddInterceptors(hooks));
        IServiceCollection services = builder.Services;
        (IsPooled ? services.AddDbContextPool<ShopDb>(configure) : services.AddDbContext<ShopDb>(configure))
            .AddSingleton(hooks).AddKafka("kafka").AddTopicProducer<string?, string?>("orders")
            .AddKafkaOutbox<ShopDb>(Options).AddHealthChecks().AddKafka(timeout: Wait.Timeout);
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
    private protected (ShopDb Db, IOutbox<string?, T> Outbox) Open<T>(IHost host, string? topic = null)
    {
        _scopes.Add(host.Services.CreateScope());
        IServiceProvider scope = _scopes[^1].ServiceProvider;
        return (scope.GetRequiredService<ShopDb>(), scope.GetRequiredKeyedService<IOutbox<string?, T>>(topic));
    }

    /// <summary>Saves one event for each word, with the word's first letter as its key.</summary>
    protected Task SaveAsync(IHost host, string words, string? topic = null)
    {
        var (db, outbox) = Open<string?>(host, topic);
        Array.ForEach(words.Split(' '), word => outbox.Add(word[..1], word));
        return db.SaveChangesAsync();
    }

    private protected async Task<T> QueryAsync<T>(Func<ShopDb, Task<T>> query)
    {
        DbContextOptionsBuilder<ShopDb> builder = new();
        UseDatabase(builder);
        await using ShopDb db = new(builder.Options);
        return await query(db);
    }

    protected async Task DeleteDatabaseAsync()
    {
        await QueryAsync(db => db.Database.EnsureDeletedAsync());

        // A pooled SQLite connection remembers the empty schema. If another connection locks the file at its next
        // use, it reports "no such table" and does not wait. The relay retries then, but a test's query would fail.
        _connection += postgres is null ? ";Pooling=False" : "";
    }

    protected async Task<string> ItemsAsync() => string.Join(
        ' ', await QueryAsync(db => db.Items.OrderBy(item => item.Id).Select(item => item.Name).ToListAsync()));

    protected Task<List<KafkaOutboxRow>> RowsAsync() =>
        QueryAsync(db => db.Set<KafkaOutboxRow>().OrderBy(row => row.Id).ToListAsync());

    /// <summary>Waits until the relay has done its work, and compares all committed values of a topic.</summary>
    protected async Task AssertSentAsync(string words, int rowsLeft = 0, string topic = "orders")
    {
        await Wait.UntilAsync(async () => (await RowsAsync()).Count <= rowsLeft);
        await Cluster.Topic(topic).WaitForAsync(words.Split(' ').Length);
        Assert.Equal(words, string.Join(' ', (await Cluster.Topic(topic).ReadAsync()).Select(record => record.Value)));
        Assert.Equal(rowsLeft, (await RowsAsync()).Count);
    }

    private void UseDatabase(DbContextOptionsBuilder options) => _ = (postgres, Retries) switch
    {
        (null, false) => options.UseSqlite(_connection),
        (null, true) => options.UseSqlite(_connection, sqlite => sqlite.ExecutionStrategy(it => new Retrying(it))),
        (_, false) => options.UseNpgsql(_connection),
        (_, true) => options.UseNpgsql(_connection, npgsql => npgsql.EnableRetryOnFailure()),
    };

    private sealed class Retrying(ExecutionStrategyDependencies dependencies)
        : ExecutionStrategy(dependencies, maxRetryCount: 3, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }
}
