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

    [Fact]
    public async Task Tenants_ShareADatabase_NoRecordNamesTheWrongOne()
    {
        await AddTenantAsync("acme");
        await AddTenantAsync("bolt", sharesWith: "acme");
        IHost host = await StartAsync(services => AddTenants(services));

        await SaveAsync(host, "a1", tenant: "acme");
        await SaveAsync(host, "a2", tenant: "bolt");

        Assert.Equal(
            [("a1", null), ("a2", null)],
            (await Orders.WaitForAsync(2)).Select(record => (record.Value, record.Header("outbox-tenant"))));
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
        [Theory]
        [InlineData(false)]
        [InlineData(true)]
        public async Task Tenant_IsNotNamed_IsAnAlarmUntilAnotherProcessRelaysIt(bool namesConnections)
        {
            // A service with a data source for each tenant can have that many, and the watch must still work.
            ManyProviders.Create();
            NamesConnections = namesConnections;
            ShiftedClock clock = new();
            await AddTenantAsync("acme");
            IHost host = await StartAsync(services => services.AddSingleton<TimeProvider>(clock));
            await SaveAsync(host, "a1", tenant: "acme");
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);

            clock.Shift = TimeSpan.FromSeconds(21);
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "AddKafkaTenants<ShopDb,");
            await StartAsync(services => AddTenants(services));

            await AssertSentAsync("a1");
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
            Assert.Single(Warnings, text => text.StartsWith("Saved events are not sent", StringComparison.Ordinal));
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
        : OnServer(server), IClassFixture<DatabaseFixture.Postgres>;

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : OnServer(server), IClassFixture<DatabaseFixture.MariaDb>;

    private sealed class Catalog(TenantTests test, Request request) : IKafkaTenants
    {
        public ValueTask<IEnumerable<string>> ListAsync(CancellationToken cancellation) => new(test.TenantNames);

        public void Enter(string tenant) => request.Tenant = tenant;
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
