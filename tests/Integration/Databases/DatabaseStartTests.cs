using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A wrong set-up stops the host's start, with a message that names the remedy.</summary>
public sealed class DatabaseStartTests
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    private IServiceCollection Services => _builder.Services;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Context_WithoutTheTables_NamesTheMissingLine(bool isInbox)
    {
        Services.AddKafka("kafka").AddDbContext<DbContext>(UseSqlite);
        _ = isInbox
            ? Services.AddKafkaWorker<Idle>("g", "t").WithInbox<DbContext>()
            : Services.AddKafkaOutbox<DbContext>();
        return AssertRefusedAsync("modelBuilder.AddKafkaTables();");
    }

    [Theory]
    [InlineData(null)]
    [InlineData(ServiceLifetime.Singleton)]
    [InlineData(ServiceLifetime.Transient)]
    public Task Context_NotScoped_NamesItsRegistration(ServiceLifetime? lifetime)
    {
        Services.AddKafka("kafka").AddKafkaOutbox<ShopDb>();
        if (lifetime is not null)
        {
            Services.AddDbContext<ShopDb>(UseSqlite, lifetime.Value);
        }

        return AssertRefusedAsync("AddDbContext<ShopDb>");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Model_WithHiLo_IsRefused(bool isPostgres)
    {
        Services.AddKafka("kafka").AddKafkaOutbox<HiLoDb>()
            .AddDbContext<HiLoDb>(it => (isPostgres ? it.UseNpgsql() : it.UseSqlServer()).AllowManyProviders());
        return AssertRefusedAsync("UseIdentityColumn");
    }

    [Theory]
    [InlineData(0, "MaxBatchSize")]
    [InlineData(1, "Call AddKafka ")]
    public Task Outbox_WithBadOptionsOrNoCluster_IsRefused(int batchSize, string words)
    {
        Services.AddDbContext<ShopDb>(UseSqlite).AddKafkaOutbox<ShopDb>(new() { MaxBatchSize = batchSize });
        return AssertRefusedAsync(words);
    }

    [Fact]
    public void WithInbox_WithoutAWorkerOfItsOwn_IsRefused()
    {
        Assert.Throws<KafkaConfigException>(() => Services.WithInbox<ShopDb>());
        Services.AddKafkaWorker<Idle>("g", "t").WithInbox<ShopDb>();
        Assert.Throws<KafkaConfigException>(() => Services.WithInbox<ShopDb>());
    }

    private static void UseSqlite(DbContextOptionsBuilder options) => options.UseSqlite().AllowManyProviders();

    private async Task AssertRefusedAsync(string words)
    {
        await using var cluster = await KRaftSharp.Testing.KafkaTestCluster.StartAsync();
        _builder.Configuration["ConnectionStrings:kafka"] = cluster.BootstrapServers;
        using IHost host = _builder.Build();
        Assert.Contains(words, (await Assert.ThrowsAsync<KafkaConfigException>(() => host.StartAsync())).Message);
    }

    private sealed class HiLoDb(DbContextOptions<HiLoDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => (Database.IsNpgsql()
            ? NpgsqlModelBuilderExtensions.UseHiLo(modelBuilder)
            : SqlServerModelBuilderExtensions.UseHiLo(modelBuilder)).AddKafkaTables();
    }

    private sealed class Idle : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping) => default;
    }
}
