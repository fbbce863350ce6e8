using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows the events of one context through its saves and transactions, so that exactly those of committed
/// work are stored.</summary>
/// <remarks>This list decides which events a save writes. Their rows are also tracked, so that EF Core writes them in
/// the save's transaction, and so that <c>ChangeTracker.Clear</c> drops them with their changes.</remarks>
/// <param name="hasHooks">False for a context that did not get <see cref="ContextHooks"/>. It reports its saves through
/// its .NET events, and does not report its transactions.</param>
internal sealed class ContextEvents(DbContext db, bool hasHooks) : IResettableService, IDisposable
{
    private const string Remedy = "Begin each attempt with ChangeTracker.Clear(), and create the entities and their "
        + "events inside it. Or take back the events that no longer hold, with IOutbox.Remove";

    private static readonly ConditionalWeakTable<DbContext, ContextEvents> WithoutHooks = [];

    // The events for which no save has failed, and those that SaveChanges(false) has written in the open transaction.
    private readonly List<UnsavedEvent> _unsaved = [];
    private readonly List<UnsavedEvent> _unaccepted = [];
    private readonly List<UndoneSave> _undone = [];
    private FailedAttempt? _failed;
    private object[] _insertsAtFirstEvent = [];
    private OpenTransaction? _transaction;
    private ContextOutbox? _outbox;
    private IUpdateAdapter? _tracker;
    private bool _isSavingOnlyEvents;

    /// <summary>True while EF Core runs the statements of a save, with a transaction or a savepoint of its own.
    /// </summary>
    public bool IsWriting { get; private set; }

    /// <summary>True if the next save would store an event for which none was tried.</summary>
    public bool HasUnsaved
    {
        get
        {
            Observe();
            return _unsaved.Count > 0;
        }
    }

    private static InvalidOperationException UnsavedAtCommit => new("The transaction would commit without an event "
        + "that was added to the outbox and never saved. Call SaveChanges before the commit");

    private static InvalidOperationException LostByRetry => new("An earlier attempt has saved an event together with "
        + $"these changes, and has failed. This attempt would commit without it. {Remedy}");

