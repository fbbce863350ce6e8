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
    [InlineData("sells again with an equal event", true, "first")]
    [InlineData("sells again with an equal event", false, "first")]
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
        _ = reaction == "gives up"
            ? outbox.Add("a", "first", tiedTo: db.Entry(product))
            : outbox.AddTo(db, "a", "first");
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());

        if (reaction == "overwrites")
        {
            db.Entry(product).OriginalValues.SetValues((await db.Entry(product).GetDatabaseValuesAsync())!);
        }
        else
        {
            await db.Entry(product).ReloadAsync();
            product.Buyer = reaction == "gives up" ? null : "alice";
            _ = reaction == "sells again with an equal event" ? outbox.AddTo(db, "a", "first") : default;
        }

        await db.SaveChangesAsync();

        Assert.Equal(stored, await StoredAsync());
        Assert.Equal(!isRegistered, Warnings.Any(text => text.Contains("does not use the options")));
    }

    [Fact]
    public async Task Event_AddedWhileTheRetryDetectsChanges_ReplacesItsEqualWithTheNewId()
    {
        var (db, outbox) = Open(Build());
        db.Add(new ShopDb.Item("order"));
        outbox.Add("a", "paid");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => db.SaveChangesAsync(new CancellationToken(canceled: true)));
        Guid? id = null;
        db.ChangeTracker.DetectedAllChanges += (_, _) => id ??= outbox.Add("a", "paid");

        await db.SaveChangesAsync();

        Assert.Equal(id, Assert.Single(await RowsAsync()).EventId);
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
            outbox.Add("a", name, tiedTo: db.Entry(item));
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
    public async Task Batch_OneItemIsDetachedAndItsEventTakenBack_StoresTheOther()
    {
        var (db, outbox) = Open(Build());
        ShopDb.Item bad = new(null!);
        db.AddRange(new ShopDb.Item("good"), bad);
        Guid[] ids = [outbox.Add("a", "good"), outbox.Add("a", "bad")];
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        db.Entry(bad).State = EntityState.Detached;

        Assert.True(outbox.Remove(ids[1]));
        await db.SaveChangesAsync();

        Assert.Equal(("good", "good", false), (await ItemsAsync(), await StoredAsync(), outbox.Remove(ids[0])));
    }

    [Fact]
    public async Task UnregisteredContext_ChangesAValueAfterAFailure_IsRefusedUntilItKeepsItsEvent()
    {
        var (_, outbox) = Open(Build());
        DbContextOptionsBuilder<ShopDb> options = new();
        UseDatabase(options, tenant: "");
        await using ShopDb db = new(options.Options);
        await db.InsertProductAsync(1);
        ShopDb.Product product = await db.Products.SingleAsync();
        product.Buyer = "alice";
        var bad = db.Add(new ShopDb.Item(null!));
        outbox.Add("a", "sold", tiedTo: db.Entry(product));
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        bad.State = EntityState.Detached;
        product.Buyer = "bob";

        Assert.Contains("Product.Buyer", Assert.Throws<InvalidOperationException>(() => db.SaveChanges()).Message);
        outbox.KeepIn(db);
        db.SaveChanges();

        Assert.Equal("sold", await StoredAsync());
    }

    [Fact]
    public void Add_BesideAnUndetectedChange_TracksEachRowAndDetectsNothing()
    {
        var (db, outbox) = Open(Build());
        db.Attach(new ShopDb.Product { Id = 1 }).Entity.Buyer = "alice";
        db.ChangeTracker.DetectingAllChanges += (_, _) => Assert.Fail("EF Core would delete an orphan");

        outbox.Add("a", "a1");
        outbox.Add("a", "a2");

        db.ChangeTracker.AutoDetectChangesEnabled = false;
        Assert.Equal(2, db.ChangeTracker.Entries<KafkaOutboxRow>().Count());
    }

    [Fact]
    public async Task Commit_IsSynchronous_SavesItsEvent()
    {
        var (db, outbox) = Open(Build());
        using IDbContextTransaction transaction = db.Database.BeginTransaction();
        db.Add(new ShopDb.Item("tea"));
        db.SaveChanges();
        outbox.Add("a", "tea");

        transaction.Commit();

        Assert.Equal(("tea", "tea"), (await ItemsAsync(), await StoredAsync()));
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

    [Fact]
    public async Task PooledContext_ReturnedAfterAFailedSave_StillFollowsATie()
    {
        IsPooled = true;
        IHost host = Build();
        foreach (string name in "first second".Split(' '))
        {
            using IServiceScope scope = host.Services.CreateScope();
            ShopDb db = scope.ServiceProvider.GetRequiredService<ShopDb>();
            var outbox = scope.ServiceProvider.GetRequiredService<IOutbox<string, string>>();
            var refused = db.Add(new ShopDb.Item(null!));
            outbox.Add("a", name, tiedTo: refused);
            await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
            if (name == "second")
            {
                refused.State = EntityState.Detached;
                outbox.Add("b", "refused");
                await db.SaveChangesAsync();
            }
        }

        Assert.Equal("refused", await StoredAsync());
    }

    [Fact]
    public async Task Event_FromBeforeAnotherTransaction_WaitsForItsOwnSave()
    {
        var (db, outbox) = Open(Build());
        db.Add(new ShopDb.Item("tea"));
        outbox.Add("a", "created");
        await using (IDbContextTransaction transaction = await db.Database.BeginTransactionAsync())
        {
            await db.InsertProductAsync(1);
            await transaction.CommitAsync();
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
        await db.InsertProductAsync(1);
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
