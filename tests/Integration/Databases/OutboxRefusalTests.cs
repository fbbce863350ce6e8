using System.Data.Common;
using KRaftSharp.Tests.Unit.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The outbox refuses to store an event that may describe abandoned work, and logs each event that it drops.
/// The programs are those of <see cref="StepProgram"/>, where the item a plays a child of the product p.</summary>
public sealed class OutboxRefusalTests() : Shop(null)
{
    private readonly RecordingLoggers _log = new();

    private IEnumerable<(LogLevel Level, string Message, Exception? Error)> OwnEntries =>
        _log.Entries.Where(entry => entry.Message.Contains(" for topic orders"));

    /// <param name="steps">A program up to the save that is refused.</param>
    [Theory]
    [InlineData("begin; item a; save; event x1; roll back; item b", "a transaction was rolled back")]
    [InlineData("begin; item a; save; event x1 for a; dispose", "a transaction was rolled back")]
    [InlineData("event x1; begin; stale; dispose", "a transaction was rolled back")]
    [InlineData("begin; update; event x1; slow; fail; roll back", "a transaction was rolled back")]
    [InlineData("begin; savepoint; update; event x1; undo; commit later", "was rolled back to a savepoint")]
    [InlineData("begin; update; event x1; item a; savepoint; save; undo; commit later", "has undone its save")]
    [InlineData("item a; event x1; delete a", "a changed Item was detached, and this save does not write it")]
    [InlineData("sell; event x1; reload", "a changed Product was reloaded")]
    [InlineData("item a; event x1 for p; detach a; reload", "a changed Item was detached")]
    [InlineData("bad a; event x1 for p; fail; detach a; sell", "a changed Item was detached")]
    [InlineData("bad a; event x1; fail; reset a", "a save has failed, and this save does not insert the same Item")]
    [InlineData("bad a; event x1; fail; mend a", "does not write the same value to Item.Name")]
    [InlineData("sell; event x1 for p; stale; fail; reload; sell b", "does not write the same value to Product.Buyer")]
    [InlineData("sell; event x1 for p; detach p; copy", "the Product to which it is tied was detached, and attached")]
    public async Task Save_WorkHasChangedUnderItsEvent_IsRefusedUntilTheProgramSaysWhatItMeans(
        string steps, string cause)
    {
        IHost host = await PrepareAsync();
        string end = steps.EndsWith("commit later", StringComparison.Ordinal) ? "save; commit" : "save";
        steps = steps.Replace("; commit later", "");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(host, $"{steps}; save"));

