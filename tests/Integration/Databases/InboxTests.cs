using System.Collections.Concurrent;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Inbox = KRaftSharp.Client.EntityFrameworkCore.Inbox;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>A worker with an inbox changes its database once for each record.</summary>
public abstract class InboxTests(DatabaseFixture? server) : Shop(server)
{
    private readonly ConcurrentQueue<string> _calls = [];
    private readonly ConcurrentQueue<Exception> _errors = [];
    private readonly ShiftedClock _clock = new();
    private Func<ShopDb, IServiceProvider, Task> _afterAdd = (_, _) => Task.CompletedTask;

    [Theory]
    [InlineData("single")]
    [InlineData("batch")]
    [InlineData("queue")]
    public async Task Relay_SendsItsRowsAgain_EachIsHandledOnce(string kind)
    {
        IHost relay = Build();
        await SaveAsync(relay, "a1 a1 a2");
        Task failed = HooksOf(relay).FailNextAsync("DELETE");
        await relay.StartAsync();
        await failed;
        await relay.StopAsync();

        await SaveAsync(await StartWorkerAsync(kind), "a3");

        await AssertSentAsync("a1 a1 a2 a1 a1 a2 a3");
        await AssertItemsAsync("a1 a1 a2 a3");
    }

    [Theory]
    [InlineData("single", false)]
    [InlineData("batch", false)]
    [InlineData("queue", false)]
    [InlineData("single", true)]
    public async Task Handler_FailsAfterItHasSaved_ItsChangesAndEventsCountOnce(string kind, bool strategyRetries)
    {
        (Retries, IsPooled) = (strategyRetries, true);
        await Cluster.CreateTopicAsync("shipped");
        _afterAdd = async (db, scope) =>
        {
            scope.GetRequiredKeyedService<IOutbox<string, string>>("shipped").Add("a", $"attempt{_calls.Count}");
            if (_calls.Count == 1)
            {
                await db.SaveChangesAsync();
                throw new TimeoutException();
            }
        };
        await Orders.ProduceAsync("a", "a1");

        await StartWorkerAsync(kind, services => services.AddTopicProducer<string, string>("shipped"));

        await AssertItemsAsync("a1");
        await AssertSentAsync("attempt2", topic: "shipped");
        Assert.Equal(
            strategyRetries || kind == "batch" ? [] : [typeof(TimeoutException)], _errors.Select(it => it.GetType()));
    }

    [Theory]
    [InlineData("single")]
    [InlineData("batch")]
    public async Task Record_HandledAsARetryAndThenDeliveredAgain_IsSkipped(string kind)
    {
        await Orders.ProduceAsync(null!, "retry"); // without a key, it goes through a retry topic
        IHost first = await StartWorkerAsync(kind);
        await AssertItemsAsync("retry");

        await ResetGroupAsync(first);
        _calls.Clear();
        await Orders.ProduceAsync("a", "a2");
        await StartWorkerAsync(kind);

        await AssertItemsAsync("retry a2");
        Assert.Equal(["a2"], _calls);
    }

    [Fact]
    public async Task Handler_RollsTheTransactionBack_FailsAndSavesNothing()
    {
        _afterAdd = async (db, _) =>
            await (_calls.Count == 1 ? db.Database.RollbackTransactionAsync() : Task.CompletedTask);
        await Orders.ProduceAsync("a", "a1");

        await StartWorkerAsync("single");

        await AssertItemsAsync("a1");
        Assert.Contains("transaction of its inbox", Assert.Single(_errors).Message);
    }

    [Fact]
    public async Task Handler_RemovesItsMark_IsRetried()
    {
        _afterAdd = (db, _) =>
            db.Set<KafkaInboxMark>().IgnoreQueryFilters().Where(_ => _calls.Count == 1).ExecuteDeleteAsync();
        await Orders.ProduceAsync("a", "a1");

        await StartWorkerAsync("single");

        await AssertItemsAsync("a1");
        Assert.Contains("has rolled back", Assert.Single(_errors).GetBaseException().Message);
    }

    [Fact]
    public async Task Interceptor_RaisesEventsAfterTheSave_TheyCommitWithTheMark()
    {
        HasDomainEvents = true;
        IHost host = Build();

        await HandleAsync(host, ["a1"], db =>
        {
            db.ChangeTracker.Entries<ShopDb.Item>().Single().Entity.EventsAfterSave.Enqueue("shipped");
            return Task.CompletedTask;
        });

        await host.StartAsync();
        await AssertSentAsync("shipped");
    }