    public static ContextEvents Of(DbContext db) => db.GetInfrastructure().GetService<ContextEvents>()
        ?? WithoutHooks.GetValue(db, static context => new(context, hasHooks: false));

    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added, ContextOutbox outbox)
    {
        // Only hooks can make a save wait for a serializer. An event is compared with leftovers by its bytes.
        Observe(isQuick: true);
        if (added.Serializing.IsCompleted || !hasHooks || _failed is not null)
        {
            added.Serializing.GetAwaiter().GetResult();
        }

        OpenTransaction? transaction = JoinTransaction();
        if (_unsaved is [])
        {
            Subscribe(outbox);
            _insertsAtFirstEvent = PendingChange.InsertsOf(db);
            added.FollowsSave = transaction is { HasSaves: true } && !PendingChange.ExistsIn(db);
        }

        if (_failed is not null)
        {
            SerializeAsync(_failed.Leftovers, CancellationToken.None).GetAwaiter().GetResult();
            _failed.Replace(added.Row);
        }

        added.IsInTransaction = transaction is not null;
        db.Add(added.Row);
        _unsaved.Add(added);
        return added.Row.EventId;
    }

    public bool Remove(Guid id)
    {
        Observe(isQuick: true);
        _undone.RemoveAll(save => save.Events.RemoveAll(one => one.Row.EventId == id) > 0 && save.Events is []);
        _insertsAtFirstEvent = [];
        if (_failed is not null && Drop(_failed.Leftovers, one => one.Row.EventId == id))
        {
            return _failed.IsSortedOut = true;
        }

        return Drop(_unsaved, one => one.Row.EventId == id);
    }

    /// <summary>Chooses the events of a save. It runs after the application's interceptors, which can add some.
    /// </summary>
    public async Task OnSavingAsync(CancellationToken cancellation)
    {
        Observe();
        OpenTransaction? transaction = JoinTransaction();
        RequireClearEvents();
        await SerializeAsync(_unsaved, cancellation).NoContext();
        if (_undone.Exists(IsLostByNextSave))
        {
            throw LostByRetry;
        }

        if (_unsaved.Count > 0 && transaction is { FirstSaveSinceSavepoint: null })
        {
            transaction.NextSave =
                new(PendingChange.AllOf(db), [.. _unsaved], _unsaved.Exists(one => !one.IsInTransaction));
        }
    }

    public void OnWriting()
    {
        // A handler of the change tracker's events can have added an event since OnSavingAsync.
        SerializeAsync(_unsaved, CancellationToken.None).GetAwaiter().GetResult();
        _unsaved.ForEach(one => one.IsBeingWritten = true);
        ListenForFailures();
        IsWriting = true;
    }

    public void OnSaved()
    {
        IsWriting = false;
        OpenTransaction? transaction = JoinTransaction();
        transaction?.OnSaved();
        List<UnsavedEvent> written = _unsaved.FindAll(one => one.IsBeingWritten);
        _unsaved.RemoveAll(one => one.IsBeingWritten);
        _insertsAtFirstEvent = [];

        // After a rollback, SQLite gives a saved row's number to the next event, which EF Core would refuse to track.
        bool areAccepted = written is [var first, ..] && !IsTracked(first);
        (areAccepted ? written : []).ForEach(one => db.Entry(one.Row).State = EntityState.Detached);
        Action? announce = written is [] ? null : _outbox!.AnnouncementOf(db);
        if (transaction is null)
        {
            _undone.Clear();
            announce?.Invoke();
        }
        else if (announce is not null)
        {
            transaction.Announce = announce;
            _unaccepted.AddRange(areAccepted ? [] : written);
        }
    }

    /// <summary>Saves the events that an interceptor has added after a save. They announce changes that are saved
    /// already, so no later failure or <c>Clear</c> may drop them.</summary>
    public async Task AfterSaveAsync(bool isAsync, CancellationToken cancellation)
    {
        if (_unsaved.Count > 0 && !_isSavingOnlyEvents
            && !await TrySaveOnlyEventsAsync(isAsync, cancellation).NoContext())
        {
            _unsaved.ForEach(one => one.FollowsSave = true);
        }
    }

    /// <summary>Ends an attempt.</summary>
    public void OnFailed(Exception? error)
    {
        IsWriting = false;
        _transaction?.NextSave = null;
        _unsaved.ForEach(one => one.IsBeingWritten = false);
        if (_unsaved.Count > 0 && TryEndFailedAttempt())
        {
            _failed = new(db, [.. _unsaved], error is DbUpdateConcurrencyException);
            _undone.RemoveAll(save => !save.HasEarlyEvents && !IsLostByNextSave(save));
            _undone.Add(new(_failed.Changes, [.. _unsaved], HasEarlyEvents: false));
            _unsaved.Clear();
        }
    }

    public void OnBegun(Guid transactionId)
    {
        Observe();
        _transaction = new() { Id = transactionId };
    }

    /// <summary>Saves the events that are unsaved at a commit, or fails.</summary>
    public async Task OnCommittingAsync(bool isAsync, CancellationToken cancellation)
    {
        Observe();
        if (_unsaved.Count > 0 || _failed is { WaitsWithItsChanges: false })
        {
            RequireClearEvents();
        }

        if (_unsaved.Count > 0 && (!await TrySaveOnlyEventsAsync(isAsync, cancellation).NoContext() || HasUnsaved))
        {
            throw UnsavedAtCommit;
        }

        if (_transaction is { MayHaveLostEvents: true })
        {
            throw new InvalidOperationException("An event was added before a savepoint, and the rollback to that "
                + "savepoint may have undone it. Call SaveChanges before you create a savepoint");
        }

        if (_transaction is { HasSaves: false } && _undone.Exists(save => save.HasEarlyEvents))
        {
            throw LostByRetry;
        }
    }

    public void OnCommitted()
    {
        OpenTransaction? ended = _transaction;
        EndTransaction();
        _undone.Clear();
        ended?.OnCommitted();
    }

    /// <summary>Saves the events that were added before a savepoint, so that a rollback to it keeps them.</summary>
    public async Task OnCreatingSavepointAsync(bool isAsync, CancellationToken cancellation)
    {
        bool areSaved = !HasUnsaved || await TrySaveOnlyEventsAsync(isAsync, cancellation).NoContext();
        _transaction?.OnSavepoint(hasUnsavedEvents: !areSaved && _unsaved.Exists(one => one.FollowsSave));
    }

    /// <summary>Ends an attempt, like a failed save.</summary>
    public void OnRolledBack(bool isToSavepoint)
    {
        _undone.AddRange(_transaction?.UndoSaves(isToSavepoint) ?? []);
        _unsaved.InsertRange(0, _unaccepted);
        _unaccepted.Clear();
        ForgetCleared();
        if (_failed is { Changes: [] })
        {
            Drop(_failed.Leftovers, one => one.IsInTransaction);
        }

        // Without pending changes, an event can only announce work that the rollback has undone.
        if (_unsaved.Count > 0 && !PendingChange.ExistsIn(db))
        {
            Drop(_unsaved, one => one.IsInTransaction);
        }
        else
        {
            OnFailed(error: null);
        }

        _failed?.OnRolledBack();
        if (!isToSavepoint)
        {
            EndTransaction();
        }
    }

    /// <summary>Runs when the context is disposed, or returns to its pool.</summary>
    public void ResetState()
    {
        // The context can no longer be used, but its tracker still shows whether the application has cleared it.
        bool isLost = _unsaved.Count > 0 && _tracker!.Entries.Any(
            entry => entry.EntityState == EntityState.Added && entry.ToEntityEntry().Entity == _unsaved[^1].Row);
        if (isLost)
        {
            DatabaseLogMessages.NeverSaved(_outbox!.Contexts.Logger, db.GetType().Name, _unsaved[^1].Row.Topic);
        }

        bool isInTransaction = isLost && _unsaved[^1].IsInTransaction;
        _transaction?.Ambient?.Objection = () => isInTransaction ? UnsavedAtCommit : null;
        (_failed, _transaction, _insertsAtFirstEvent, IsWriting) = (null, null, [], false);
        _unsaved.Clear();
        _unaccepted.Clear();
        _undone.Clear();
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    public void Dispose() => ResetState();

    private static async Task SerializeAsync(List<UnsavedEvent> events, CancellationToken cancellation)
    {
        foreach (UnsavedEvent one in events)
        {
            await one.SerializeAsync().WaitAsync(cancellation).NoContext();
        }
    }

    // A pool removes the handlers of a context's events, so they are added again with each first event.
    private void Subscribe(ContextOutbox outbox)
    {
        (_outbox, _tracker) = (outbox, _tracker ?? db.GetService<IUpdateAdapterFactory>().Create());
        if (!hasHooks)
        {
            ListenForFailures();
            outbox.WarnOfMissingHooks();
            db.SavingChanges -= OnSavingChanges;
            db.SavingChanges += OnSavingChanges;
            db.SavedChanges -= OnSavedChanges;
            db.SavedChanges += OnSavedChanges;
        }
    }

    private void ListenForFailures()
    {
        db.SaveChangesFailed -= OnSaveChangesFailed;
        db.SaveChangesFailed += OnSaveChangesFailed;
    }

    private void OnSaveChangesFailed(object? sender, SaveChangesFailedEventArgs failed) => OnFailed(failed.Exception);

    private void OnSavingChanges(object? sender, SavingChangesEventArgs saving) =>
        OnSavingAsync(CancellationToken.None).GetAwaiter().GetResult();

    private void OnSavedChanges(object? sender, SavedChangesEventArgs saved)
    {
        _unsaved.ForEach(one => one.IsBeingWritten = !saved.AcceptAllChangesOnSuccess || !IsTracked(one));
        OnSaved();
    }

    /// <summary>Catches up with what EF Core does not report: a cleared tracker, a transaction that was disposed
    /// without a commit, and the end of a <c>TransactionScope</c>.</summary>
    /// <param name="isQuick">True to look only at the last event, so that adding many events stays linear.</param>
    private void Observe(bool isQuick = false)
    {
        switch (_transaction?.OutcomeIn(db))
        {
            case TransactionStatus.Aborted:
                OnRolledBack(isToSavepoint: false);
                break;
            case TransactionStatus.Committed or TransactionStatus.InDoubt:
                OnCommitted();
                break;
        }

        if (!isQuick || (_unsaved is [.., var last] ? !IsTracked(last) : _failed is not null))
        {
            ForgetCleared();
        }
    }

    private void ForgetCleared()
    {
        if (_unsaved.Find(one => one.FollowsSave && !IsTracked(one)) is { } cleared)
        {
            DatabaseLogMessages.Cleared(_outbox!.Contexts.Logger, db.GetType().Name, cleared.Row.Topic);
        }

        _unsaved.RemoveAll(one => !IsTracked(one));
        _failed?.Leftovers.RemoveAll(one => !IsTracked(one));
        if (_failed is { Leftovers: [] })
        {
            _failed.End();
            _failed = null;
        }
    }

    private bool IsLostByNextSave(UndoneSave save) =>
        save.IsLostBy(PendingChange.AllOf(db), _unsaved, _transaction is not null);

    private bool IsTracked(UnsavedEvent one) => db.Entry(one.Row).State == EntityState.Added;

    private bool Drop(List<UnsavedEvent> events, Predicate<UnsavedEvent> isVoid)
    {
        events.FindAll(isVoid).ForEach(one => db.Entry(one.Row).State = EntityState.Detached);
        return events.RemoveAll(isVoid) > 0;
    }

    /// <summary>Throws unless it is clear which events the next save must write.</summary>
    private void RequireClearEvents()
    {
        if (_unsaved.Count > 0 && _insertsAtFirstEvent.Length > 0
            && Array.TrueForAll(_insertsAtFirstEvent, entity => db.Entry(entity).State == EntityState.Detached))
        {
            throw new InvalidOperationException($"The {_insertsAtFirstEvent[0].GetType().Name} that was added before "
                + $"an event for '{_unsaved[0].Row.Topic}' is detached, but the event would be sent. {Remedy}");
        }

        if (!TryEndFailedAttempt())
        {
            throw new InvalidOperationException($"The context still has an event for '{_failed!.Leftovers[0].Row.Topic}"
                + $"' from a failed attempt, and it is not clear whether this save should send it. {Remedy}");
        }
    }

    private bool TryEndFailedAttempt()
    {
        switch (_failed?.Judge(_unsaved))
        {
            case null:
                return true;
            case FailedAttempt.Verdict.Unclear:
                return false;
            case FailedAttempt.Verdict.Drop:
                Drop(_failed.Leftovers, _ => true);
                break;
        }

        _unsaved.InsertRange(0, _failed.Leftovers);
        _failed.End();
        _failed = null;
        return true;
    }

    /// <returns>False if a save would also write changes that the application has not asked to save.</returns>
    private async Task<bool> TrySaveOnlyEventsAsync(bool isAsync, CancellationToken cancellation)
    {
        if (PendingChange.ExistsIn(db) || _unaccepted.Exists(IsTracked))
        {
            return false;
        }

        _isSavingOnlyEvents = true;
        try
        {
            _ = isAsync ? await db.SaveChangesAsync(cancellation).NoContext() : db.SaveChanges();
            return true;
        }
        finally
        {
            _isSavingOnlyEvents = false;
        }
    }

    /// <summary>Returns the transaction in which the context works now, if its end can be observed.</summary>
    private OpenTransaction? JoinTransaction()
    {
        Transaction? ambient = db.Database.CurrentTransaction is null
            ? db.Database.GetEnlistedTransaction() ?? Transaction.Current
            : null;
        if (ambient is not null && _transaction?.Ambient?.Is(ambient) != true)
        {
            _transaction = new() { Ambient = new(ambient) { Objection = ObjectToAmbientCommit } };
        }

        return _transaction is { Ambient: not null } && ambient is null ? null : _transaction;
    }

    private InvalidOperationException? ObjectToAmbientCommit() =>
        _unsaved.Exists(one => one.IsInTransaction && IsTracked(one))
        || _failed?.Leftovers.Exists(one => one.FollowsSave && IsTracked(one)) == true
            ? UnsavedAtCommit
            : null;

    private void EndTransaction()
    {
        _transaction = null;
        _unaccepted.Clear();
        foreach (UnsavedEvent one in _unsaved.Concat(_failed?.Leftovers ?? []))
        {
            one.IsInTransaction = false;
        }
    }
}
