using System.Text.Json;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>An event shares the fate of its work. Each program is a row of the manual's table, or one of its limits.
/// </summary>
public sealed class OutboxRuleTests() : Shop(null)
{
    /// <summary>The steps of each program, and the events that it stores, with the refusal or warning that it gets.
    /// </summary>
    private static readonly (string Steps, string Outcome)[] Programs =
    [
        // The work is still there.
        ("item a; event x; event y; fail; save", "x y"),
        ("item a; event x; fail; item b; event x; save", "x x, warned"),
        ("event x; item a; query fails; event x; item b; save", "x x"),
        ("event x; fail; event y; save", "x y, warned"),
        ("sell a; event x; fail; sell b; event x; save", "x x, warned"),
        ("sell a; raise 10; event x; fail; raise 10; event x; save", "x x, warned"),
        ("begin; savepoint; item a; event x; savepoint; update; undo; save; commit", "x"),
        ("begin; item a; event x; fail; commit; save", "x"),

        // The work is done again.
        ("item a; event x; fail; event x; fail; event x; save", "x, warned"),
        ("sell a; raise 1; event x; fail; raise 1; event x; fail; raise 1; event x; save", "x, warned"),
        ("begin; update; item a; event x; fail; roll back; begin; update; event x; save; commit", "x, warned"),
        ("sell a; event x; conflict; sell a; event y; conflict; sell a; event z; save", "z, warned"),

        // The work is gone.
        ("item a; event x; fail; detach a; item b; event y; save", "y, warned"),
        ("begin; item a; event x; save; item b; event y; fail; detach b; save; commit", "x, warned"),
        ("item a; event x; save; item b; event y; fail; detach b; save", "x, warned"),
        ("sell a; event x; save; sell b; event y; conflict; save", "x, warned"),
        ("delete; event x; conflict; save", "warned"),
        ("begin; item a; save; roll back; delete; event x; conflict; save", "warned"),
        ("begin; update; event x; roll back; item a; save", "warned"),
        ("begin; event x; savepoint; item a; save; undo; commit", ""),
        ("item a; event x; fail; clear; item b; save", ""),
        ("begin; update; item a; event x; savepoint; save; undo; commit", "warned"),

        // The event may describe an earlier write.
        ("item a; save; event x; item b; fail; detach b; save", "refused"),
        ("item a; save; item b; event x; fail; detach b; save", "refused"),
        ("item a; save; event x; delete; conflict; save", "refused"),
        ("item a; save; delete; event x; conflict; save", "refused"),
        ("item a; save; begin; item b; event x; fail; detach b; save; commit", "refused"),
        ("item a; save; begin; roll back; event x; delete; conflict; save", "refused"),
        ("begin; item a; save; commit; begin; roll back; delete; event x; conflict; save", "refused"),
        ("item a; event x; save; delete; event y; conflict; save", "x, refused"),
        ("item a; event x; save; event y; item b; fail; detach b; save", "x, refused"),
        ("begin; update; event x; item a; fail; detach a; commit", "refused"),

        // The application says which events hold.
        ("item a; save; delete; event x; conflict; remove x; event x; save", "x"),
        ("item a; save; event x; delete; event y; conflict; remove y; save", "x"),
        ("sell a; item b; event x; fail; detach b; remove x; event x; save", "x"),
        ("begin; update; event x; item a; fail; detach a; remove x; event x; commit", "x"),

        // The work is unclear for another reason.
        ("sell a; item b; event x; fail; detach b; save", "refused"),
        ("item a; delete; event x; conflict; save", "refused"),
        ("item a; item b; event x; fail; detach b; save", "refused"),
        ("begin; sell a; event x; save; item b; event y; fail; detach b; save; commit", "refused"),
        ("begin; update; event x; roll back; save", "refused"),
        ("begin; update; item a; event x; fail; detach a; save; commit", "refused"),
        ("begin; update; item a; event x; fail; detach a; commit", "refused"),
        ("item a; save; event x; sell a; conflict; save", "refused"),
        ("sell a; event x; fail; clear; attach; save", "refused"),
        ("sell a; item b; event x; conflict; save", "refused"),
        ("begin; update; item a; event x; roll back; save", "refused"),
        ("item a; event x; fail; event y; save", "refused"),
        ("item a; sell a; event x; conflict; sell a; event y; save", "refused"),
        ("sell a; event x; conflict; update; save", "refused"),
        ("begin; sell a; event x; roll back; sell b; event y; save", "refused"),
        ("item a; event x; fail; clear; item a; save", "refused"),
        ("begin; update; event x; item a; savepoint; save; undo; commit", "refused"),

        // Nothing has failed.
        ("item a; event x; detach a; event y; save", "x y, warned"),
        ("event x; event y; save if changed", "x y"),
        ("event x; event y; save without accepting; accept; event z; save", "x y z"),

        // An event from before a transaction waits for a save.
        ("event x; begin; update; commit; item a; fail", ""),
        ("event x; begin; update; commit", "warned"),
        ("event x; begin; update; roll back; save", "x, warned"),
        ("event x; begin; update; save; roll back; begin; update; commit", "warned"),
    ];

