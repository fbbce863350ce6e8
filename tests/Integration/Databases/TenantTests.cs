using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The events of a service with a database for each tenant are sent and handled, or raise an alarm.</summary>
public abstract class TenantTests(DatabaseFixture? server) : Shop(server)
{
    private bool NamesTheTenant { get; set; }

    [Fact]
    public async Task Tenants_AreNamed_EachEventIsHandledInItsOwnDatabase()
    {
        await AddTenantAsync("acme");
        await AddTenantAsync("bolt");

        // Both databases are copies of one template.
        KafkaOutboxLease lease = new() { Id = 1, OutboxId = Guid.NewGuid() };
        await QueryAsync(db => db.Add(lease).Context.SaveChangesAsync(), "acme");
        await QueryAsync(db => db.Add(lease).Context.SaveChangesAsync(), "bolt");
        IHost host = await StartAsync(services =>
            AddTenants(services).AddKafkaWorker<Shipping>("g", "orders").WithInbox<ShopDb>());

        foreach (int round in (int[])[1, 2])
        {
            await Task.WhenAll(TenantNames.Select(name => SaveAsync(host, $"x{name}{round}", tenant: name)).ToList());
            await Orders.WaitForAsync(3 * round);
        }

        await Wait.UntilAsync(async () => (await ItemsAsync(), await ItemsAsync("acme"), await ItemsAsync("bolt"))
            == ("x1 x2", "xacme1 xacme2", "xbolt1 xbolt2"));
        Assert.DoesNotContain(Warnings, text => text.Contains("outbox"));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Tenants_ShareATable_EachRecordNamesItsOwnOrNone(bool stringsDiffer, bool namesTheTenant)
    {
        NamesTheTenant = namesTheTenant;
        await AddTenantAsync("acme");
        await AddTenantAsync("bolt", sharesWith: "acme", suffix: stringsDiffer ? ";Pooling=true" : "");
        IHost host = Build(services => AddTenants(services));

        // Before its start, the host has not listed the tenants, so their connection strings tell it nothing.
        await SaveAsync(host, "a1", tenant: "acme");
        await SaveAsync(host, "a2", tenant: "bolt");
        await host.StartAsync();
        await Orders.WaitForAsync(2);
        await SaveAsync(host, "a3", tenant: "acme");
        await SaveAsync(host, "a4", tenant: "bolt");

        Assert.Equal(
            namesTheTenant ? "acme bolt acme bolt" : stringsDiffer ? "- - acme bolt" : "- - - -",
            string.Join(' ', (await Orders.WaitForAsync(4)).Select(record => record.Header("outbox-tenant") ?? "-")));
    }

    [Fact]
    public async Task Row_SavedWithoutATenantAndWithAForeignHeader_NamesTheTenantOfItsTable()
    {
        await AddTenantAsync("acme");
        var (db, outbox) = Open<string>(Build(), tenant: "acme");
        outbox.Add("a", "a1", [new("outbox-tenant", "bolt"u8.ToArray())]);
        await db.SaveChangesAsync();

        await StartAsync(services => AddTenants(services));

        Assert.Equal("acme", (await Orders.WaitForAsync(1))[0].Header("outbox-tenant"));
    }

    [Fact]
    public async Task Job_SavesForANewTenantAndStopsAtOnce_SendsItsEvent()
    {
        IHost job = await StartAsync(services => AddTenants(services));
        await AddTenantAsync("acme");

        await SaveAsync(job, "a1", tenant: "acme");
        await job.StopAsync();

        await AssertSentAsync("a1");
    }

    [Fact]
    public async Task Record_OfATenantThatIsNotListed_IsRefused()
    {
        Tenants tenants = Build(services => AddTenants(services)).Services.GetRequiredService<Tenants>();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => tenants.RequireAsync("acme", default).AsTask());
        await AddTenantAsync("acme");

        Assert.Contains("'acme', which Catalog does not list", error.Message);
        Assert.Equal("acme", await tenants.RequireAsync("acme", default));
    }

    private IServiceCollection AddTenants(IServiceCollection services) =>
        services.AddSingleton(this).AddKafkaTenants<ShopDb, Catalog>();

    public sealed class OnSqlite() : TenantTests(null);

    /// <summary>The cases that wait for the intervals of the background work.</summary>
    public abstract class OnServer(DatabaseFixture server) : TenantTests(server)
    {
        [Fact]
        public async Task Tenant_IsNotNamed_IsAnAlarmUntilASaveFindsAnotherRelay()
        {
            ShiftedClock clock = new();
            await AddTenantAsync("acme");
            IHost host = await StartAsync(services => services.AddSingleton<TimeProvider>(clock));
            await SaveAsync(host, "a1", tenant: "acme");
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);

