using System.Data.Common;
using KRaftSharp.Client.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>Does random things with one context, as applications do. Each piece of work inserts an item or sells a
/// product under a new name, and has one event with that name.</summary>
/// <remarks>Half of the programs take back the event of each piece of work that they give up. The others give up only
/// work whose save has failed, and leave its events to the outbox. None clears the tracker between the save of an item
/// and that of its event, because that drops the event.</remarks>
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
    private bool _hasLateEvent;
    private int _names;

    public List<string> Steps { get; } = [];

    private int LastId => (seed % 1_000_000 * 100) + _names;

    /// <summary>Ends early if the outbox refuses a call. Returns false then.</summary>
    public async Task<bool> RunAsync()
    {
        try
        {
            for (int steps = _random.Next(4, 16); steps > 0; steps--)
            {
                await StepAsync();
            }

            await (_transaction is not null && _random.Next(2) == 0 ? Task.CompletedTask : SaveAsync());
            await (_transaction is null ? Task.CompletedTask : EndAsync("commit"));
            return true;
        }
        catch (InvalidOperationException refusal) when (refusal.Message.Contains(" event"))
        {
            Steps.Add($"refused: {refusal.Message}");
            return false;
        }
    }

    private Task StepAsync() => (_random.Next(16), _transaction) switch
    {
        ( < 4, _) => Run(AddItem),
        (4, _) => SellAsync(),
        (5 or 6, _) => SaveAsync(),
        (7 or 8, _) when _pending.Count > 0 => FailAsync(),
        (9, _) when !_hasLateEvent => Run(Clear),
        (10, _) when _pending.FindAll(work => _takesEventsBack || work.HasFailed) is [_, ..] some =>
            Run(() => GiveUp(Pick(some))),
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

    private T Pick<T>(List<T> choices) => choices[_random.Next(choices.Count)];

    private string NewName() => $"{seed}-{++_names}";

    private void AddItem()
    {
        ShopDb.Item item = new(NewName()) { Id = LastId };
        Work work = new(item.Name, item, Pick(["by hand", "event first", "before the save", "after the save"]));
        (work.Style == "before the save" ? item.EventsBeforeSave : null)?.Enqueue(item.Name);
        (work.Style == "after the save" ? item.EventsAfterSave : null)?.Enqueue(item.Name);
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
        // An event that is added again is a new one, for which no save has failed.
        work.HasFailed &= !withEvent || work.EventId is null;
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

        void AddEventIf(string style) =>
            work.EventId = withEvent && work.Style == style ? _outbox.Add(work.Name, work.Name + detail) : work.EventId;
    }

    private async Task SaveAsync()
    {
        Steps.Add("save");
        _ = _random.Next(2) == 0 ? await _db.SaveChangesAsync() : _db.SaveChanges();
        _pending.Clear();
        _hasLateEvent = false;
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
        if (error is null or InvalidOperationException { InnerException: null })
        {
            throw error ?? new NotSupportedException("the save has not failed");
        }

        _pending.ForEach(work => work.HasFailed = true);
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
            Apply(sale, withEvent: reaction != "sell again", detail: $"#{Steps.Count}");
        }
    }

    private async Task ReactAsync()
    {
        string reaction = Pick(["go on", "repeat the work", "clear and repeat the work", "give all up"]);
        Steps.Add(reaction);
        if (reaction == "clear and repeat the work" && !_hasLateEvent)
        {
            _db.ChangeTracker.Clear();
            _pending.RemoveAll(work => work.Entity is ShopDb.Product);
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
        _db.Add(new ShopDb.Item(name) { Id = LastId });
        await SaveAsync();
        _outbox.Add(name, name);
        _hasLateEvent = true;
    }

    private async Task BeginAsync()
    {
        Steps.Add("begin");
        (_transaction, _hasSavepoint) = (await _db.Database.BeginTransactionAsync(), false);
    }

    private async Task SavepointAsync()
    {
        bool rollsBack = _hasSavepoint && _random.Next(3) > 0;
        Steps.Add(rollsBack ? "roll back to the savepoint" : "savepoint");
        await (rollsBack ? _transaction!.RollbackToSavepointAsync("s") : _transaction!.CreateSavepointAsync("s"));
        _hasSavepoint = true;
        GiveUpSales(rollsBack);
    }

    private async Task EndAsync(string how)
    {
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
        GiveUpSales(how != "commit");
    }

    // A rollback can have removed the products.
    private void GiveUpSales(bool isRolledBack)
    {
        List<Work> sales = _pending.FindAll(work => isRolledBack && work.Entity is ShopDb.Product);
        if (_takesEventsBack)
        {
            sales.ForEach(GiveUp);
        }
        else if (sales.Count > 0)
        {
            Clear();
        }
    }

    private sealed record Work(string Name, object Entity, string Style)
    {
        public Guid? EventId { get; set; }

        public bool HasFailed { get; set; }
    }
}