    [Fact]
    public async Task Program_GoesOnAsApplicationsDo_StoresTheEventsOfItsWork()
    {
        IHost host = Build();
        await QueryAsync(async db => db.Add(new ShopDb.Product { Id = 1 }).Entity.Id + await db.SaveChangesAsync());
        List<string> wrong = [];
        foreach ((string steps, string expected) in Programs)
        {
            int before = OwnWarnings();
            Exception? error;
            using (IServiceScope scope = host.Services.CreateScope())
            {
                error = await Record.ExceptionAsync(() => RunAsync(steps, scope.ServiceProvider));
            }

            string stored = await StoredAsync();
            string? sign = OwnWarnings() > before ? "warned" : null;
            sign = error is InvalidOperationException && error.Message.Contains("Remove") ? "refused" : sign;
            string outcome = string.Join(", ", new[] { stored, sign }.Where(text => !string.IsNullOrEmpty(text)));
            bool isRight = outcome == expected && (error is null || sign == "refused");
            wrong.AddRange(isRight ? [] : [$"{steps}: '{outcome}' instead of '{expected}' {error?.Message}"]);
            await QueryAsync(db => db.Set<KafkaOutboxRow>().ExecuteDeleteAsync());
            await QueryAsync(db => db.Products.ExecuteUpdateAsync(set => set.SetProperty(it => it.Buyer, "")));
        }

        Assert.True(wrong is [], string.Join('\n', wrong));

        int OwnWarnings() => Warnings.Count(text => text.Contains(" for topic orders"));
    }

    [Fact]
    public async Task Batch_OneItemIsDetached_DropsTheEventThatHasItAsItsValue()
    {
        var (db, outbox) = Open<ShopDb.Item>(Build(services => services
            .AddJsonSerde<ShopDb.Item>(JsonSerializerOptions.Default).AddTopicProducer<string, ShopDb.Item>("orders")));
        ShopDb.Item[] items = [new("good") { Id = 1 }, new(null!) { Id = 2 }];
        db.AddRange(items);
        Array.ForEach(items, item => outbox.Add("a", item));
        await Assert.ThrowsAsync<DbUpdateException>(() => db.SaveChangesAsync());
        db.Entry(items[1]).State = EntityState.Detached;

        await db.SaveChangesAsync();

        Assert.Equal("""{"Name":"good","Id":1}""", await StoredAsync());
    }

