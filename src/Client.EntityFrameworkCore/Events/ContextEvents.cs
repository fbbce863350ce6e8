using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows the outbox events of one <c>DbContext</c> through its saves and transactions, so that an event is
/// stored together with the changes that it describes (announces). Each failure ends an <see cref="Attempt"/>, which
/// holds the rule for the events that the failure leaves behind.</summary>
/// <param name="hasHooks">False for a context that did not get the outbox's extension of its options. Such a context
/// reports its saves through its .NET events, and does not report its transactions.</param>
internal sealed class ContextEvents(DbContext db, bool hasHooks) : IResettableService, IDisposable
{
    private static readonly ConditionalWeakTable<DbContext, ContextEvents> WithoutHooks = [];

    private readonly EventList _events = new(db, hasHooks);
    private readonly Attempts _attempts = new();
    private readonly HashSet<object> _trackedAfterRollback = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _trackedByInterceptors = new(ReferenceEqualityComparer.Instance);
    private (UnsavedEvent Event, string Type)? _detachedAfter;
    private List<UnsavedEvent> _writing = [];
    private HashSet<IEntityType> _savingTypes = [];
    private HashSet<IEntityType> _announcedTypes = [];
    private Work? _saving;
    private TransactionPart? _part;
    private ContextOutbox? _outbox;
    private Action? _announce;
    private EarlierWrites _lastWrite;
    private EarlierWrites _lastCommitted;
    private EarlierWrites _nextFollows;
    private int _statements;
    private bool _isSavingAlone;

    public bool HasHooks => hasHooks;

    /// <summary>True while EF Core runs the statements of a save, with a transaction or a savepoint of its own.
    /// </summary>
    public bool IsWriting { get; private set; }

    public bool HasUnsaved => !_events.IsCleared && _events.All.Exists(one => !one.IsWritten);

    private ContextListener Listener => field ??= new(db, this);

    private ILogger Logger => _outbox!.Contexts.Logger;

    private static InvalidOperationException UnsavedAtCommit => new("The transaction would commit without an event "
        + "that was added to the outbox and never saved. Call SaveChanges before the commit");