            clock.Shift = TimeSpan.FromSeconds(21);
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "AddKafkaTenants<ShopDb,");
            IHost relay = await StartAsync(services => AddTenants(services));
            await AssertSentAsync("a1");
            await relay.StopAsync();
            await SaveAsync(host, "a2", tenant: "acme");
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
            Assert.Single(Warnings, text => text.StartsWith("Saved events are not sent", StringComparison.Ordinal));

            // The lease exists now, but nobody renews it.
            clock.Shift = TimeSpan.FromSeconds(90);
            await SaveAsync(host, "a3", tenant: "acme");
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "no relay of any process");
        }

        [Fact]
        public async Task Tenant_HasNoDatabase_IsLoggedOnce()
        {
            await AddTenantAsync("acme", creates: false);
            Options = Options with { LeaseDuration = TimeSpan.FromMilliseconds(500) };
            IHost host = await StartAsync(services => AddTenants(services));

            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "tenant 'acme' cannot use its lease");
            await SaveAsync(host, "a1");
            await AssertSentAsync("a1");

            string[] own = [.. Warnings.Where(text => !text.StartsWith("Health check", StringComparison.Ordinal))];
            Assert.All(own, text => Assert.StartsWith("For now, the outbox of ShopDb for tenant 'acme'", text));
            Assert.InRange(own.Length, 1, 2);
        }

        [Fact]
        public async Task Tenant_ComesWhileTheServiceRuns_IsRelayed()
        {
            IHost host = await StartAsync(services => AddTenants(services));
            await SaveAsync(host, "a1");
            await AssertSentAsync("a1");

            await AddTenantAsync("acme");
            await SaveAsync(host, "a2", tenant: "acme");

            Assert.Equal("acme", (await Orders.WaitForAsync(2))[1].Header("outbox-tenant"));
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OnServer(server), IClassFixture<DatabaseFixture.Postgres>
    {
        [Fact]
        public async Task Tenant_IsNotNamedAndItsConnectionIsOpen_IsAnAlarm()
        {
            ShiftedClock clock = new();
            await AddTenantAsync("acme");
            OpensConnections = true;
            IHost host = await StartAsync(services => services.AddSingleton<TimeProvider>(clock));

            await SaveAsync(host, "a1", tenant: "acme");
            clock.Shift = TimeSpan.FromSeconds(21);

            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "AddKafkaTenants<ShopDb,");
        }

        [Fact]
        public async Task Watch_CannotReadTheLease_LetsTheTransactionCommit()
        {
            await AddTenantAsync("acme");
            await QueryAsync(db => db.Database.ExecuteSqlAsync($"DROP TABLE messaging.\"KafkaOutboxLease\""), "acme");
            var (db, outbox) = Open<string>(Build(), tenant: "acme");

            await using (var transaction = await db.Database.BeginTransactionAsync())
            {
                db.Items.Add(new("tea"));
                outbox.Add("a", "a1");
                await db.SaveChangesAsync();
                await transaction.CommitAsync();
            }

            Assert.Equal("tea", await ItemsAsync("acme"));
            Assert.Single(Warnings, text => text.Contains("KafkaOutboxLease cannot be read"));
        }

        [Fact]
        public async Task Tenant_WithABacklog_UsesOneConnection()
        {
            await AddTenantAsync("acme", suffix: ";Application Name=counted");
            Options = Options with { MaxBatchSize = 5, LeaseDuration = TimeSpan.FromMilliseconds(500) };
            await SaveAsync(Build(), string.Join(' ', Enumerable.Range(0, 100).Select(i => $"a{i}")), tenant: "acme");

            await StartAsync(services => AddTenants(services));
            await Orders.WaitForAsync(100);

            Assert.Equal(1, await QueryAsync(db => db.Database.SqlQuery<int>(
                $"SELECT count(*)::int AS \"Value\" FROM pg_stat_activity WHERE application_name = 'counted'")
                .SingleAsync()));
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : OnServer(server), IClassFixture<DatabaseFixture.MariaDb>;

    private sealed class Catalog(TenantTests test, Request request) : IKafkaTenants
    {
        public ValueTask<IEnumerable<string>> ListAsync(CancellationToken cancellation) => new(test.TenantNames);

        public void Enter(string tenant) => request.Tenant = tenant;

        public string? TenantOf(DbContext context) => test.NamesTheTenant ? request.Tenant : null;
    }

    private sealed class Shipping(ShopDb db) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
        {
            db.Items.Add(new(record.Value));
            return default;
        }
    }
}
