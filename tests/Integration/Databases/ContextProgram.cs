using System.Data.Common;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Does random things with one context, as applications do. Each piece of work inserts an item or sells a
/// product under a new name, and has one event with that name.</summary>
/// <remarks>Half of the programs take back the event of each piece of work that they give up. The others tie each event
/// to its entity. None clears the tracker between the save of an item and that of its event, because that drops the
/// event. Each saves before a commit that would leave an event behind.</remarks>
internal sealed class ContextProgram(int seed, IServiceProvider scope)
{
    private readonly Random _random = new(seed);
    private readonly ShopDb _db = scope.GetRequiredService<ShopDb>();
    private readonly IOutbox<string, string> _outbox = scope.GetRequiredService<IOutbox<string, string>>();
    private readonly StatementHooks _hooks = scope.GetRequiredService<StatementHooks>();
    private readonly List<Work> _pending = [];
    private readonly DomainEvents _raised = scope.GetRequiredService<DomainEvents>();
    private readonly bool _takesEventsBack = seed % 2 == 0;
    private IDbContextTransaction? _transaction;
    private bool _hasSavepoint;
    private Work? _late;
    private bool _hasLateFailed;
    private int _names;

    public List<string> Steps { get; } = [];

    private int LastId => (seed % 1_000_000 * 100) + _names;

    public async Task RunAsync()
    {
        _raised.Ties = !_takesEventsBack;
        for (int steps = _random.Next(4, 16); steps > 0; steps--)
        {
            await StepAsync();
        }

        await (_transaction is not null && _random.Next(2) == 0 ? Task.CompletedTask : SaveAsync());
        await (_transaction is null ? Task.CompletedTask : EndAsync("commit"));
    }