    [Fact]
    public async Task Marks_OfABatch_AreInsertedWithOneStatement()
    {
        IHost host = Build();
        int inserts = 0;
        HooksOf(host).Before = sql => inserts += sql.Split("\"KafkaInbox\" (").Length - 1;
        string[] values = [.. Enumerable.Range(0, 50).Select(i => $"a{i}")];

        await HandleAsync(host, values[..20], _ => Task.CompletedTask);
        await HandleAsync(host, values, _ => Task.CompletedTask);

        Assert.Equal((2, string.Join(' ', values)), (inserts, await ItemsAsync()));
    }

    [Fact]
    public async Task Record_AnotherInstanceHandlesItAtTheSameMoment_IsSkippedAndTheRestOfItsBatchIsNot()
    {
        IHost[] hosts = [Build(), Build()];
        SemaphoreSlim isInside = new(0), mayCommit = new(0);
        Task winner = HandleAsync(hosts[0], ["a1"], _ =>
        {
            isInside.Release();
            return mayCommit.WaitAsync(Wait.Timeout);
        });
        Assert.True(await isInside.WaitAsync(Wait.Timeout));

        // The winner commits only when the other instance has not found the mark, and is about to insert it.
        HooksOf(hosts[1]).AfterRead = _ => Task.FromResult(mayCommit.Release());
        HooksOf(hosts[1]).Before = sql => _ = sql.Contains("INSERT") ? mayCommit.Release() : 0;
        await Task.WhenAll(winner, HandleAsync(hosts[1], ["a1", "a2"], _ => Task.CompletedTask));

        Assert.Equal("a1 a2", await ItemsAsync());
    }

    [Theory]
    [InlineData("single")]
    [InlineData("queue")]
    public async Task Topic_CreatedAgainWithAnIdenticalRecord_IsHandledAgain(string kind)
    {
        NewTestRecord record = new() { Key = "a", Value = "a1", Timestamp = DateTimeOffset.UtcNow };
        await Orders.ProduceAsync(record);
        IHost first = await StartWorkerAsync(kind);
        await AssertItemsAsync("a1");
        await ResetGroupAsync(first);
        await using KafkaAdmin admin = Cluster.CreateAdmin();

        await admin.Topics.DeleteAsync("orders");
        await Cluster.CreateTopicAsync("orders");
        await Orders.ProduceAsync(record);
        await StartWorkerAsync(kind);

        await Wait.UntilAsync(async () => await ItemsAsync() == "a1 a1");
    }

