using System.Data.Common;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Does random things with one context, as applications do. Each piece of work inserts an item or sells a
/// product under a new name, and has one event with that name.</summary>
/// <remarks>A third of the programs take back the event of each piece of work that they abandon. A third tie each event
/// to its entity. The others say nothing until the outbox refuses them. A refused program removes its false events, or
/// keeps its true ones, and must then succeed. None clears the tracker while a saved item may wait for its event,
/// because that drops the event.</remarks>
internal sealed class ContextProgram(int seed, IServiceProvider scope)
{
    public const string Refused = "refused";

    private const int MostSteps = 200;

    private readonly Random _random = new(seed);
    private readonly ShopDb _db = scope.GetRequiredService<ShopDb>();
    private readonly IOutbox<string, string> _outbox = scope.GetRequiredService<IOutbox<string, string>>();
    private readonly StatementHooks _hooks = scope.GetRequiredService<StatementHooks>();
    private readonly List<Work> _pending = [];
    private readonly List<Work> _all = [];
    private readonly List<Guid> _supersededIds = [];
    private readonly DomainEvents _raised = scope.GetRequiredService<DomainEvents>();
    private readonly bool _ties = seed % 3 == 1;
    private bool _takesEventsBack = seed % 3 == 0;
    private IDbContextTransaction? _transaction;
    private bool _hasSavepoint;
    private bool _hasLateEvent;

    // True after a failure, a rollback or a change of mind, until the next save or Clear.
    private bool _maySaveBeRefused;

    // True after a rollback, until the next Clear.
    private bool _mayHaveUndoneSaves;
    private int _names;

    public List<string> Steps { get; } = [];

    private int LastId => (seed % 1_000_000 * 100) + _names;

    public async Task RunAsync()
    {
        _raised.Ties = _ties;
        for (int steps = _random.Next(4, 16); steps > 0; steps--)
        {
            await StepAsync();
        }

        await (_transaction is not null && _random.Next(2) == 0 ? Task.CompletedTask : SaveAsync());
        await (_transaction is null ? Task.CompletedTask : EndAsync("commit"));
    }

    private Task StepAsync() => (_random.Next(16), _transaction) switch
    {
        ( < 4, _) => AddItemAsync(),
        (4, _) => SellAsync(),
        (5 or 6, _) => SaveAsync(),
        (7 or 8, _) when _pending.Count > 0 => FailAsync(),
        (9, _) when !_hasLateEvent => Run(Clear),
        (10, _) when _pending.Count > 0 => GiveUpAsync(Pick(_pending)),
        ( > 12, null) => BeginAsync(),
        (11, not null) => AddLateEventAsync(),
        (12 or 13, not null) => SavepointAsync(),
        ( > 13, not null) => EndAsync(Pick(["commit", "commit", "roll back", "dispose"])),
        _ => Task.CompletedTask,
    };

    private static Task Run(Action step)
    {
        step();
        return Task.CompletedTask;
    }

    private static void Raise(Work work, string style, Func<ShopDb.Item, Queue<string>> eventsOf)
    {
        if (work.Style == style && eventsOf((ShopDb.Item)work.Entity) is { Count: 0 } events)
        {
            events.Enqueue(work.Name);
        }
    }

    private T Pick<T>(List<T> choices) => choices[_random.Next(choices.Count)];

    private string NewName() => $"{seed}-{++_names}";

    private Task AddItemAsync()
    {
        ShopDb.Item item = new(NewName()) { Id = LastId };
        Work work = new(item.Name, item, Pick(["by hand", "event first", "before the save", "after the save"]));
        Raise(work, "before the save", it => it.EventsBeforeSave);
        Raise(work, "after the save", it => it.EventsAfterSave);
        Steps.Add($"add {work.Name}, {work.Style}");
        return StartAsync(work);
    }

    private async Task SellAsync()
    {
        string name = NewName();
        int id = LastId;
        await RunUnseenAsync($"""INSERT INTO "Products" ("Id", "Version") VALUES ({id}, 0)""");
        Work work = new(name, await _db.Products.SingleAsync(product => product.Id == id), "by hand");
        Steps.Add($"sell {name}");
        await StartAsync(work);
    }

    private Task StartAsync(Work work)
    {
        _all.Add(work);
        _pending.Add(work);
        return ApplyAsync(work);
    }

    /// <summary>Stands for another request, so the statement must not count as work of this context.</summary>
    private async Task RunUnseenAsync(string sql)
    {
        await _db.Database.OpenConnectionAsync();
        await using DbCommand command = _db.Database.GetDbConnection().CreateCommand();
        command.CommandText = _db.IsMariaDb ? sql.Replace('"', '`') : sql;
        command.Transaction = _transaction?.GetDbTransaction();
        await command.ExecuteNonQueryAsync();
        await _db.Database.CloseConnectionAsync();
    }