        Assert.Matches(@"^ShopDb has saved nothing, because the event Note \(topic orders, id ", refusal.Message);
        Assert.Contains(cause, refusal.Message);
        Assert.Matches(@"drop it: .*Clear\(\).*Remove\(id\).* keep it: .*Keep\(\)", refusal.Message);
        Assert.Equal("", await QueryAsync(StepProgram.TakeStoredAsync));
        Assert.Equal("", await RunAsync(host, $"{steps}; refused; refused; clear; {end}"));
        Assert.Equal("", await RunAsync(host, $"{steps}; refused; remove x1; {end}"));
        Assert.Equal("x1", await RunAsync(host, $"{steps}; refused; keep; {end}"));
    }

    /// <param name="steps">A program up to the save that EF Core would make without the undone change.</param>
    [Theory]
    [InlineData("begin; sell; event x1; save; roll back; begin; sell; event x1", @"Product \(Modified")]
    [InlineData("begin; sell; save; event x1; dispose; remove x1; begin; sell; event x1", @"Product \(Modified")]
    [InlineData("begin; savepoint; sell; event x1; save; undo; sell; event x1", @"Product \(Modified")]
    [InlineData("begin; item a; save; dispose; begin; event x1", @"Item \(Added")]
    [InlineData("begin; item a; save; commit; begin; delete a; save; dispose; begin; event x1", @"Item \(Deleted")]
    public async Task Save_AfterARollbackOfAnAcceptedSave_IsRefusedUntilClearOrKeep(string steps, string row)
    {
        IHost host = await PrepareAsync();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(host, $"{steps}; save"));

        Assert.Matches($@"undone an earlier save of {row}.*drop it: .*Clear\(\).* keep it: .*Keep", refusal.Message);
        Assert.Equal("", await QueryAsync(StepProgram.TakeStoredAsync));
        Assert.Equal("x1", await RunAsync(host, $"{steps}; refused; refused; keep; save; commit"));
        Assert.Equal("y1", await RunAsync(host, $"{steps}; refused; clear; sell; event y1; save; commit"));
    }

    [Fact]
    public void Import_DetachesEachChunkOfALongTransaction_KeepsNoOldEntityInMemory()
    {
        var (db, _) = Open(Build());
        using IDbContextTransaction transaction = db.Database.BeginTransaction();

        WeakReference[] firstOfChunks = [.. Enumerable.Range(0, 4).Select(_ => SaveChunk())];
        GC.Collect();

        Assert.False(firstOfChunks[0].IsAlive);

        WeakReference SaveChunk()
        {
            var chunk = Enumerable.Range(0, 400).Select(at => db.Add(new ShopDb.Item($"{at}"))).ToList();
            db.SaveChanges();
            chunk.ForEach(entry => entry.State = EntityState.Detached);
            return new(chunk[0].Entity);
        }
    }

    [Theory]
    [InlineData("item a; event x1; slow; fail; event y1; save", "a save has failed, and a different event was added")]
    [InlineData("item a; event x1; slow; fail; item b; event x1; save", "a save has failed, and an equal event")]
    [InlineData("retry: event x1#; time out; save", "an attempt of the execution strategy has failed, and a different")]
    [InlineData("event x1; retry: begin; save; time out; commit", "it was added before the strategy")]
    [InlineData("begin; sell; save; event x1; dispose; sell; save", "Product .* a retry .* must begin with Clear")]
    [InlineData("begin; update; event x1; roll back; begin; commit", "refuses the commit.*was rolled back")]
    public async Task Refusal_AfterARetry_NamesItsCause(string steps, string cause)
    {
        IHost host = await PrepareAsync();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(host, steps));

        Assert.Matches(cause, refusal.Message);
    }

    [Theory]
    [InlineData("update; event x1", "", "a transaction was rolled back")]
    [InlineData("sell; event x1", "sell b; ", "a save was not accepted, and this save does not write the same value")]
    public async Task Refusal_OfAnEventThatWasSavedWithoutAccepting_OmitsRemove(string work, string then, string cause)
    {
        IHost host = await PrepareAsync();
        string steps = $"begin; {work}; save without accepting; dispose; {then}remove x1";

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync(host, $"{steps}; save"));

        Assert.Contains(cause, refusal.Message);
        Assert.DoesNotContain("Remove", refusal.Message);
        Assert.Equal("x1", await RunAsync(host, $"{steps}; keep; save"));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Commit_WouldLeaveAnEventBehind_IsRefusedAndWorksAfterTheRemedy(bool isAsync, bool saves)
    {
        var (db, outbox) = Open(Build());
        await using IDbContextTransaction transaction = await db.Database.BeginTransactionAsync();
        await db.InsertProductAsync(1);
        Guid id = outbox.Add("a", "new");
        db.Add(new ShopDb.Item("forgotten"));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => isAsync ? transaction.CommitAsync() : Task.Run(transaction.Commit));
        _ = saves ? await db.SaveChangesAsync() > 0 : outbox.Remove(id);
        await transaction.CommitAsync();

        Assert.Matches($@"String \(topic orders, id {id}\).*keep it: call SaveChanges.*drop it", refusal.Message);
        Assert.Equal((1, saves ? "new" : ""), (await QueryAsync(it => it.Products.CountAsync()), await StoredAsync()));
    }

    [Theory]
    [InlineData("item a; event x1 for p; save")]
    [InlineData("bad a; event y1; fail; remove y1; event x1 for a; mend a; save")]
    [InlineData("sell; event x1; reset p; sell; save")]
    [InlineData("begin; item a; event x1; save without accepting; roll back; save")]
    [InlineData("begin; item a; event x1 for a; save without accepting; commit; detach a; save")]
    [InlineData("item a; event x1 for a; save without accepting; detach a")]
    [InlineData("begin; item a; event x1; slow; fail; roll back; save")]
    [InlineData("bad a; event x1 for p; fail; detach a; item b; event x1 for p; save")]
    [InlineData("item a; event x1 for a; save; detach a; save")]
    [InlineData("item a; event x1 for a; save without accepting; detach a; save")]
    public async Task Event_OfWorkThatIsSaved_IsNeitherRefusedNorReportedAsDropped(string steps)
    {
        Assert.Equal("x1", await RunAsync(await PrepareAsync(), steps));

        Assert.DoesNotContain(OwnEntries, entry => entry.Level >= LogLevel.Warning);
        Assert.DoesNotContain(OwnEntries, entry => entry.Message.Contains("dropped"));
    }

    [Theory]
    [InlineData("bad a; event x1 for a; fail; detach a; save", "the Item to which it is tied was detached")]
    [InlineData("item a; event x1 for a; detach a", "the Item to which it is tied was detached")]
    [InlineData("sell; event x1 for p; stale; fail; reload; save", "the Product to which it is tied was reloaded")]
    [InlineData("sell; event x1 for p; reload", "the Product to which it is tied was reloaded")]
    [InlineData("begin; item a; event x1 for a; save without accepting; roll back; detach a; save", "the Item")]
    [InlineData("begin; sell; event x1 for p; save without accepting; roll back; reload; save", "the Product")]
    [InlineData("item a; event x1 for a; begin; save without accepting; dispose; detach a; save", "the Item")]
    [InlineData("begin; item a; event x1 for a; save without accepting; dispose; detach a", "the Item")]
    [InlineData("begin; savepoint; item a; event x1 for a; save without accepting; undo; detach a; commit", "the Item")]
    public async Task TiedEvent_IsDropped_IsLoggedOnceWithTheReason(string steps, string reason)
    {
        Assert.Equal("", await RunAsync(await PrepareAsync(), steps));

        (LogLevel level, string message, _) = Assert.Single(OwnEntries);
        Assert.Equal(LogLevel.Information, level);
        Assert.Contains($"has dropped an event for topic orders, because {reason}", message);
    }

    [Theory]
    [InlineData("rolls back", "a transaction was rolled back")]
    [InlineData("is ended by its owner", "EF Core has reported no commit")]
    [InlineData("writes and fails, and is ended by its owner", "EF Core has reported no commit")]
    public async Task ForeignTransaction_EndsWithoutACommit_ItsEventIsRefused(string how, string cause)
    {
        var (db, outbox) = Open(Build());
        await db.Database.OpenConnectionAsync();
        await using DbTransaction own = await db.Database.GetDbConnection().BeginTransactionAsync();
        IDbContextTransaction transaction = (await db.Database.UseTransactionAsync(own))!;
        outbox.Add("a", "a1");
        if (how.StartsWith("writes", StringComparison.Ordinal))
        {
            await db.InsertProductAsync(1);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => db.SaveChangesAsync(new CancellationToken(canceled: true)));
        }

        await (how == "rolls back" ? transaction.RollbackAsync() : own.RollbackAsync());
        await db.Database.UseTransactionAsync(null);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());

        Assert.Contains(cause, refusal.Message);
    }

    [Fact]
    public async Task ForeignTransaction_IsCommittedByItsOwner_AnOlderEventIsSavedLater()
    {
        var (db, outbox) = Open(Build());
        outbox.Add("a", "a1");
        await db.Database.OpenConnectionAsync();
        await using DbTransaction own = await db.Database.GetDbConnection().BeginTransactionAsync();
        await db.Database.UseTransactionAsync(own);
        await own.CommitAsync();
        await db.Database.UseTransactionAsync(null);

        await db.SaveChangesAsync();

        Assert.Equal("a1", await StoredAsync());
    }

    [Fact]
    public async Task TiedEntity_IsDetachedWhenTheSaveDetectsChanges_ItsEventIsDropped()
    {
        var (db, outbox) = Open(Build());
        ShopDb.Item orphan = new("orphan");
        outbox.Add("a", "a1", tiedTo: db.Add(orphan));
        db.ChangeTracker.DetectedAllChanges += (_, _) => db.Entry(orphan).State = EntityState.Detached;

        Assert.Equal(0, await db.SaveChangesAsync());

        Assert.Equal("", await StoredAsync());
    }

    [Fact]
    public async Task Event_AddedWhileASaveAcceptsItsChanges_IsNotRefused()
    {
        var (db, outbox) = Open(Build());
        await db.InsertProductAsync(1);
        await db.InsertProductAsync(2);
        await db.Products.ForEachAsync(product => product.Buyer = "alice");
        db.ChangeTracker.StateChanged += (_, change) =>
        {
            if (change is { Entry.Entity: ShopDb.Product, NewState: EntityState.Unchanged })
            {
                outbox.Add("a", "sold");
            }
        };

        await db.SaveChangesAsync();

        Assert.Equal("sold sold", await StoredAsync());
    }

    /// <summary>A comparison of each event with each row would allocate sixteen times as much.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Retry_OfFourTimesAsManyRowsAndEvents_AllocatesFourTimesAsMuch(bool ties)
    {
        IHost host = Build();
        Retry(rows: 10);

        Assert.InRange(Retry(rows: 1000) / Retry(rows: 250), 3, 5);

        double Retry(int rows)
        {
            var (db, outbox) = Open(host);
            var items = Enumerable.Range(0, rows).Select(at => db.Add(new ShopDb.Item($"{at}"))).ToList();
            db.Add(new ShopDb.Item(null!));
            long before = GC.GetAllocatedBytesForCurrentThread();
            AddEvents(rows);
            Assert.Throws<DbUpdateException>(() => db.SaveChanges());
            AddEvents(rows / 2);
            Assert.Throws<DbUpdateException>(() => db.SaveChanges());
            Assert.Equal((2 * rows) + 1, db.ChangeTracker.Entries().Count());
            return GC.GetAllocatedBytesForCurrentThread() - before;

            void AddEvents(int count) => items[..count].ForEach(
                item => _ = ties ? outbox.Add("a", "equal", tiedTo: item) : outbox.Add("a", "equal"));
        }
    }

    private async Task<IHost> PrepareAsync()
    {
        await QueryAsync(StepProgram.TakeStoredAsync);
        return Build(services =>
            StepProgram.Register(services.AddLogging(logging => logging.AddProvider(new Provider(_log)))));
    }

    private async Task<string> RunAsync(IHost host, string steps)
    {
        Retries = steps.Contains("retry: ");
        await using (AsyncServiceScope scope = host.Services.CreateAsyncScope())
        {
            await scope.ServiceProvider.GetRequiredService<StepProgram>().RunAsync(steps);
        }

        return await QueryAsync(StepProgram.TakeStoredAsync);
    }

    private sealed class Provider(RecordingLoggers log) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => log;

        public void Dispose() => log.Dispose();
    }
}
