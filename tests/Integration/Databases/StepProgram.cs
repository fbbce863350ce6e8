using System.Data.Common;
using System.Text.Json;
using System.Transactions;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Runs an application's program, written as steps such as "item a; event x1; fail; detach a; save", on the
/// context of one scope. It is that context's interceptor too.</summary>
/// <remarks>In the name of an event, the digit is its key, and the other characters are its content. An entity is an
/// item, or the stored product p. "retry: " begins the code of an execution strategy, and "afterwards: " ends it.
/// </remarks>
internal sealed class StepProgram(IServiceProvider scope) : SaveChangesInterceptor
{
    private static int _lastItem;

    private readonly Dictionary<string, ShopDb.Item> _items = [];
    private readonly Dictionary<string, Guid> _ids = [];
    private readonly Queue<string> _beforeSave = [];
    private readonly Queue<string> _afterSave = [];
    private readonly HashSet<string> _habits = [];
    private TransactionScope? _ambient;
    private int _attempt = 1;

    private ShopDb Db => scope.GetRequiredService<ShopDb>();

    private IOutbox<string, Note> Outbox => scope.GetRequiredService<IOutbox<string, Note>>();

    private IDbContextTransaction Transaction => Db.Database.CurrentTransaction!;

    private ShopDb.Product Product => Db.Products.Find(1)!;

    public static void Register(IServiceCollection services) => services.AddScoped<StepProgram>()
        .AddJsonSerde<Note>(JsonSerializerOptions.Default).AddTopicProducer<string, Note>("orders")
        .ConfigureDbContext<ShopDb>((scope, db) => db.AddInterceptors(scope.GetRequiredService<StepProgram>()));

    /// <summary>Returns the names of the stored events, and puts the database back for the next program.</summary>
    public static async Task<string> TakeStoredAsync(ShopDb db)
    {
        List<byte[]?> values =
            await db.Set<KafkaOutboxRow>().OrderBy(row => row.Id).Select(row => row.Value).ToListAsync();
        await db.Set<KafkaOutboxRow>().ExecuteDeleteAsync();
        await db.Products.ExecuteDeleteAsync();
        await db.InsertProductAsync(1);
        return string.Join(' ', values.Select(value => JsonSerializer.Deserialize<Note>(value)!.Name));
    }

    /// <summary>Returns true for an exception with which the outbox asks what a program means.</summary>
    public static bool IsRefusal(Exception? error) =>
        error?.GetBaseException() is InvalidOperationException refusal && refusal.Message.Contains(" keep it: ");