    private Task StepAsync() => (_random.Next(16), _transaction) switch
    {
        ( < 4, _) => Run(AddItem),
        (4, _) => SellAsync(),
        (5 or 6, _) => SaveAsync(),
        (7 or 8, _) when _pending.Count > 0 => FailAsync(),
        (9, _) when _late is null => Run(Clear),
        (10, _) when _pending.Count > 0 => Run(() => GiveUp(Pick(_pending))),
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

    private void AddItem()
    {
        ShopDb.Item item = new(NewName()) { Id = LastId };
        Work work = new(item.Name, item, Pick(["by hand", "event first", "before the save", "after the save"]));
        Raise(work, "before the save", it => it.EventsBeforeSave);
        Raise(work, "after the save", it => it.EventsAfterSave);
        Steps.Add($"add {work.Name}, {work.Style}");
        _pending.Add(work);
        Apply(work);
    }

    private async Task SellAsync()
    {
        string name = NewName();
        int id = LastId;
        await RunUnseenAsync($"""INSERT INTO "Products" ("Id", "Version") VALUES ({id}, 0)""");
        Work work = new(name, await _db.Products.SingleAsync(product => product.Id == id), "by hand");
        Steps.Add($"sell {name}");
        _pending.Add(work);
        Apply(work);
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

    private void Apply(Work work, bool withEvent = true, string detail = "")
    {
        AddEventIf("event first");
        if (work.Entity is ShopDb.Product product)
        {
            product.Buyer = work.Name;
        }
        else
        {
            _db.Add(work.Entity);
        }

        AddEventIf("by hand");

        void AddEventIf(string style)
        {
            if (withEvent && work.Style == style)
            {
                work.EventId = AddEvent(work, detail);
            }
        }
    }

    private Guid AddEvent(Work work, string detail = "")
    {
        // Rule 3 replaces a changed event only if all changes of the failed save are undone.
        _ = detail != "" && _takesEventsBack && _outbox.Remove(work.EventId!.Value);
        return _takesEventsBack
            ? _outbox.Add(work.Name, work.Name + detail)
            : _outbox.Add(work.Name, work.Name + detail, tiedTo: _db.Entry(work.Entity));
    }

    private async Task SaveAsync()
    {
        Steps.Add("save");
        _ = _random.Next(2) == 0 ? await _db.SaveChangesAsync() : _db.SaveChanges();
        _pending.Clear();
        _late = null;
    }

    private async Task FailAsync()
    {
        Work? sale = _pending.Find(work => work.Entity is ShopDb.Product);
        string cause = Pick(["validation", "timeout", "cancellation", sale is null ? "timeout" : "conflict"]);
        Steps.Add($"fail by {cause}");
        _raised.RefusesNextSave = cause == "validation";
        _hooks.Before = _ => _ = cause == "timeout" ? throw new TimeoutException() : "";
        if (cause == "conflict")
        {
            int id = ((ShopDb.Product)sale!.Entity).Id;
            await RunUnseenAsync($"""UPDATE "Products" SET "Version" = "Version" + 1 WHERE "Id" = {id}""");
        }

        Exception? error = await Record.ExceptionAsync(() => _db.SaveChangesAsync(new(cause == "cancellation")));
        _hooks.Before = _ => { };
        Assert.True(
            error?.GetBaseException() is DbUpdateException or TimeoutException or OperationCanceledException,
            $"{error}");
        _hasLateFailed = _late is not null;
        await (cause == "conflict" ? ResolveConflictAsync(sale!) : ReactAsync());
    }

    private async Task ResolveConflictAsync(Work sale)
    {
        string reaction = Pick(["sell again with a new event", "sell again", "give the sale up"]);
        Steps.Add($"reload, and {reaction}");
        await _db.Entry(sale.Entity).ReloadAsync();
        if (reaction == "give the sale up")
        {
            GiveUp(sale);
        }
        else
        {
            // The reload has dropped a tied event.
            Apply(sale, withEvent: reaction != "sell again" || !_takesEventsBack, detail: $"#{Steps.Count}");
        }
    }

    private async Task ReactAsync()
    {
        string reaction = Pick(["go on", "repeat the work", "clear and repeat the work", "give all up"]);
        Steps.Add(reaction);
        if (reaction == "clear and repeat the work" && _late is null)
        {
            _db.ChangeTracker.Clear();
            _pending.RemoveAll(work => work.Entity is ShopDb.Product);

            // An item hands out its domain event once, so the repetition must raise it again.
            _pending.ForEach(work => Raise(work, "before the save", item => item.EventsBeforeSave));
        }

        foreach (Work work in reaction == "go on" ? [] : _pending.ToList())
        {
            (reaction == "give all up" ? GiveUp : (Action<Work>)(one => Apply(one)))(work);
        }

        // Like each retry, a repetition ends with its save, which can fail again.
        if (reaction.EndsWith("repeat the work", StringComparison.Ordinal))
        {
            await (_pending.Count > 0 && _random.Next(3) == 0 ? FailAsync() : SaveAsync());
        }
    }

    private void GiveUp(Work work)
    {
        Steps.Add($"detach {work.Name}");
        _db.Entry(work.Entity).State = EntityState.Detached;
        _pending.Remove(work);
        if (_takesEventsBack)
        {
            TakeBack(work.EventId ?? _raised.Ids.GetValueOrDefault(work.Name));
        }
    }

    private void TakeBack(Guid id) => _outbox.Remove(id);

    private void Clear()
    {
        Steps.Add("clear");
        _db.ChangeTracker.Clear();
        _pending.Clear();
    }

    private async Task AddLateEventAsync()
    {
        string name = NewName();
        Steps.Add($"add {name}, and its event after the save");
        Work work = new(name, _db.Add(new ShopDb.Item(name) { Id = LastId }).Entity, "by hand");
        await SaveAsync();
        work.EventId = AddEvent(work);
        (_late, _hasLateFailed) = (work, false);
    }

    // A commit or a savepoint saves the event of a saved item only if nothing else is unsaved or has failed.
    private Task SaveLateEventAsync() =>
        _late is not null && (_pending.Count > 0 || _hasLateFailed) ? SaveAsync() : Task.CompletedTask;

    private async Task BeginAsync()
    {
        Steps.Add("begin");
        (_transaction, _hasSavepoint) = (await _db.Database.BeginTransactionAsync(), false);
    }

    private async Task SavepointAsync()
    {
        bool rollsBack = _hasSavepoint && _random.Next(3) > 0;
        await (rollsBack ? Task.CompletedTask : SaveLateEventAsync());
        Steps.Add(rollsBack ? "roll back to the savepoint" : "savepoint");
        await (rollsBack ? _transaction!.RollbackToSavepointAsync("s") : _transaction!.CreateSavepointAsync("s"));
        _hasSavepoint = true;
        GiveUpUndone(rollsBack);
    }

    private async Task EndAsync(string how)
    {
        await (how == "commit" ? SaveLateEventAsync() : Task.CompletedTask);
        Steps.Add(how);
        await using (IDbContextTransaction transaction = _transaction!)
        {
            await (how switch
            {
                "commit" => transaction.CommitAsync(),
                "roll back" => transaction.RollbackAsync(),
                _ => Task.CompletedTask,
            });
        }

        _transaction = null;
        GiveUpUndone(how != "commit");
    }

    // A rollback can have removed the products, and has removed the item of a late event.
    private void GiveUpUndone(bool isRolledBack)
    {
        if (isRolledBack)
        {
            _pending.Where(work => work.Entity is ShopDb.Product).Append(_late).OfType<Work>().ToList().ForEach(GiveUp);
        }

        _late = null;
    }

    private sealed record Work(string Name, object Entity, string Style)
    {
        public Guid? EventId { get; set; }
    }
}
