using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.EntityFrameworkCore.Update.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The usual ways to commit, and to go on after a failure, store the right events without a refusal.</summary>
public sealed class OutboxRetryTests() : Shop(null)
{
    [Theory]
    [InlineData("sells again with a new event", true, "second")]
    [InlineData("sells again with a new event", false, "second")]
    [InlineData("sells again", true, "first")]
    [InlineData("overwrites", true, "first")]
    [InlineData("gives up", true, "")]
    [InlineData("gives up", false, "")]
    public async Task Conflict_IsResolved_StoresTheEventOfWhatCommits(string reaction, bool isRegistered, string stored)
    {
        var (db, outbox) = Open(Build());
        DbContextOptionsBuilder<ShopDb> options = new();
        UseDatabase(options, tenant: "");
        await using ShopDb unregistered = new(options.Options);
        db = isRegistered ? db : unregistered;
        await QueryAsync(other => other.InsertProductAsync(1));
        ShopDb.Product product = await db.Products.SingleAsync();
        await QueryAsync(other => other.Products.ExecuteUpdateAsync(set => set.SetProperty(it => it.Version, 1)));
        product.Buyer = "alice";
        outbox.AddTo(db, "a", "first");
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());

        if (reaction == "overwrites")
        {
            db.Entry(product).OriginalValues.SetValues((await db.Entry(product).GetDatabaseValuesAsync())!);
        }
        else
        {
            await db.Entry(product).ReloadAsync();
            product.Buyer = reaction == "gives up" ? null : "alice";
            _ = reaction == "sells again with a new event" ? outbox.AddTo(db, "a", "second") : default;
        }

        await db.SaveChangesAsync();

        Assert.Equal(stored, await StoredAsync());
        Assert.Equal(!isRegistered, Warnings.Any(text => text.Contains("does not use the options")));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Import_SkipsRefusedItems_StoresOnlyTheOthers(bool clears, bool inTransaction)
    {
        var (db, outbox) = Open(Build());
        await using IDbContextTransaction? transaction =
            inTransaction ? await db.Database.BeginTransactionAsync() : null;

        foreach (string name in "a1 bad a2 bad".Split(' '))
        {
            ShopDb.Item item = db.Add(new ShopDb.Item(name == "bad" ? null! : name)).Entity;
            outbox.Add("a", name);
            if (await Record.ExceptionAsync(() => db.SaveChangesAsync()) is { } error)
            {
                Assert.IsType<DbUpdateException>(error);
                (clears ? db.ChangeTracker.Clear : (Action)(() => db.Entry(item).State = EntityState.Detached))();
            }
        }

        await (transaction?.CommitAsync() ?? Task.CompletedTask);

        Assert.Equal(("a1 a2", "a1 a2"), (await ItemsAsync(), await StoredAsync()));
    }

    [Fact]
    public async Task Batch_OneItemIsDetached_IsRefusedUntilItsEventIsTakenBack()
    {
        var (db, outbox) = Open(Build());
        ShopDb.Item bad = new(null!);
        db.AddRange(new ShopDb.Item("good"), bad);
        Guid[] ids = [outbox.Add("a", "good"), outbox.Add("a", "bad")];
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        db.Entry(bad).State = EntityState.Detached;

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
        Assert.Contains("IOutbox.Remove", error.Message);
        Assert.True(outbox.Remove(ids[1]));
        await db.SaveChangesAsync();

        Assert.Equal(("good", "good", false), (await ItemsAsync(), await StoredAsync(), outbox.Remove(ids[0])));
    }

