using System.Transactions;
using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows the application's transactions and retries in one context. It reports their rollbacks to the
/// context's events, and refuses a commit that would leave an event behind.</summary>
/// <remarks>EF Core reports neither that a transaction was disposed, nor that an execution strategy retries. So each
/// step of the outbox begins with <see cref="Current"/>, which notices both.</remarks>
internal sealed class ContextTransactions(DbContext db, TrackedEvents events, bool hasHooks)
{
    private static readonly Rollback SaveUndoneBySavepoint =
        new("a rollback to a savepoint has undone its save, but not the work before that savepoint");

    private static readonly Rollback SaveUndoneByStrategy = new(
        "a rollback has undone its save and the changes that were saved with it. The retry of the execution strategy "
        + "does not add it again, because it was added before the strategy. It is best to add it inside the strategy");

    // An inner scope can interrupt an outer one, so several can be open.
    private readonly List<AppTransaction> _open = [];
    private readonly List<AppTransaction> _withUndoneSaves = [];
    private StrategyAttempt _latestRetry;
    private Guid? _idOfSave;

    public UndoneSaves Undone { get; } = new(db);

    /// <summary>Returns the transaction in which the context works now, or null.</summary>
    public AppTransaction? Current()
    {
        object? identity = SqlTable.TransactionOf(db);
        return identity is Guid id && id == _idOfSave ? null : Enter(identity, isForeign: !hasHooks);
    }

    /// <summary>Notes the transaction that EF Core has begun for a single save. It is not the application's.</summary>
    public void OnBegunBySave(Guid id) => _idOfSave = id;

    public void OnBegun(Guid id, bool isForeign) => Enter(id, isForeign);

    public void OnEnded(Guid id, TransactionStatus status) => Find(id)?.End(status);

    /// <summary>Notes a write without a save, such as that of <c>ExecuteUpdate</c>.</summary>
    public void OnStatement() => OnWritten(Current(), staysTracked: false);

    /// <param name="transaction">Null for a write that is already committed.</param>
    public void OnWritten(AppTransaction? transaction, bool staysTracked)
    {
        if (transaction is null)
        {
            Undone.OnCommittedWrite();
        }
        else
        {
            transaction.OnWritten(staysTracked);
        }
    }

    public void OnSavepoint(AppTransaction transaction) =>
        transaction.OnSavepoint(events.Tick(), LeftBehindBy(transaction));

    // EF Core does not name the savepoint. Whichever it is, the rollback covers all that came after the latest one.
    public void OnRolledBackToSavepoint(AppTransaction transaction)
    {
        Rollback rollback = new("the transaction was rolled back to a savepoint", transaction.Attempt)
        {
            Since = transaction.LatestSavepointAt ?? transaction.BeganAt,
            HasUntrackedWrites = transaction.HasUntrackedWritesAfterSavepoint,
        };
        events.OnRollback(rollback, events.All);
        Undone.OnRolledBack(transaction, rollback.Since);
        events.Restore(transaction.UnsavedAtSavepoint, SaveUndoneBySavepoint);
    }

    /// <summary>Makes sure that a scope cannot commit without a check of the events.</summary>
    public void Guard(AppTransaction? transaction)
    {
        if (transaction is { Guard: null, OpenScope: { } scope })
        {
            transaction.Guard = new(() => FindRefusalOfCommit(transaction));
            transaction.Guard.EnlistIn(scope);
        }
    }

    /// <summary>Returns the reason to refuse a commit, or null.</summary>
    public InvalidOperationException? FindRefusalOfCommit(AppTransaction transaction)
    {
        if (events.All is [])
        {
            return null;
        }

        events.DetectChanges();
        return RefusalOf(transaction);
    }

    /// <summary>Leaves all transactions at the end of the context. Each open scope remembers its verdict.</summary>
    public void End()
    {
        LeaveAllBut(identity: null);
        foreach (AppTransaction scope in _open)
        {
            InvalidOperationException? refusal = RefusalOf(scope);
            scope.Guard?.FindRefusal = () => refusal;
        }

        _open.Clear();
        Undone.Clear();
        _withUndoneSaves.Clear();
        _latestRetry = default;
    }

    private InvalidOperationException? RefusalOf(AppTransaction transaction) =>
        LeftBehindBy(transaction) is [var first, ..] ? Refusals.OfCommit(db, first) : null;

    /// <summary>Returns the unsaved events that may describe the writes of a transaction.</summary>
    /// <remarks>Beside unsaved changes, two kinds of events belong to those changes and may wait with them. An event
    /// from before the transaction may be that of an order for which the transaction only draws a number. And a
    /// transaction without writes may be that of a handler which has abandoned its work.</remarks>
    private List<UnsavedEvent> LeftBehindBy(AppTransaction transaction) =>
        events.Pending() is var pending && pending is not [] && events.HasChanges
            ? pending.FindAll(one => transaction.HasWritten && one.Transaction == transaction)
            : pending;

    private AppTransaction? Find(object identity)
    {
        foreach (AppTransaction transaction in _open)
        {
            if (transaction.Is(identity))
            {
                return transaction;
            }
        }

        return null;
    }

    private AppTransaction? Enter(object? identity, bool isForeign)
    {
        LeaveAllBut(identity);
        NoticeRetry();
        if (identity is null)
        {
            return null;
        }

        AppTransaction? transaction = Find(identity);
        if (transaction is null)
        {
            transaction = new(identity) { IsForeign = isForeign, BeganAt = events.Tick() };
            _open.Add(transaction);
        }

        Guard(events.All is [] ? null : transaction);
        return transaction;
    }

    private void LeaveAllBut(object? identity)
    {
        for (int at = _open.Count - 1; at >= 0; at--)
        {
            if (_open[at] is { OpenScope: null } left && !left.Is(identity))
            {
                _open.RemoveAt(at);
                left.Leave();
                ReportEnd(left);
            }
        }
    }

    private void ReportEnd(AppTransaction ended)
    {
        if (ended.IsRolledBack)
        {
            events.OnRollback(ended.AsRollback("a transaction was rolled back"), events.All);
            _withUndoneSaves.AddRange(ended.SavedFromBeforeStrategy is [] ? [] : [ended]);
            Undone.OnRolledBack(ended, ended.BeganAt);
            return;
        }

        Undone.OnEnded(ended);
        if (ended.HasWritten)
        {
            Undone.OnCommittedWrite();
        }

        if (!ended.IsCommitted)
        {
            // Its owner has either rolled it back, or has committed it without these events.
            events.OnRollback(
                ended.AsRollback("its transaction has ended, and EF Core has reported no commit"),
                events.All.FindAll(one => one.Transaction == ended && !one.IsInDatabase));
        }
    }

    private void NoticeRetry()
    {
        StrategyAttempt attempt = StrategyAttempt.Current;
        if (attempt.Cause is null || attempt == _latestRetry)
        {
            return;
        }

        _latestRetry = attempt;
        List<UnsavedEvent> undone =
        [
            .. _withUndoneSaves.Where(ended => attempt.Repeats(ended.Attempt))
                .SelectMany(ended => ended.SavedFromBeforeStrategy),
        ];
        _withUndoneSaves.Clear();
        events.Restore(undone, SaveUndoneByStrategy);
        events.OnRetry(attempt);
    }
}