    [Fact]
    public async Task Record_OfAnAbortedTransaction_IsNotHandled()
    {
        await using KafkaProducer producer = Cluster.CreateProducer(new() { TransactionalId = "other" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord { Topic = "orders", Value = "aborted"u8.ToArray() });
        await producer.AbortTransactionAsync();
        await Orders.ProduceAsync("a", "a1");

        await StartWorkerAsync("single");

        await AssertItemsAsync("a1");
    }

    [Fact]
    public async Task Mark_OlderThanFourteenDays_IsDeletedSoThatAResetHandlesItsRecordAgain()
    {
        await Orders.ProduceAsync("a", "old");
        IHost first = await StartWorkerAsync("single");
        await AssertItemsAsync("old");
        _clock.Shift = TimeSpan.FromMilliseconds(1);
        await Orders.ProduceAsync("a", "young");
        await AssertItemsAsync("old young");
        await first.StopAsync();

        _clock.Shift = TimeSpan.FromDays(14);
        IHost second = await StartWorkerAsync("single");
        await Wait.UntilAsync(async () => await QueryAsync(db => db.Set<KafkaInboxMark>().CountAsync()) == 1);
        await Cluster.Group("g").AssignedAsync();
        await ResetGroupAsync(second);
        await Orders.ProduceAsync("a", "new");
        await StartWorkerAsync("single");

        await AssertItemsAsync("old young old new");
    }

    /// <summary>Gives records to an inbox as a worker does, with offsets from 0.</summary>
    internal static Task HandleAsync(IHost host, string[] values, Func<ShopDb, Task> beforeCommit) =>
        new Inbox(new(typeof(ShopDb), host.Services), TimeSpan.FromDays(1)).HandleOnceAsync<string, string>(
            [.. values.Select((value, offset) => new TypedRecord<string, string>("a", value, new("t", 0, offset)))],
            new InboxGroup("g"),
            (scope, fresh) =>
            {
                ShopDb db = scope.ServiceProvider.GetRequiredService<ShopDb>();
                db.AddRange(fresh.Select(record => new ShopDb.Item(record.Value)));
                return new(beforeCommit(db));
            },
            CancellationToken.None);

    private async Task<IHost> StartWorkerAsync(string kind, Action<IServiceCollection>? register = null)
    {
        if (kind == "queue")
        {
            await using KafkaAdmin admin = Cluster.CreateAdmin();
            await admin.Configs.AlterAsync(
                ConfigResource.Group("g"), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        }

        Settings.Add("Kafka:Workers:g:RetryDelays=00:00:00");
        return await StartAsync(services =>
        {
            register?.Invoke(services);
            IServiceCollection worker = kind switch
            {
                "single" => services.AddKafkaWorker<Shipping>("g", "orders"),
                "batch" => services.AddKafkaWorker<BatchShipping>("g", "orders"),
                _ => services.AddKafkaQueueWorker<Shipping>("g", "orders"),
            };
            worker.WithInbox<ShopDb>().AddSingleton(this).AddSingleton<TimeProvider>(_clock);
        });
    }

    private async Task ResetGroupAsync(IHost member)
    {
        await member.StopAsync();
        await using KafkaAdmin admin = Cluster.CreateAdmin();
        await Wait.UntilAsync(async () => (await admin.Groups.DeleteAsync(["g"]))["g"].IsOk);
    }

    // The last word is that of the last record, so a duplicate would come before it.
    private async Task AssertItemsAsync(string words)
    {
        await Wait.UntilAsync(
            async () => (await ItemsAsync()).Contains(words.Split(' ')[^1]), () => string.Join('\n', _errors));
        Assert.Equal(words, await ItemsAsync());
    }

    private ValueTask ShipAsync(IServiceProvider scope, IReadOnlyList<TypedRecord<string, string>> records)
    {
        ShopDb db = scope.GetRequiredService<ShopDb>();
        foreach (TypedRecord<string, string> record in records)
        {
            _calls.Enqueue(record.Value);
            bool fails = record is { Value: "retry", Raw.Topic: "orders" };
            db.Items.Add(fails ? throw new IOException() : new(record.Value));
        }

        return new(_afterAdd(db, scope));
    }

    public sealed class OnSqlite() : InboxTests(null);

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : InboxTests(server), IClassFixture<DatabaseFixture.Postgres>
    {
        [Fact]
        public async Task Handler_LosesItsConnectionAndGoesOn_SavesOnlyOnce()
        {
            _afterAdd = async (db, _) => await Record.ExceptionAsync(() => db.Database.ExecuteSqlAsync(
                $"select pg_terminate_backend(pg_backend_pid()) where {_calls.Count} = 1"));
            await Orders.ProduceAsync("a", "a1");

            await StartWorkerAsync("single");

            await AssertItemsAsync("a1");
            Assert.Contains("lost its connection", Assert.Single(_errors).Message);
        }

        [Fact]
        public async Task Handler_SwallowsAnErrorThatHasAbortedTheTransaction_IsRetried()
        {
            _afterAdd = async (db, _) =>
            {
                await db.SaveChangesAsync();
                await Record.ExceptionAsync(() => db.Database.ExecuteSqlAsync($"select 1 / {_calls.Count - 1}"));
            };
            await Orders.ProduceAsync("a", "a1");

            await StartWorkerAsync("single");

            await AssertItemsAsync("a1");
            Assert.Equal(["a1", "a1"], _calls);
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : InboxTests(server), IClassFixture<DatabaseFixture.MariaDb>
    {
        [Theory]
        [InlineData("nothing")]
        [InlineData("save")]
        [InlineData("statement")]
        public async Task Handler_GoesOnAfterTheDatabaseHasRolledBack_SavesOnlyOnce(string next)
        {
            _afterAdd = async (db, _) =>
            {
                // The victim of a deadlock is rolled back in the same way, without its driver noticing.
                await (next == "save" ? Task.CompletedTask : db.SaveChangesAsync());
                await (_calls.Count == 1 ? db.Database.ExecuteSqlAsync($"ROLLBACK") : Task.CompletedTask);
                await (next == "statement" ? db.InsertProductAsync(_calls.Count) : Task.CompletedTask);
            };
            await Orders.ProduceAsync("a", "a1");

            await StartWorkerAsync("single");

            await AssertItemsAsync("a1");
            Assert.Contains("has rolled back", Assert.Single(_errors).GetBaseException().Message);
            Assert.Equal(next == "statement" ? 1 : 0, await QueryAsync(db => db.Products.CountAsync()));
        }
    }

    private sealed class Shipping(InboxTests test, IServiceProvider scope) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping) =>
            test.ShipAsync(scope, [record]);

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
        {
            test._errors.Enqueue(exception);
            return default;
        }
    }

    private sealed class BatchShipping(InboxTests test, IServiceProvider scope) : IKafkaBatchHandler<string, string>
    {
        public ValueTask HandleAsync(IReadOnlyList<TypedRecord<string, string>> records, CancellationToken stopping) =>
            test.ShipAsync(scope, records);
    }
}