    [Fact]
    public async Task Item_IsDetachedBeforeAnySave_ItsEventIsRefused()
    {
        var (db, outbox) = Open(Build());
        ShopDb.Item item = db.Add(new ShopDb.Item("tea")).Entity;
        outbox.Add("a", "tea");
        db.Remove(item);

        Assert.Contains("is detached", Assert.Throws<InvalidOperationException>(() => db.SaveChanges()).Message);
        Assert.Equal("", await StoredAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Commit_WithAnUnsavedEvent_SavesItUnlessOtherChangesAreUnsavedToo(bool hasOtherChanges)
    {
        var (db, outbox) = Open(Build());
        await using (IDbContextTransaction transaction = await db.Database.BeginTransactionAsync())
        {
            db.Add(new ShopDb.Item("tea"));
            await db.SaveChangesAsync();
            outbox.Add("a", "tea");
            db.AddRange(hasOtherChanges ? [new ShopDb.Item("unsaved")] : []);

            Exception? error = Record.Exception(transaction.Commit);
            Assert.Equal(hasOtherChanges, error?.Message.Contains("never saved") ?? false);
        }

        Assert.Equal(hasOtherChanges ? ("", "") : ("tea", "tea"), (await ItemsAsync(), await StoredAsync()));
    }

    [Fact]
    public async Task Interceptor_RaisesAnEventAfterASaveWithoutATransaction_ItIsSavedAtOnce()
    {
        HasDomainEvents = true;
        var (db, _) = Open(Build());
        db.Add(new ShopDb.Item("tea")).Entity.EventsAfterSave.Enqueue("tea");

        Assert.Equal(1, await db.SaveChangesAsync());

        Assert.Equal("tea", await StoredAsync());
    }

    [Fact]
    public async Task Save_ItsEventFails_CommitsNoChange()
    {
        IHost host = Build();
        var (db, outbox) = Open(host);
        db.Add(new ShopDb.Item("tea"));
        outbox.Add("a", "tea");
        _ = HooksOf(host).FailNextAsync("KafkaOutbox\" (");

        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());

        Assert.Equal("", await ItemsAsync());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Scope_EndsWithAnUnsavedEvent_WarnsUnlessItWasCleared(bool isPooled, bool clears)
    {
        IsPooled = isPooled;
        using (IServiceScope scope = Build().Services.CreateScope())
        {
            scope.ServiceProvider.GetRequiredService<IOutbox<string, string>>().Add("a", "unsaved");
            (clears ? scope.ServiceProvider.GetRequiredService<ShopDb>() : null)?.ChangeTracker.Clear();
        }

        Assert.Equal(clears ? 0 : 1, Warnings.Count(text => text.Contains("topic orders that was never saved")));
    }

    [Theory]
    [InlineData("a failed query")]
    [InlineData("a strategy")]
    public async Task Work_IsRepeatedBeforeAnySave_StoresItsEventOnce(string cause)
    {
        Retries = cause == "a strategy";
        var (db, outbox) = Open(Build());
        (ShopDb.Item item, int attempts) = (new("tea"), 0);

        _ = Retries ? null : Assert.ThrowsAny<DbException>(Work);
        db.Database.CreateExecutionStrategy().Execute(Work);

        Assert.Equal(("tea", "tea"), (await ItemsAsync(), await StoredAsync()));

        void Work()
        {
            db.Add(item);
            outbox.Add("a", "tea");
            _ = ++attempts > 1 ? db.SaveChanges()
                : Retries ? throw new TimeoutException()
                : db.Database.ExecuteSql($"SELECT nothing");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Transaction_IsRolledBackWithAnUnsavedEvent_ALaterSaveOmitsIt(bool isForeign)
    {
        var (db, outbox) = Open(Build());
        await db.Database.OpenConnectionAsync();
        await using (DbTransaction? own = isForeign ? db.Database.GetDbConnection().BeginTransaction() : null)
        await using (var transaction = db.Database.UseTransaction(own) ?? await db.Database.BeginTransactionAsync())
        {
            await db.InsertProductAsync(1);
            outbox.Add("a", "undone");
            await (isForeign ? transaction.RollbackAsync() : Task.CompletedTask);
        }

        db.Add(new ShopDb.Item("error"));
        await db.SaveChangesAsync();

        Assert.Equal(("error", ""), (await ItemsAsync(), await StoredAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Event_FromBeforeAnotherTransaction_WaitsForItsOwnSave(bool commits)
    {
        var (db, outbox) = Open(Build());
        db.Add(new ShopDb.Item("tea"));
        outbox.Add("a", "created");
        await using (IDbContextTransaction transaction = await db.Database.BeginTransactionAsync())
        {
            await db.InsertProductAsync(1);
            await (commits ? transaction.CommitAsync() : Task.CompletedTask);
        }

        Assert.Equal("", await StoredAsync());
        outbox.Add("a", "confirmed");
        await db.SaveChangesAsync();

        Assert.Equal("created confirmed", await StoredAsync());
    }

    [Fact]
    public async Task Interceptor_AddsAnEventAtTheCommit_ItCommitsToo()
    {
        AtCommit interceptor = new();
        var (db, outbox) = Open(Build(it => it.ConfigureDbContext<ShopDb>(db => db.AddInterceptors(interceptor))));
        await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
        interceptor.Run = () => outbox.Add("a", "last");

        transaction.Commit();

        Assert.Equal("last", await StoredAsync());
    }

    [Fact]
    public async Task Context_ReplacesAServiceOfSaves_StillSavesItsEventsAndIsWarned()
    {
        var (db, outbox) = Open(Build(services => services.ConfigureDbContext<ShopDb>(
            options => options.ReplaceService<ICommandBatchPreparer, OwnPreparer>())));
        db.Add(new ShopDb.Item("tea"));
        outbox.Add("a", "tea");

        await db.SaveChangesAsync();

        Assert.Equal(("tea", "tea"), (await ItemsAsync(), await StoredAsync()));
        Assert.Contains("replaces the services", Assert.Single(Warnings));
    }

    private sealed class AtCommit : DbTransactionInterceptor
    {
        public Action? Run { get; set; }

        public override InterceptionResult TransactionCommitting(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
        {
            Run?.Invoke();
            return result;
        }
    }

    [SuppressMessage("Usage", "EF1001", Justification = "Applications derive from this class to order statements.")]
    private sealed class OwnPreparer(CommandBatchPreparerDependencies services) : CommandBatchPreparer(services);
}