    public async Task RunAsync(string steps)
    {
        string[] parts = steps.Split(["retry: ", "afterwards: "], StringSplitOptions.None);
        await RunStepsAsync(parts[0]);
        if (parts is [_, var repeated, ..])
        {
            _attempt = 0;
            await Db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                _attempt++;
                try
                {
                    await RunStepsAsync(repeated);
                }
                finally
                {
                    Db.Database.CurrentTransaction?.Dispose();
                }
            });
        }

        await RunStepsAsync(parts.ElementAtOrDefault(2) ?? "");
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        Dispatch(_beforeSave);
        Db.AddRange(_habits.Contains("audits") ? [NewItem("audit")] : []);
        return _habits.Remove("refuses") ? throw new TimeoutException() : new(result);
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        Dispatch(_afterSave);
        return new(result);
    }

    public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(_habits.Contains("tolerates") ? InterceptionResult.Suppress() : result);

    private static ShopDb.Item NewItem(string name) => new(name) { Id = Interlocked.Increment(ref _lastItem) };

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private async Task RunStepsAsync(string steps)
    {
        foreach (string step in steps.Split("; ", StringSplitOptions.RemoveEmptyEntries))
        {
            string[] words = step.Replace("#", $"{_attempt}").Split(' ');
            await (Change(words) ?? Save(words) ?? Transact(words) ?? throw new ArgumentException(step));
        }
    }

    private Task? Change(string[] words) => words switch
    {
        ["item", var name] => Do(() => Db.Add(_items[name] = _items.GetValueOrDefault(name) ?? NewItem(name))),
        ["bad", var name] => Do(() => Db.Add(_items[name] = NewItem(null!))),
        ["mend", var name] => Do(() => EntryOf(name).Property("Name").CurrentValue = name),
        ["sell"] => Do(() => Product.Buyer = "a"),
        ["sell", var buyer] => Do(() => Product.Buyer = buyer),
        ["load"] => Do(() => _ = Product),
        ["copy"] => Do(() => Db.Update(new ShopDb.Product { Id = 1, Buyer = "a" })),
        ["move"] => Do(() => Db.Entry(Product.Origin).Property(it => it.Country).CurrentValue += "a"),
        ["delete", var name] => Do(() => Db.Remove(EntryOf(name).Entity)),
        ["detach", "inserts"] => Do(() => Db.ChangeTracker.Entries().Where(it => it.State == EntityState.Added)
            .ToList().ForEach(it => it.State = EntityState.Detached)),
        ["detach", "p"] => Do(() => Array.ForEach(
            [Db.Entry((object)Product.Origin), EntryOf("p")], it => it.State = EntityState.Detached)),
        ["detach", var name] => Do(() => EntryOf(name).State = EntityState.Detached),
        ["reload"] => Db.Entry(Product).ReloadAsync(),
        ["reset", var name] => Do(() => EntryOf(name).State = EntityState.Unchanged),
        ["mark"] => Do(() => EntryOf("p").State = EntityState.Modified),
        ["overwrite"] => Do(() => EntryOf("p").OriginalValues.SetValues(EntryOf("p").GetDatabaseValues()!)),
        ["clear"] => Do(Db.ChangeTracker.Clear),
        ["event", .. var rest] => Do(() => AddEvent(rest)),
        ["raise", .. var rest] => Do(() => _beforeSave.Enqueue(string.Join(' ', rest))),
        ["afterwards", .. var rest] => Do(() => _afterSave.Enqueue(string.Join(' ', rest))),
        ["remove", var name] => Do(() => Outbox.Remove(_ids[name])),
        ["keep"] => Do(Outbox.Keep),
        ["interceptor", var habit] => Do(() => _habits.Add(habit)),
        _ => null,
    };

    private Task? Save(string[] words) => words switch
    {
        ["save"] => Db.SaveChangesAsync(),
        ["save", "without", "accepting"] => Db.SaveChangesAsync(acceptAllChangesOnSuccess: false),
        ["accept"] => Do(Db.ChangeTracker.AcceptAllChanges),
        ["fail"] => FailAsync(isRefused: false),
        ["refused"] => FailAsync(isRefused: true),
        ["cancel"] => Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Db.SaveChangesAsync(new CancellationToken(canceled: true))),
        ["slow"] => Do(() => _ = _attempt == 1 ? scope.GetRequiredService<StatementHooks>().FailNextAsync("") : null),
        ["time", "out"] => _attempt == 1 ? throw new TimeoutException() : Task.CompletedTask,
        ["stale"] => RunUnseenAsync("""UPDATE "Products" SET "Version" = "Version" + 1"""),
        ["update"] => Db.Products.ExecuteUpdateAsync(set => set.SetProperty(it => it.Buyer, "update")),
        ["returning"] => Db.Database
            .SqlQueryRaw<int>("""UPDATE "Products" SET "Buyer" = 'r' RETURNING "Id" AS "Value" """).ToListAsync(),
        ["read"] => Db.Products.CountAsync(),
        _ => null,
    };

    private Task? Transact(string[] words) => words switch
    {
        ["begin"] => Db.Database.BeginTransactionAsync(),
        ["commit"] => Db.Database.CommitTransactionAsync(),
        ["roll", "back"] => Db.Database.RollbackTransactionAsync(),
        ["dispose"] => Do(Transaction.Dispose),
        ["savepoint"] => Transaction.CreateSavepointAsync("s"),
        ["undo"] => Transaction.RollbackToSavepointAsync("s"),
        ["scope"] => Do(() => _ambient = new(TransactionScopeAsyncFlowOption.Enabled)),
        ["complete"] => Do(_ambient!.Complete),
        ["leave"] => Do(_ambient!.Dispose),
        _ => null,
    };

    private async Task FailAsync(bool isRefused) =>
        Assert.Equal(isRefused, IsRefusal(await Assert.ThrowsAnyAsync<Exception>(() => Db.SaveChangesAsync())));

    private EntityEntry EntryOf(string name) => Db.Entry(name == "p" ? Product : (object)_items[name]);

    private void Dispatch(Queue<string> raised)
    {
        while (raised.TryDequeue(out string? words))
        {
            AddEvent(words.Split(' '));
        }
    }

    private void AddEvent(string[] words)
    {
        string name = words[0];
        Note note = new(name);
        _ids[name] = words is [_, "for", var entity]
            ? Outbox.Add(name[1..2], note, tiedTo: EntryOf(entity))
            : Outbox.Add(name[1..2], note, null);
    }

    /// <summary>Stands for another request, so the statement must not count as a write of this context.</summary>
    private async Task RunUnseenAsync(string sql)
    {
        await Db.Database.OpenConnectionAsync();
        await using DbCommand command = Db.Database.GetDbConnection().CreateCommand();
        (command.CommandText, command.Transaction) = (sql, Db.Database.CurrentTransaction?.GetDbTransaction());
        await command.ExecuteNonQueryAsync();
        await Db.Database.CloseConnectionAsync();
    }

    internal sealed record Note(string Name);
}