    public static ContextEvents Of(DbContext db) => db.GetInfrastructure().GetService<ContextEvents>()
        ?? WithoutHooks.GetValue(db, static context => new(context, hasHooks: false));

    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added, ContextOutbox outbox)
    {
        added.Part = Observe();

        // The serializer is awaited here in two cases. Without hooks, the save cannot wait for it. And while an
        // execution strategy repeats its code, the bytes are needed now, to recognize an event that is added again.
        List<Attempt> repeated = _attempts.Failed.FindAll(attempt => attempt.IsRunAgain);
        if (added.Serializing.IsCompleted || !hasHooks || repeated is [_, ..])
        {
            added.Serializing.GetAwaiter().GetResult();
        }

        if (repeated.Select(attempt => attempt.TakeRepeated(added)).FirstOrDefault(one => one is not null) is { } old)
        {
            old.Part = added.Part;
            return old.Row.EventId;
        }

        if (_events.All is [])
        {
            _outbox = outbox;
            Listener.Listen();
            Listener.ListenToTracker();
            (hasHooks ? null : outbox)?.WarnOfMissingHooks();
            _nextFollows = Work.HasDetectedChanges(db) ? EarlierWrites.None : added.Part?.Writes ?? _lastWrite;
            if (_nextFollows == EarlierWrites.Announced)
            {
                added.Part?.Writes = EarlierWrites.PerhapsAnnounced;
            }
        }

        added.Follows = _nextFollows;
        _events.Add(added);
        return added.Row.EventId;
    }

    public bool Remove(Guid id)
    {
        Observe();
        List<UnsavedEvent> others = _events.All.FindAll(one => one.Row.EventId != id || one.IsWritten);
        bool isFound = others.Count < _events.All.Count;
        _events.Replace(others);
        _attempts.All.ToList().ForEach(attempt => attempt.TakeBack(id));
        _detachedAfter = null;
        return isFound;
    }

    /// <summary>Chooses the events of a save. It runs after the application's interceptors, which can add some.
    /// </summary>
    public async Task OnSavingAsync(CancellationToken cancellation)
    {
        TransactionPart? part = Observe();
        try
        {
            await _events.SerializeAsync(cancellation).NoContext();
        }
        catch
        {
            OnSaveFailed();
            throw;
        }

        bool needsWork = _attempts.All.Any() || (part is not null && _events.All is [_, ..]);
        _saving = needsWork ? new(db, part, _statements, _trackedByInterceptors.Contains) : null;
        if (_saving is not null)
        {
            List<UnsavedEvent> events = [.. _events.All];
            var notices = _attempts.Settle(events, _saving).ToLookup(one => one.Notice, one => one.Event);
            _events.Replace(events);
            notices.ToList().ForEach(same => Log(same.Key, [.. same]));
        }

        _savingTypes = [];
        if (_events.All is [_, ..])
        {
            _savingTypes = _saving is null ? Work.ChangedTypesOf(db) : [.. _saving.Changes.Select(it => it.Type)];
        }

        CheckDetached(part);
    }

    /// <summary>Returns the inserts that a save must write beside those of the change tracker.</summary>
    public IEnumerable<IUpdateEntry> OnWriting()
    {
        // A handler of the change tracker's events can have added an event since OnSavingAsync.
        _events.SerializeAsync(CancellationToken.None).GetAwaiter().GetResult();
        (_writing, IsWriting) = ([.. _events.All], true);
        Listener.Listen();
        return _events.CreateInserts();
    }

    /// <param name="count">The number of rows that the save has written.</param>
    public void OnSaved(int count)
    {
        (List<UnsavedEvent> written, Work? work) = (_writing, _saving);
        (_writing, _saving, IsWriting) = ([], null, false);
        _trackedByInterceptors.Clear();
        TransactionPart? part = JoinTransaction();
        if (count > 0)
        {
            // If all events of this save describe the previous save, the changes of this one still count as having no
            // event.
            OnWritten(part, count == written.Count || written.Exists(one => one.Follows != EarlierWrites.Unannounced));
        }

        if (written is [])
        {
            return;
        }

        _announcedTypes = _savingTypes;
        written.ForEach(one => one.IsWritten = true);
        if (!_events.IsUnsaved(written[0].Row))
        {
            _events.Replace(_events.All.FindAll(one => !one.IsWritten));
        }

        Action announce = _outbox!.AnnouncementOf(db);
        if (part is null)
        {
            _attempts.Past.Clear();
        }
        else if (work is not null)
        {
            _attempts.Remember(new(written, [], work, isSave: true));
        }

        // The relay is woken when the events are committed. A transaction from UseTransaction can be committed by its
        // owner without EF Core reporting it, so in that case the relay is woken now as well.
        _announce = part is { Ambient: null } ? announce : null;
        part?.Ambient?.Committed = announce;
        (part is null or { IsForeign: true } ? announce : null)?.Invoke();
    }

    public void OnSavedWithoutHooks(int count, bool isAccepted)
    {
        _writing = _events.All.FindAll(one => !isAccepted || !_events.IsUnsaved(one.Row));
        OnSaved(count);
    }

    /// <summary>Saves events whose changes are saved already, such as those that an interceptor adds after a save.
    /// Returns false if that save would also write changes that the application has not asked to save.</summary>
    public async Task<bool> TrySaveAloneAsync(bool isAsync, CancellationToken cancellation)
    {
        if (_events.All is [] || _isSavingAlone || _events.All.Exists(one => one.IsWritten) || Work.HasChanges(db))
        {
            return false;
        }

        _isSavingAlone = true;
        try
        {
            _ = isAsync ? await db.SaveChangesAsync(cancellation).NoContext() : db.SaveChanges();
            return _events.All is [];
        }
        finally
        {
            _isSavingAlone = false;
        }
    }

    /// <summary>Notes a write without a save, such as that of <c>ExecuteUpdate</c>.</summary>
    public void OnStatement()
    {
        OnWritten(Observe(), hasEvents: false);
        _statements++;
    }

    public void ForgetWrites()
    {
        _part?.ForgetWrites();
        _lastWrite = EarlierWrites.None;
    }

    public void OnSaveFailed()
    {
        (_writing, _saving, IsWriting) = ([], null, false);
        EndAttempt(Observe(), _ => true, isSave: true);
    }

    public void OnQueryFailed() => EndAttempt(Observe(), one => !one.IsWritten, isSave: false);

    public void OnStrategyRetrying()
    {
        EndAttempt(Observe(), one => one.Strategy is not null, isSave: false);
        _attempts.All.ToList().ForEach(attempt => attempt.OnRetrying());
    }

    public void OnTracked(EntityEntry entry)
    {
        if (entry is { State: EntityState.Added, Entity: not KafkaOutboxRow })
        {
            _nextFollows = EarlierWrites.None;
        }

        // The rollback of a TransactionScope is noticed only at the next use of the outbox. By then a catch block may
        // have added an entity, such as a row in an error log, and that is no part of the failed work.
        if (_part is { IsUndone: true })
        {
            _trackedAfterRollback.Add(entry.Entity);
        }
    }

    /// <summary>Notes an entity that the application's interceptor adds to each save, such as an audit row, so that it
    /// does not count as work of the application.</summary>
    /// <remarks>An entity with a relationship may be one that the application has put into a navigation, and that
    /// EF Core finds only when the interceptor looks for changes.</remarks>
    public void OnTrackedByInterceptor(object? sender, EntityTrackedEventArgs tracked)
    {
        if (tracked.Entry is { State: EntityState.Added, Metadata: var type }
            && !type.GetForeignKeys().Concat(type.GetReferencingForeignKeys()).Any())
        {
            _trackedByInterceptors.Add(tracked.Entry.Entity);
        }
    }

    public void OnReloaded(object entity) => _attempts.Failed.ForEach(attempt => attempt.OnReloaded(entity));

    public void OnInsertDetached(EntityEntry entry)
    {
        if (_events.All is [var first, var second, ..] && hasHooks && entry.Entity == first.Row
            && _attempts.Failed is [])
        {
            DatabaseLogMessages.Cleared(Logger, db.GetType().Name, second.Row.Topic);
        }
        else if (_events.All is [.., var last] && entry.Entity is not KafkaOutboxRow && !IsIgnored(entry.Entity)
            && _attempts.Failed.TrueForAll(attempt => attempt.Precedes(last)))
        {
            _detachedAfter = (last, entry.Metadata.DisplayName());
        }
    }

    public void OnBegun(Guid transactionId, bool isForeign)
    {
        Observe();
        _part = new(transactionId, isForeign);
    }

    public void OnDisposed(Guid transactionId)
    {
        if (_part?.Id == transactionId)
        {
            OnRolledBack(isWhole: true);
        }
    }

    /// <summary>Saves the events that were added in the transaction, or fails.</summary>
    /// <remarks>An event that was added before the transaction waits for the next save. The transaction may have
    /// another purpose, such as drawing a number for the order that the event describes.</remarks>
    public async Task OnCommittingAsync(bool isAsync, CancellationToken cancellation)
    {
        Observe();
        if (_events.All.Exists(IsDueAtCommit) && !await TrySaveAloneAsync(isAsync, cancellation).NoContext()
            && HasEventThatCannotWait(IsDueAtCommit))
        {
            throw UnsavedAtCommit;
        }

        foreach (UnsavedEvent missed in _attempts.Past.Select(attempt => attempt.CheckCommit()).OfType<UnsavedEvent>())
        {
            DatabaseLogMessages.Undone(Logger, db.GetType().Name, missed.Row.Topic);
        }
    }

    public void OnCommitted()
    {
        _part?.End(TransactionStatus.Committed, isWhole: true);
        Action? announce = _announce;
        (_part, _announce, _lastCommitted) = (null, null, _lastWrite);
        _attempts.Past.Clear();
        announce?.Invoke();
    }

    /// <summary>Before a savepoint, saves the events that describe earlier writes of the transaction, so that a
    /// rollback to the savepoint keeps them together with those writes.</summary>
    public async Task OnCreatingSavepointAsync(bool isAsync, CancellationToken cancellation)
    {
        if (Observe() is { MayLackAnEvent: true } && _events.All.Exists(IsDueAtCommit))
        {
            await TrySaveAloneAsync(isAsync, cancellation).NoContext();
        }

        _part = _part?.Next();
    }

    /// <param name="isWhole">False for a rollback to a savepoint.</param>
    public void OnRolledBack(bool isWhole)
    {
        if (_part is not { } part)
        {
            return;
        }

        ForgetCleared();
        part.End(TransactionStatus.Aborted, isWhole);
        _part = isWhole ? null : part.Previous?.Next();
        _announce = isWhole ? null : _announce;
        _lastWrite = _part is { Writes: not EarlierWrites.None } ? _part.Writes : _lastCommitted;
        EndAttempt(part, one => one.IsUndone || one.IsWritten, isSave: false);
        _trackedAfterRollback.Clear();

        // An event that was added before the transaction stays in the context. If no unsaved change is left, it may
        // describe a write that was just undone, so the log warns of it.
        if (isWhole && part.HasLostWrites && Unbound().ToList() is [_, ..] earlier && !Work.HasChanges(db))
        {
            Log(EventNotice.Kept, earlier);
        }
    }

    /// <summary>Runs when the context is disposed, or returns to its pool.</summary>
    public void ResetState()
    {
        // Only events that no failure has left behind get a warning. The application knows of a failure, but may not
        // know that it has added an event after its last save.
        UnsavedEvent? lost = Unbound().LastOrDefault(one => one is { IsWritten: false, IsUndone: false });
        lost = lost is null || _events.WasCleared ? null : lost;
        if (lost is not null)
        {
            DatabaseLogMessages.NeverSaved(Logger, db.GetType().Name, lost.Row.Topic);
        }

        _part?.Ambient?.Objection = () => lost?.Part?.Ambient is null ? null : UnsavedAtCommit;
        (_part, _announce, _detachedAfter, _saving, _writing, IsWriting) = (null, null, null, null, [], false);
        _lastWrite = _lastCommitted = EarlierWrites.None;
        _events.Forget();
        _attempts.Failed.Clear();
        _attempts.Past.Clear();
        _trackedByInterceptors.Clear();
        _trackedAfterRollback.Clear();
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    public void Dispose() => ResetState();

    private static bool IsDueAtCommit(UnsavedEvent one) => one is { IsWritten: false, Part.IsOpen: true };

    private void OnWritten(TransactionPart? part, bool hasEvents)
    {
        _lastWrite = hasEvents ? EarlierWrites.Announced : EarlierWrites.Unannounced;
        _lastCommitted = part is null ? _lastWrite : _lastCommitted;
        part?.OnWritten(_lastWrite);
    }

    private bool IsIgnored(object entity) =>
        _trackedByInterceptors.Contains(entity) || _trackedAfterRollback.Contains(entity);

    private bool HasEventThatCannotWait(Func<UnsavedEvent, bool> isDue) => _events.All
        .Except(_attempts.Failed.Where(attempt => attempt.CanWait).SelectMany(attempt => attempt.Events)).Any(isDue);

    private IEnumerable<UnsavedEvent> Unbound() =>
        _events.All.Except(_attempts.Failed.SelectMany(attempt => attempt.Events));

    private void EndAttempt(TransactionPart? part, Func<UnsavedEvent, bool> isAffected, bool isSave)
    {
        if (Unbound().Where(isAffected).ToList() is [_, ..] events)
        {
            events.ForEach(one => one.IsWritten = false);

            // When an execution strategy reports a retry, ExecutionStrategy.Current no longer names it. The last event
            // has remembered it.
            Work work = new(db, part, _statements, IsIgnored)
            {
                Strategy = ExecutionStrategy.Current ?? events[^1].Strategy,
                LastWrite = _lastWrite,
                AnnouncedTypes = _announcedTypes,
            };
            _attempts.Failed.Add(new(events, _events.All, work, isSave));
        }
    }

    /// <summary>Handles an insert that the application has detached after adding an event, without a failure, and
    /// without taking the event back. The insert may be the order that the event describes, or only one line of it. So
    /// the save fails if nothing else is left that the event could describe, and otherwise it warns.</summary>
    private void CheckDetached(TransactionPart? part)
    {
        if (_detachedAfter is var (last, type) && _events.All.Contains(last))
        {
            if (_events.All[^1] == last && part is not { MayLackAnEvent: true } && !Work.HasChanges(db))
            {
                throw new InvalidOperationException($"The {type} that was added with an event for '{last.Row.Topic}' "
                    + $"is detached, but the event would be sent. {Attempt.Remedy}");
            }

            Log(EventNotice.Kept, [last]);
        }

        _detachedAfter = null;
    }

    private void Log(EventNotice notice, List<UnsavedEvent> events) =>
        DatabaseLogMessages.Settled(Logger, db.GetType().Name, events.Count, events[0].Row.Topic, notice.Text);

    /// <summary>Catches up with what EF Core does not report: a cleared change tracker, and the end of a
    /// <c>TransactionScope</c> or of a transaction from <c>UseTransaction</c>. Returns the part of a transaction in
    /// which the context works now, or null.</summary>
    private TransactionPart? Observe()
    {
        ForgetCleared();
        switch (_part?.StatusIn(db))
        {
            case TransactionStatus.Aborted:
                OnRolledBack(isWhole: true);
                break;
            case TransactionStatus.Committed or TransactionStatus.InDoubt:
                OnCommitted();
                break;
        }

        return JoinTransaction();
    }

    private TransactionPart? JoinTransaction()
    {
        Transaction? current = db.Database.CurrentTransaction is null
            ? db.Database.GetEnlistedTransaction() ?? Transaction.Current
            : null;
        if (current is not null && _part?.Ambient?.Is(current) != true)
        {
            AmbientTransaction ambient = new(current);
            ambient.Objection = () =>
                HasEventThatCannotWait(one => !one.IsWritten && one.Part?.Ambient == ambient) && !_events.IsCleared
                    ? UnsavedAtCommit
                    : null;
            _part = new(id: null, ambient: ambient);
        }

        return _part is { Ambient: not null } && current is null ? null : _part;
    }

    private void ForgetCleared()
    {
        if (IsWriting || !_events.IsCleared)
        {
            return;
        }

        if (_events.IsBypassed || (_part is { MayLackAnEvent: true } && _events.All.Exists(IsDueAtCommit)))
        {
            DatabaseLogMessages.Cleared(Logger, db.GetType().Name, _events.All[^1].Row.Topic);
        }

        _events.Forget();
        _attempts.OnCleared();
    }
}