    private async Task ApplyAsync(Work work, bool withEvent = true, string detail = "")
    {
        await AddEventIfAsync("event first");
        if (work.Entity is ShopDb.Product product)
        {
            product.Buyer = work.Name;
        }
        else
        {
            _db.Add(work.Entity);
        }

        await AddEventIfAsync("by hand");

        Task AddEventIfAsync(string style) =>
            withEvent && work.Style == style ? AddEventAsync(work, detail) : Task.CompletedTask;
    }

    private async Task AddEventAsync(Work work, string detail = "")
    {
        _supersededIds.AddRange(work.EventId is { } old ? [old] : []);
        work.EventId = null;

        // No retry replaces a kept event.
        await (work.IsKept || detail != "" ? TakeBackIfHabitAsync() : Task.CompletedTask);
        work.IsKept = false;
        work.EventId = _ties
            ? _outbox.Add(work.Name, work.Name + detail, tiedTo: _db.Entry(work.Entity))
            : _outbox.Add(work.Name, work.Name + detail);
    }

    private async Task SaveAsync()
    {
        Steps.Add("save");
        bool isAsync = _random.Next(2) == 0;
        await WithRemedyAsync(async () => _ = isAsync ? await _db.SaveChangesAsync() : _db.SaveChanges());
        _pending.Clear();
        _maySaveBeRefused = false;
    }

