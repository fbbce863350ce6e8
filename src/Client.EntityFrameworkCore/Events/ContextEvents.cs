using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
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
    private int _insertsAtInterruption;
    private OpenTransaction? _transaction;
    private ContextOutbox? _outbox;
    private IUpdateAdapter? _tracker;
    private bool _isSavingOnlyEvents;

    public bool HasHooks => hasHooks;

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

    private bool HasEventsOfTransaction => _unsaved.Exists(one => one.IsInTransaction);

    public static ContextEvents Of(DbContext db) => db.GetInfrastructure().GetService<ContextEvents>()
        ?? WithoutHooks.GetValue(db, static context => new(context, hasHooks: false));

    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added, ContextOutbox outbox)
    {
        // Only hooks can make a save wait for a serializer. After a failure, events are compared by their bytes.
        Observe(isQuick: true);
        bool mayRepeat = _unsaved is [{ MayComeAgain: true }, ..];
        if (added.Serializing.IsCompleted || !hasHooks || _failed is not null || mayRepeat)
        {
            added.Serializing.GetAwaiter().GetResult();
        }

        OpenTransaction? transaction = JoinTransaction();
        added.FollowsWrite = transaction is { HasUnannouncedWrite: true }
            || (transaction is { HasWrites: true } && _unsaved is [] && !PendingChange.ExistsIn(db));
        if (_unsaved is [] || (AreInsertsGone() && PendingChange.InsertsOf(db) is []))
        {
            Subscribe(outbox);
            _insertsAtFirstEvent = PendingChange.InsertsOf(db);
        }

        if (mayRepeat || _failed is not null)
        {
            SerializeAsync([.. _failed?.Leftovers ?? [], .. _unsaved.TakeWhile(one => one.MayComeAgain)], default)
                .GetAwaiter().GetResult();
            UnsavedEvent? repeated = _unsaved.TakeWhile(one => one.MayComeAgain).FirstOrDefault(added.IsEqualTo);

            // An equal event that comes with a further insert, such as a second deposit, is no repetition.
            if (repeated is not null && PendingChange.InsertsOf(db).Length <= _insertsAtInterruption)
            {
                Drop(_unsaved, one => one == repeated);
            }
            else
            {
                _failed?.Replace(added);
            }
        }

        (added.IsInTransaction, added.IsAfterSavepoint) = (transaction is not null, transaction?.HasSavepoint == true);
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

        _failed?.IsSortedOut |= _failed.Leftovers is [];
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
        if (_undone.Count > 0 && PendingChange.AllOf(db) is var now && _undone.Exists(it => it.IsLostBy(now, _unsaved)))
        {
            throw LostByRetry;
        }

        if (_unsaved.Count > 0 && transaction is { RemembersNextSave: true })
        {
            ExecutionStrategy? strategy = ExecutionStrategy.Current;
            transaction.NextSave = new(
                PendingChange.AllOf(db), [.. _unsaved],
                _unsaved.Exists(one => one.Strategy != strategy) ? strategy : null);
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

    /// <param name="count">The number of rows that the save has written.</param>
    public void OnSaved(int count)
    {
        IsWriting = false;
        OpenTransaction? transaction = JoinTransaction();
        List<UnsavedEvent> written = _unsaved.FindAll(one => one.IsBeingWritten);
        (count > 0 ? transaction : null)?.OnWritten(hasEvents: written.Count > 0);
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
            // The owner of a foreign transaction may commit it unseen.
            transaction.Announce = announce;
            (transaction.IsForeign ? announce : null)?.Invoke();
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
            _unsaved.ForEach(one => one.FollowsWrite = true);
        }
    }

    /// <summary>Notes a write without a save. The unsaved events of its transaction may announce it.</summary>
    public void OnWritten()
    {
        Observe(isQuick: true);
        if (JoinTransaction() is { } transaction)
        {
            transaction.OnWritten(hasEvents: false);
            _unsaved.ForEach(one => one.FollowsWrite |= one.IsInTransaction);
        }
    }

    public void ForgetWrites() => _transaction?.ForgetWrites();

    /// <summary>Ends an attempt, because its save has failed.</summary>
    public void OnFailed(Exception? error)
    {
        IsWriting = false;
        _transaction?.NextSave = null;
        EndAttempt(_ => true, error is DbUpdateConcurrencyException);
    }

    public void OnStrategyRetrying()
    {
        Observe();
        EndAttempt(one => one.Strategy is not null, isConflict: false);
        _failed?.IsRetried |= _failed.Leftovers.Exists(one => one.Strategy is not null);
    }

    /// <summary>Notes a failure of a query or a connection, after which the application may go on or begin again.
    /// </summary>
    public void OnInterrupted()
    {
        _unsaved.ForEach(one => one.MayComeAgain = true);
        _insertsAtInterruption = _unsaved is [] ? 0 : PendingChange.InsertsOf(db).Length;
    }

    public void OnBegun(Guid transactionId, bool isForeign)
    {
        Observe();
        _transaction = new() { Id = transactionId, IsForeign = isForeign };
    }

    public void OnDisposed(Guid transactionId)
    {
        if (_transaction?.Id == transactionId)
        {
            OnRolledBack(isToSavepoint: false);
        }
    }

    /// <summary>Saves the events that are unsaved at a commit, or fails.</summary>
    /// <remarks>An event from before the transaction waits if its changes do. The transaction may only draw a number
    /// for them.</remarks>
    public async Task OnCommittingAsync(bool isAsync, CancellationToken cancellation)
    {
        Observe();
        if (_unsaved.Count > 0 && !PendingChange.ExistsIn(db))
        {
            _unsaved.ForEach(one => one.IsInTransaction = true);
        }

        if (HasEventsOfTransaction
            || (_failed?.Leftovers.Exists(one => one.IsInTransaction) == true && !_failed.WaitsWithItsChanges))
        {
            RequireClearEvents();
        }

        if (HasEventsOfTransaction
            && (!await TrySaveOnlyEventsAsync(isAsync, cancellation).NoContext() || HasEventsOfTransaction))
        {
            throw UnsavedAtCommit;
        }

        if (_transaction is { MayHaveLostEvents: true })
        {
            throw new InvalidOperationException("An event was added before a savepoint, and the rollback to that "
                + "savepoint may have undone it. Call SaveChanges before you create a savepoint");
        }

        if (_transaction is { HasSavedEvents: false } && _undone.Exists(save => save.IsBeingRetried))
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
        Observe();
        bool areSaved = !HasEventsOfTransaction || await TrySaveOnlyEventsAsync(isAsync, cancellation).NoContext();
        _transaction?.OnSavepoint(hasUnsavedEvents: !areSaved && _unsaved.Exists(one => one.FollowsWrite));
    }

    /// <summary>Ends an attempt, like a failed save, but only for the events that were added or written in it.
    /// </summary>
    /// <param name="isLate">True if the application may have made further changes since the rollback.</param>
    public void OnRolledBack(bool isToSavepoint, bool isLate = false)
    {
        _transaction?.UndoSaves(isToSavepoint).ForEach(Remember);
        _unsaved.InsertRange(0, _unaccepted);
        _unaccepted.Clear();
        ForgetCleared();
        if (_failed is { Changes: [] })
        {
            Drop(_failed.Leftovers, IsUndone);
        }

        // Without pending changes, an event can only announce work that the rollback has undone. Changes that are
        // found late may be those of a catch block, such as an entry in a log of errors.
        if (_unsaved.Find(IsUndone) is { } first)
        {
            bool mayBeAlone = isLate && _insertsAtFirstEvent is [] && !first.IsBeingWritten;
            if (!PendingChange.ExistsIn(db) || (mayBeAlone && first.FollowsWrite))
            {
                Drop(_unsaved, IsUndone);
            }

            first.FollowsWrite |= mayBeAlone;
        }

        EndAttempt(one => IsUndone(one) || one.IsBeingWritten, isConflict: false);
        _failed?.OnRolledBack(IsUndone);
        if (!isToSavepoint)
        {
            EndTransaction();
        }

        bool IsUndone(UnsavedEvent one) => one.IsInTransaction && (!isToSavepoint || one.IsAfterSavepoint);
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
        OnSaved(saved.EntitiesSavedCount);
    }

    /// <summary>Catches up with what EF Core does not report: a cleared tracker, and the end of a
    /// <c>TransactionScope</c> or of a foreign transaction.</summary>
    /// <param name="isQuick">True to look only at the last event, so that adding many events stays linear.</param>
    private void Observe(bool isQuick = false)
    {
        switch (_transaction?.OutcomeIn(db))
        {
            case TransactionStatus.Aborted:
                OnRolledBack(isToSavepoint: false, isLate: true);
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
        if (_unsaved.Find(one => one.FollowsWrite && !IsTracked(one)) is { } cleared)
        {
            DatabaseLogMessages.Cleared(_outbox!.Contexts.Logger, db.GetType().Name, cleared.Row.Topic);
        }

        _unsaved.RemoveAll(one => !IsTracked(one));
        _failed?.Leftovers.RemoveAll(one => !IsTracked(one));
        if (_failed is { IsOver: true })
        {
            _failed.End();
            _failed = null;
        }
    }

    private void Remember(UndoneSave undone)
    {
        _undone.Add(undone);
        _undone.RemoveRange(0, Math.Max(0, _undone.Count - UndoneSave.MaxRemembered));
    }

    private void EndAttempt(Predicate<UnsavedEvent> isAffected, bool isConflict)
    {
        HashSet<UnsavedEvent> affected = [.. _unsaved.FindAll(isAffected), .. _failed?.Leftovers ?? []];
        bool hasNewEvents = _unsaved.Exists(isAffected);
        _unsaved.ForEach(one => one.IsBeingWritten = false);
        if (hasNewEvents && TryEndFailedAttempt())
        {
            List<UnsavedEvent> leftovers = _unsaved.FindAll(affected.Contains);
            _unsaved.RemoveAll(affected.Contains);
            _failed = new(db, leftovers, _unsaved, isConflict);
            Remember(new(_failed.Changes, [.. leftovers], RetriedBy: null));
        }
    }

    private bool AreInsertsGone() => _insertsAtFirstEvent.Length > 0
        && Array.TrueForAll(_insertsAtFirstEvent, entity => db.Entry(entity).State == EntityState.Detached);

    private bool IsTracked(UnsavedEvent one) => db.Entry(one.Row).State == EntityState.Added;

    private bool Drop(List<UnsavedEvent> events, Predicate<UnsavedEvent> isVoid)
    {
        events.FindAll(isVoid).ForEach(one => db.Entry(one.Row).State = EntityState.Detached);
        return events.RemoveAll(isVoid) > 0;
    }

    /// <summary>Throws unless it is clear which events the next save must write.</summary>
    private void RequireClearEvents()
    {
        if (_unsaved.Count > 0 && AreInsertsGone())
        {
            throw new InvalidOperationException($"The {_insertsAtFirstEvent[0].GetType().Name} that was added before "
                + $"an event for '{_unsaved[0].Row.Topic}' is detached, but the event would be sent. {Remedy}");
        }

        if (!TryEndFailedAttempt())
        {
            throw new InvalidOperationException($"The context still has an event for '{_failed!.Topic}' from a failed "
                + $"attempt, and it is not clear whether this save should send it. {Remedy}");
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
                string context = db.GetType().Name;
                DatabaseLogMessages.Dropped(_outbox!.Contexts.Logger, context, _failed.Leftovers.Count, _failed.Topic);
                Drop(_failed.Leftovers, _ => true);
                break;
        }

        _unsaved.InsertRange(0, _failed.Leftovers);
        _unsaved.ForEach(one => one.MayComeAgain = false);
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
        || _failed?.Leftovers.Exists(one => one.FollowsWrite && IsTracked(one)) == true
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
