using System.Diagnostics;
using System.Text.Json;
using System.Transactions;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A saved event is sent if and only if its transaction commits.</summary>
public abstract class OutboxSaveTests(DatabaseFixture? server) : Shop(server)
{
    [Fact]
    public async Task Save_FailsOrIsRolledBack_SendsOnlyWhatHasCommitted()
    {
        IHost host = await StartAsync();
        var (db, outbox) = Open(host);
        outbox.Add("a", "failed");
        db.Items.Add(new(null!));
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());

        foreach (string name in new[] { "undone", "explicit" })
        {
            (db, outbox) = Open(host);
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            db.Items.Add(new(name));
            outbox.Add("a", name);
            await db.SaveChangesAsync();
            await (name == "undone" ? transaction.RollbackAsync() : transaction.CommitAsync());
        }

        await SaveAsync(host, "implicit");

        await AssertSentAsync("explicit implicit");
        Assert.Equal("explicit", await ItemsAsync());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Save_WithAnEvent_WakesTheRelayAtTheCommit(bool isExplicit, bool isAsync)
    {
        IsPooled = isAsync;
        IHost host = Build();
        var (db, outbox) = Open(host);
        db.Items.Add(new("no event"));
        await db.SaveChangesAsync();
        Assert.False(IsWoken(host));
        await using IDbContextTransaction? transaction = isExplicit ? await db.Database.BeginTransactionAsync() : null;

        outbox.Add("a", "a1");
        _ = isAsync ? await db.SaveChangesAsync() : db.SaveChanges();

        if (transaction is not null)
        {
            Assert.False(IsWoken(host));
            await (isAsync ? transaction.CommitAsync() : Task.Run(transaction.Commit));
        }

        Assert.True(IsWoken(host));
    }