    [Fact]
    public async Task Save_IsRepeatedWithANewAuditRow_ReplacesTheEqualEvent()
    {
        var (db, outbox) = Open(Build(services => services.ConfigureDbContext<ShopDb>(
            options => options.AddInterceptors(new Auditing()))));
        ShopDb.Item item = new("tea");
        db.Add(item);
        outbox.Add("a", "tea");
        await Assert.ThrowsAsync<TimeoutException>(() => db.SaveChangesAsync());

        db.Add(item);
        outbox.Add("a", "tea");
        await db.SaveChangesAsync();

        Assert.Equal(("tea audit audit", "tea"), (await ItemsAsync(), await StoredAsync()));
    }

    private async Task RunAsync(string steps, IServiceProvider scope)
    {
        ShopDb db = scope.GetRequiredService<ShopDb>();
        StatementHooks hooks = scope.GetRequiredService<StatementHooks>();
        ShopDb.Product product = await db.Products.SingleAsync();
        Dictionary<string, ShopDb.Item> items = new() { ["a"] = new("a"), ["b"] = new("b") };
        IOutbox<string, string> outbox = scope.GetRequiredService<IOutbox<string, string>>();
        Dictionary<string, Guid> ids = [];
        foreach (string step in steps.Split("; "))
        {
            await (step.Split(' ') switch
            {
                ["item", var name] => db.AddAsync(items[name]).AsTask(),
                ["event", var text] => Do(() => ids[text] = outbox.Add("k", text)),
                ["remove", var text] => Do(() => outbox.Remove(ids[text])),
                ["sell", var buyer] => Do(() => product.Buyer = buyer),
                ["raise", var amount] => Do(() => product.Version += int.Parse(amount)),
                ["detach", var name] => Do(() => db.Entry(items[name]).State = EntityState.Detached),
                ["attach"] => Do(() => db.Update(product)),
                ["delete"] => Do(() => db.Remove(product)),
                ["clear"] => Do(db.ChangeTracker.Clear),
                ["accept"] => Do(db.ChangeTracker.AcceptAllChanges),
                ["save"] => db.SaveChangesAsync(),
                ["save", "if", _] => db.ChangeTracker.HasChanges() ? db.SaveChangesAsync() : Task.CompletedTask,
                ["save", "without", _] => db.SaveChangesAsync(acceptAllChangesOnSuccess: false),
                ["fail"] => Task.WhenAll(
                    hooks.FailNextAsync(""), Record.ExceptionAsync(() => db.SaveChangesAsync()).AsTask()),
                ["query", _] => Record.ExceptionAsync(() => db.Database.ExecuteSqlAsync($"SELECT nothing")).AsTask(),
                ["conflict"] => ConflictAsync(),
                ["update"] => db.Products.ExecuteUpdateAsync(set => set.SetProperty(it => it.Buyer, "update")),
                ["begin"] => db.Database.BeginTransactionAsync(),
                ["savepoint"] => db.Database.CurrentTransaction!.CreateSavepointAsync("s"),
                ["undo"] => db.Database.CurrentTransaction!.RollbackToSavepointAsync("s"),
                ["roll", _] => db.Database.RollbackTransactionAsync(),
                ["commit"] => db.Database.CommitTransactionAsync(),
                _ => throw new ArgumentException(step),
            });
        }

        static Task Do(Action action)
        {
            action();
            return Task.CompletedTask;
        }

        async Task ConflictAsync()
        {
            await QueryAsync(other =>
                other.Products.ExecuteUpdateAsync(set => set.SetProperty(it => it.Version, it => it.Version + 1)));
            await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());
            await db.Entry(product).ReloadAsync();

            // A reload leaves the owned value of a deleted product deleted.
            db.ChangeTracker.Entries().Where(entry => entry.State == EntityState.Deleted).ToList()
                .ForEach(entry => entry.State = EntityState.Unchanged);
        }
    }

    /// <summary>Adds a row to each save, and fails the first save.</summary>
    private sealed class Auditing : SaveChangesInterceptor
    {
        private int _saves;

        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            eventData.Context!.Add(new ShopDb.Item("audit"));
            return ++_saves == 1 ? throw new TimeoutException() : new(result);
        }
    }
}