    private async Task WithRemedyAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (InvalidOperationException refusal) when (refusal.Message.Contains("has saved nothing"))
        {
            Steps.Add(Refused);
            bool isOfUndoneSave = refusal.Message.Contains("a change that is not stored");
            Assert.True(isOfUndoneSave ? _mayHaveUndoneSaves : _maySaveBeRefused, refusal.Message);

            // After Remove or Keep, the outbox trusts the program, which must not abandon work silently any more.
            _takesEventsBack = true;
            if (!await TakeBackAsync() || isOfUndoneSave)
            {
                Steps.Add("keep");
                _outbox.Keep();
                _all.ForEach(work => work.IsKept = true);
            }

            // An interceptor can add a further event, for which the undone save is a new question.
            await (_mayHaveUndoneSaves && Steps.Count < MostSteps ? WithRemedyAsync(call) : call());
        }
    }

    private async Task FailAsync()
    {
        Work? sale = _pending.Find(work => work.Entity is ShopDb.Product);
        string cause = Pick(["validation", "timeout", "cancellation", sale is null ? "timeout" : "conflict"]);
        Steps.Add($"fail by {cause}");
        _raised.RefusesNextSave = cause == "validation";
        _hooks.Before = sql => _ = cause == "timeout" && !sql.StartsWith("SELECT", StringComparison.Ordinal)
            ? throw new TimeoutException()
            : "";
        if (cause == "conflict")
        {
            int id = ((ShopDb.Product)sale!.Entity).Id;
            await RunUnseenAsync($"""UPDATE "Products" SET "Version" = "Version" + 1 WHERE "Id" = {id}""");
        }

        Exception? error = await Record.ExceptionAsync(
            () => WithRemedyAsync(() => _db.SaveChangesAsync(new(cause == "cancellation"))));
        _hooks.Before = _ => { };
        Assert.True(
            error?.GetBaseException() is DbUpdateException or TimeoutException or OperationCanceledException,
            $"{error}");
        _maySaveBeRefused = true;
        await (cause == "conflict" ? ResolveConflictAsync(sale!) : ReactAsync());
    }

    private async Task ResolveConflictAsync(Work sale)
    {
        string reaction = Pick(["sell again with a new event", "sell again", "give the sale up"]);
        Steps.Add($"reload, and {reaction}");
        await _db.Entry(sale.Entity).ReloadAsync();
        await (reaction == "give the sale up"
            ? GiveUpAsync(sale)
            : ApplyAsync(sale, withEvent: reaction != "sell again", detail: $"#{Steps.Count}"));
    }

    private async Task ReactAsync()
    {
        string reaction = Pick(["go on", "repeat the work", "clear and repeat the work", "give all up"]);
        Steps.Add(reaction);
        if (reaction == "clear and repeat the work" && !_hasLateEvent)
        {
            _db.ChangeTracker.Clear();
            _maySaveBeRefused = false;
            _pending.RemoveAll(work => work.Entity is ShopDb.Product);

            // An item hands out its domain event once, so the repetition must raise it again.
            _pending.ForEach(work => Raise(work, "before the save", item => item.EventsBeforeSave));
        }

        foreach (Work work in reaction == "go on" ? [] : _pending.ToList())
        {
            await (reaction == "give all up" ? GiveUpAsync(work, overwrites: _random.Next(2) == 0) : ApplyAsync(work));
        }

        // Like each retry, a repetition ends with its save, which can fail again.
        if (reaction.EndsWith("repeat the work", StringComparison.Ordinal))
        {
            await (_pending.Count > 0 && _random.Next(3) == 0 ? FailAsync() : SaveAsync());
        }
    }

    private Task GiveUpAsync(Work work, bool overwrites = false)
    {
        if (overwrites && work.Entity is ShopDb.Product product)
        {
            Steps.Add($"overwrite {work.Name}");
            product.Buyer = null;
        }
        else
        {
            Steps.Add($"detach {work.Name}");
            _db.Entry(work.Entity).State = EntityState.Detached;
        }

        _pending.Remove(work);
        _maySaveBeRefused = true;
        return TakeBackIfHabitAsync();
    }

    private Task TakeBackIfHabitAsync() => _takesEventsBack ? TakeBackAsync() : Task.CompletedTask;

    /// <summary>Removes each event whose work is neither pending nor in the database.</summary>
    /// <returns>True if there was such an event.</returns>
    private async Task<bool> TakeBackAsync()
    {
        List<string> stored = await StoredWorkAsync();
        Guid[] ids =
        [
            .. _supersededIds,
            .. from work in _all.Except(_pending)
               where !stored.Contains(work.Name)
               select work.EventId ?? _raised.Ids.GetValueOrDefault(work.Name),
        ];
        return Array.FindAll(ids, _outbox.Remove) is not [];
    }

    private async Task<List<string>> StoredWorkAsync()
    {
        int first = LastId - _names;
        return
        [
            .. await _db.Items.Where(item => item.Id > first).Select(item => item.Name).ToListAsync(),
            .. await _db.Products.Where(product => product.Id > first).Select(it => it.Buyer!).ToListAsync(),
        ];
    }

    private void Clear()
    {
        Steps.Add("clear");
        _db.ChangeTracker.Clear();
        _pending.Clear();
        _maySaveBeRefused = false;
        _mayHaveUndoneSaves = false;
    }

    private async Task AddLateEventAsync()
    {
        string name = NewName();
        Steps.Add($"add {name}, and its event after the save");
        Work work = new(name, _db.Add(new ShopDb.Item(name) { Id = LastId }).Entity, "by hand");
        await SaveAsync();
        _all.Add(work);
        await AddEventAsync(work);
        _hasLateEvent = true;
    }

    private async Task BeginAsync()
    {
        Steps.Add("begin");
        (_transaction, _hasSavepoint) = (await _db.Database.BeginTransactionAsync(), false);
    }

    private async Task SavepointAsync()
    {
        if (_hasSavepoint && _random.Next(3) > 0)
        {
            Steps.Add("roll back to the savepoint");
            await _transaction!.RollbackToSavepointAsync("s");
            await GiveUpUndoneAsync();
            return;
        }

        Steps.Add("savepoint");
        await WithRemedyAsync(() => _transaction!.CreateSavepointAsync("s"));
        _hasSavepoint = true;
    }

    private async Task EndAsync(string how)
    {
        Steps.Add(how);
        await using (IDbContextTransaction transaction = _transaction!)
        {
            await (how switch
            {
                "commit" => CommitAsync(transaction),
                "roll back" => transaction.RollbackAsync(),
                _ => Task.CompletedTask,
            });
        }

        _transaction = null;
        _hasLateEvent = false;
        await (how == "commit" ? Task.CompletedTask : GiveUpUndoneAsync());
    }

    private async Task CommitAsync(IDbContextTransaction transaction)
    {
        try
        {
            await WithRemedyAsync(() => transaction.CommitAsync());
        }
        catch (InvalidOperationException refusal) when (refusal.Message.Contains("refuses the commit"))
        {
            Steps.Add(Refused);
            Assert.True(_maySaveBeRefused || _hasLateEvent || _pending is not [], refusal.Message);
            await SaveAsync();
            await transaction.CommitAsync();
        }
    }

    // A rollback can have removed the rows of the products, so their changes could not be saved.
    private async Task GiveUpUndoneAsync()
    {
        _maySaveBeRefused = true;
        _mayHaveUndoneSaves = true;
        _pending.RemoveAll(work => work.Entity is ShopDb.Product);
        foreach (Work sale in _all.Where(work => work.Entity is ShopDb.Product))
        {
            _db.Entry(sale.Entity).State = EntityState.Detached;
        }

        await TakeBackIfHabitAsync();
    }

    private sealed class Work(string name, object entity, string style)
    {
        public string Name => name;

        public object Entity => entity;

        public string Style => style;

        public Guid? EventId { get; set; }

        public bool IsKept { get; set; }
    }
}