    [Fact]
    public async Task Save_StrategyRepeatsIt_SendsOnce()
    {
        Retries = true;
        IHost host = await StartAsync();
        var (db, outbox) = Open(host);
        await Task.WhenAll(HooksOf(host).FailNextAsync("KafkaOutbox\" ("), SaveAsync(host, "a1 a2"));
        outbox.Add("a", "a3");
        int attempts = 0;

        await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
            await db.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await (++attempts == 1 ? throw new TimeoutException() : transaction.CommitAsync());
        });

        await AssertSentAsync("a1 a2 a3");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Add_StrategyRepeatsItAfterAFailedSave_SendsEachEventOnce(bool clears)
    {
        Retries = true;
        IHost host = await StartAsync();
        var (db, outbox) = Open(host);
        ShopDb.Item item = new("tea");
        Task failed = HooksOf(host).FailNextAsync("KafkaOutbox\" (");

        Guid id = await db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            if (clears)
            {
                db.ChangeTracker.Clear();
            }

            db.Add(item);
            outbox.Add("a", "same");
            Guid second = outbox.Add("a", "same");
            await db.SaveChangesAsync();
            return second;
        });

        await failed;
        await AssertSentAsync("same same");
        Assert.Equal(("tea", $"{id}"), (await ItemsAsync(), (await Orders.WaitForAsync(2))[1].Header("outbox-id")));
    }

    [Fact]
    public async Task PooledContext_ReturnedWithAnUnsavedEvent_ForgetsIt()
    {
        IsPooled = true;
        IHost host = Build();
        ShopDb first;
        using (IServiceScope scope = host.Services.CreateScope())
        {
            first = scope.ServiceProvider.GetRequiredService<ShopDb>();
            scope.ServiceProvider.GetRequiredService<IOutbox<string, string>>().Add("a", "unsaved");
        }

        var (db, outbox) = Open(host);
        outbox.Add("a", "saved");
        await db.SaveChangesAsync();
        await host.StartAsync();

        Assert.Same(first, db);
        await AssertSentAsync("saved");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Record_SentByAnotherInstance_HasTheIdTimeTraceAndContentOfItsEvent(bool isRelayTraced)
    {
        ShiftedClock clock = new() { Shift = TimeSpan.FromHours(-1) };
        var (db, outbox) = Open(Build(services => services.AddSingleton<TimeProvider>(clock)));
        using Activity request = new Activity("request").Start();
        Guid id = outbox.Add(null, "", [new("h", "v"u8.ToArray()), new("none", null), new("outbox-id", new byte[1])]);
        request.Stop();
        outbox.Add("", null);
        await db.SaveChangesAsync();
        using ActivityListener listener = new()
        {
            ShouldListenTo = _ => isRelayTraced,
            Sample = (ref span) => span.Parent.TraceId == request.TraceId ? ActivitySamplingResult.AllData : default,
        };
        ActivitySource.AddActivityListener(listener);

        await StartAsync();

        IReadOnlyList<TestRecord> sent = await Orders.WaitForAsync(2);
        Assert.Equal([(null, ""), ("", null)], sent.Select(record => (record.Key, record.Value)));
        Assert.Equal(["h", "none", "outbox-id", "traceparent"], sent[0].Headers.Select(header => header.Key).Order());
        Assert.Equal(($"{id}", "v", null), (sent[0].Header("outbox-id"), sent[0].Header("h"), sent[0].Header("none")));
        Assert.Equal(clock.GetUtcNow().ToUnixTimeMilliseconds(), sent[0].Timestamp.ToUnixTimeMilliseconds());
        Assert.Contains($"{request.TraceId}", sent[0].Header("traceparent"));
        Assert.DoesNotContain($"{request.TraceId}", sent[1].Header("traceparent") ?? "");
    }

    [Fact]
    public async Task AddTo_ContextOfAFactory_FollowsThatContext()
    {
        IsPooled = true;
        IHost host = await StartAsync(services => services.AddPooledDbContextFactory<ShopDb>(_ => { }));
        await using ShopDb own = await host.Services.GetRequiredService<IDbContextFactory<ShopDb>>()
            .CreateDbContextAsync();
        var (scoped, outbox) = Open(host);

        outbox.AddTo(own, "a", "a1");

        Assert.Equal((0, 1), (await scoped.SaveChangesAsync(), await own.SaveChangesAsync()));
        await AssertSentAsync("a1");
    }

    [Fact]
    public async Task Add_TopicIsAmbiguousOrUnknown_NamesTheRemedy()
    {
        IHost host = Build(services => services.AddTopicProducer<string, string>("returns"));

        var ambiguous = await Assert.ThrowsAsync<InvalidOperationException>(() => SaveAsync(host, "a1"));
        var unknown = await Assert.ThrowsAsync<KafkaConfigException>(() => SaveAsync(host, "a1", "other"));

        Assert.Contains("FromKeyedServices", ambiguous.Message);
        Assert.Contains("AddTopicProducer<String, String>(\"other\")", unknown.Message);
    }

    [Fact]
    public async Task Add_EntityWhoseIdIsNotGeneratedYet_IsRefused()
    {
        var (db, outbox) = Open<ShopDb.Item>(await StartAsync(services => services
            .AddJsonSerde<ShopDb.Item>(JsonSerializerOptions.Default).AddTopicProducer<string, ShopDb.Item>("orders")));
        ShopDb.Item item = new("tea");

        Assert.Contains("Item.Id", Assert.Throws<InvalidOperationException>(() => outbox.Add("a", item)).Message);
        db.Add(item);
        Assert.Contains("Item.Id", Assert.Throws<InvalidOperationException>(() => outbox.Add("a", item)).Message);
        await db.SaveChangesAsync();
        outbox.Add("a", item);
        await db.SaveChangesAsync();

        await AssertSentAsync("""{"Name":"tea","Id":1}""");
    }

    [Fact]
    public async Task Save_RegistryIsDown_WorksOnlyInAnInstanceThatKnowsTheSchema()
    {
        await using var registry = await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        Settings.Add($"ConnectionStrings:registry={registry.SchemaRegistryUrls}");
        IHost warm = await StartAsync(Register);
        await OrderAsync(warm, "first");
        Settings.Add("Registry:Timeout=00:00:01");
        IHost cold = Build(Register);
        await registry.Nodes[0].StopAsync();

        await OrderAsync(warm, "known");
        await Assert.ThrowsAnyAsync<SchemaRegistryException>(() => OrderAsync(cold, "failed"));
        await registry.Nodes[0].StartAsync();
        await Wait.UntilAsync(async () => await Record.ExceptionAsync(() => OrderAsync(cold, "later")) is null);

        Assert.Equal("first known later", await ItemsAsync());
        Assert.Equal(
            ["[\"first\"]", "[\"known\"]", "[\"later\"]"], (await Orders.WaitForAsync(3)).Select(it => it.Value![5..]));

        static void Register(IServiceCollection services) => services.AddSchemaRegistry("registry")
            .AddJsonSchemaSerde<string[]>(JsonSerializerOptions.Default).AddTopicProducer<string, string[]>("orders");

        Task OrderAsync(IHost host, string name)
        {
            var (db, outbox) = Open<string[]>(host);
            db.Items.Add(new(name));
            outbox.Add("a", [name]);
            return db.SaveChangesAsync();
        }
    }

    private static bool IsWoken(IHost host) => host.Services.GetRequiredService<OutboxRelays>().Only.IsWoken;

    public sealed class OnSqlite() : OutboxSaveTests(null);

    /// <summary>The cases that need a TransactionScope or row locks, which SQLite does not have.</summary>
    public abstract class OnServer(DatabaseFixture server) : OutboxSaveTests(server)
    {
        [Fact]
        public async Task Save_AmbientTransaction_FollowsIt()
        {
            IHost host = Build();
            using (TransactionScope committed = new(TransactionScopeAsyncFlowOption.Enabled))
            {
                await SaveAsync(host, "committed");
                Assert.False(IsWoken(host));
                committed.Complete();
            }

            Assert.True(IsWoken(host));
            using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            {
                await SaveAsync(host, "undone");
            }

            await host.StartAsync();
            await AssertSentAsync("committed");
        }

        [Theory]
        [InlineData(false)]
        [InlineData(true)]
        public async Task AmbientTransaction_CompletesWithAnUnsavedEvent_IsRolledBack(bool endsAfterItsContext)
        {
            using IServiceScope scope = Build().Services.CreateScope();
            ShopDb db = scope.ServiceProvider.GetRequiredService<ShopDb>();
            using TransactionScope transaction = new(TransactionScopeAsyncFlowOption.Enabled);
            db.Add(new ShopDb.Item("tea"));
            await db.SaveChangesAsync();
            scope.ServiceProvider.GetRequiredService<IOutbox<string, string>>().Add("a", "unsaved");
            (endsAfterItsContext ? scope : null)?.Dispose();
            transaction.Complete();

            var aborted = Assert.Throws<TransactionAbortedException>(transaction.Dispose);

            Assert.Contains("call SaveChanges before", aborted.InnerException!.Message);
            Assert.Equal(("", ""), (await ItemsAsync(), await StoredAsync()));
        }

        [Fact]
        public async Task AmbientTransaction_CannotDetectChangesAtItsCommit_IsRolledBack()
        {
            var (db, outbox) = Open(Build());
            using TransactionScope transaction = new(TransactionScopeAsyncFlowOption.Enabled);
            await db.InsertProductAsync(1);
            outbox.Add("a", "unsaved");
            db.ChangeTracker.DetectingAllChanges += (_, _) => throw new FormatException();
            transaction.Complete();

            var aborted = Assert.Throws<TransactionAbortedException>(transaction.Dispose);

            Assert.IsType<FormatException>(aborted.InnerException);
        }

        [Fact]
        public async Task Updates_OfOneRowThatOverlap_SendTheirEventsInTheOrderOfTheirCommits()
        {
            IHost[] hosts = [Build(), Build()];
            var (first, second) = (Open(hosts[0]), Open(hosts[1]));
            await first.Db.InsertProductAsync(1);
            (await first.Db.Products.SingleAsync()).Buyer = "first";
            (await second.Db.Products.SingleAsync()).Buyer = "second";
            await using IDbContextTransaction transaction = await first.Db.Database.BeginTransactionAsync();
            await first.Db.SaveChangesAsync();
            second.Outbox.Add("a", "second");
            Task waits = HooksOf(hosts[1]).NextAsync("UPDATE");
            List<string> statements = [];
            HooksOf(hosts[1]).Before += statements.Add;
            Task overlapping = second.Db.SaveChangesAsync();
            await waits;

            first.Outbox.Add("a", "first");
            await transaction.CommitAsync();
            await overlapping;
            await hosts[0].StartAsync();

            await AssertSentAsync("first second");
            Assert.DoesNotContain("KafkaOutbox", statements[0]);
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : OnServer(server), IClassFixture<DatabaseFixture.MariaDb>;

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OnServer(server), IClassFixture<DatabaseFixture.Postgres>
    {
        [Fact]
        public async Task Tables_WithASchema_AreCreatedInIt() => Assert.Equal(
            ["KafkaInbox", "KafkaOutbox", "KafkaOutboxLease"],
            await QueryAsync(db => db.Database.SqlQuery<string>(
                $"select tablename::text from pg_tables where schemaname = 'messaging' order by 1").ToListAsync()));
    }
}
