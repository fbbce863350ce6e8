using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases.Released;

/// <summary>The tables of release 0.6 need no further migration, and their rows keep their meaning.</summary>
public abstract class ReleasedTablesTests(DatabaseFixture? server) : Shop(server)
{
    [Fact]
    public async Task Migration_OfTheRelease_LeavesNoPendingChangeAndItsRowsAreSent()
    {
        await DeleteDatabaseAsync();
        IHost host = Build(Register);
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        ReleasedDb db = scope.ServiceProvider.GetRequiredService<ReleasedDb>();
        string large = new('b', 100_000);

        await db.Database.MigrateAsync();
        db.Add(Row("refused", blocked: 7, retryAtMs: 1));
        await db.SaveChangesAsync();
        db.Add(Row("waiting", blocked: null, retryAtMs: 0));
        scope.ServiceProvider.GetRequiredService<IOutbox<string, string>>().AddTo(db, "b", large);
        await db.SaveChangesAsync();
        await host.StartAsync();

        Assert.False(db.Database.HasPendingModelChanges());
        Assert.Equal(
            ["refused", "waiting"], (await Orders.WaitForAsync(3)).Select(it => it.Value).Where(it => it != large));
    }

    private protected abstract void Register(IServiceCollection services);

    // The other context of the host has its tables in a schema, which the migration does not create.
    private protected void Register<T>(IServiceCollection services)
        where T : ReleasedDb
    {
        services.Remove(services.Single(one => one.ServiceType == typeof(ContextOutbox)));
        services.AddDbContext<T>(options => UseDatabase(options, tenant: "")).AddKafkaOutbox<T>(Options)
            .AddScoped<ReleasedDb>(scope => scope.GetRequiredService<T>());
    }

    private static KafkaOutboxRow Row(string value, long? blocked, long retryAtMs) => new()
    {
        EventId = Guid.NewGuid(),
        Topic = "orders",
        Key = [1],
        Value = System.Text.Encoding.UTF8.GetBytes(value),
        TimestampMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
        KeyHash = 7,
        BlockedKeyHash = blocked,
        RetryAtMs = retryAtMs,
    };

    public sealed class OnSqlite() : ReleasedTablesTests(null)
    {
        [Fact]
        public void Model_OnSqlServer_HasNoPendingChange()
        {
            using ReleasedDb.SqlServer db =
                new(new DbContextOptionsBuilder().UseSqlServer().AllowManyProviders().Options);

            Assert.False(db.Database.HasPendingModelChanges());
        }

        private protected override void Register(IServiceCollection services) => Register<ReleasedDb.Sqlite>(services);
    }

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : ReleasedTablesTests(server), IClassFixture<DatabaseFixture.Postgres>
    {
        private protected override void Register(IServiceCollection services) =>
            Register<ReleasedDb.Postgres>(services);
    }

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : ReleasedTablesTests(server), IClassFixture<DatabaseFixture.MariaDb>
    {
        private protected override void Register(IServiceCollection services) => Register<ReleasedDb.MariaDb>(services);
    }
}
