using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Follows the saves of one <c>DbContext</c>. It checks the context's <see cref="TrackedEvents"/> before each
/// save, saves those that a commit would leave behind, and wakes the relay.</summary>
internal sealed class ContextEvents : IResettableService, IDisposable
{
    private static readonly ConditionalWeakTable<DbContext, ContextEvents> WithoutHooks = [];

    private readonly DbContext _db;
    private readonly TrackedEvents _events;
    private List<UnsavedEvent> _writing = [];
    private AppTransaction? _transactionOfSave;
    private ContextOutbox? _outbox;
    private IKafkaTenants? _tenants;
    private InvalidOperationException? _refusal;
    private bool _isSavingAlone;

    /// <param name="hasHooks">False for a context that did not get the outbox's extension of its options. Such a
    /// context reports its saves through its .NET events, and does not report its commits.</param>
    public ContextEvents(DbContext db, bool hasHooks)
    {
        _db = db;
        _events = new(db, OnDropped);
        Transactions = new(db, _events, hasHooks);
        HasHooks = hasHooks;
    }

    public ContextTransactions Transactions { get; }

    public bool HasHooks { get; }

    /// <summary>True while EF Core runs the statements of a save, with a transaction or a savepoint of its own.
    /// </summary>
    public bool IsWriting { get; set; }

    public bool HasUnsaved => _events.Pending() is not [];

    private string ContextName => _db.GetType().Name;

    private ILogger Logger => _outbox!.Contexts.Logger;

    public static ContextEvents Of(DbContext db) => db.GetInfrastructure().GetService<ContextEvents>()
        ?? WithoutHooks.GetValue(db, static context => new(context, hasHooks: false));

    /// <param name="tenants">The application's service in the scope of the caller, or null.</param>
    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added, ContextOutbox outbox, IKafkaTenants? tenants)
    {
        // Without hooks, an interceptor can add the event after the last moment at which the save could wait for it.
        if (added.Serializing.IsCompleted || !HasHooks)
        {
            added.Serializing.GetAwaiter().GetResult();
        }

        AppTransaction? transaction = Transactions.Current();
        Transactions.Guard(transaction);
        _outbox = outbox;
        _tenants = tenants;
        Guid id = _events.Add(added, transaction);
        if (_events.All is [_])
        {
            Listen();
        }

        return id;
    }

    public bool Remove(Guid id)
    {
        // The application has chosen its events after a rollback, even if that rollback is noticed only now.
        Transactions.Current();
        return _events.Remove(id);
    }

    public void Keep()
    {
        // A retry can bring back an event whose save was rolled back.
        Transactions.Current();
        _events.Keep();
    }

    /// <summary>Waits until the events of a save are serialized. It runs after the application's interceptors, which
    /// can add some.</summary>
    public async Task OnSavingAsync(CancellationToken cancellation)
    {
        _writing = [];
        _transactionOfSave = Transactions.Current();
        _events.ForgetUntracked();
        foreach (UnsavedEvent one in _events.All)
        {
            if (!_events.IsDropped(one))
            {
                await one.SerializeAsync().WaitAsync(cancellation).NoContext();
            }
        }
    }

    /// <summary>Checks and completes the rows, after EF Core has detected the changes and before it writes any.
    /// </summary>
    /// <returns>True if rows may have been detached.</returns>
    public bool OnWriting()
    {
        _events.IsAccepting = false;
        bool needsCheck = _events.NeedsCheck;
        if (needsCheck)
        {
            _events.DropTied();
        }

        SavedRow? leftOut = Transactions.Undone.FindLeftOut(isInTransaction: _transactionOfSave is not null);
        if (leftOut is not null)
        {
            RefuseNewEvents(leftOut);
        }

        // A handler of the change tracker's events can have added an event since OnSavingAsync.
        _events.All.ForEach(one => one.SerializeAsync().GetAwaiter().GetResult());
        if (needsCheck)
        {
            Check(leftOut);
        }

        _writing = [.. _events.All];
        string? tenant = _writing is [] ? null : _outbox!.TenantOf(_db, _tenants);
        _writing.ForEach(one => OutboxRecords.NameTenant(one.Row, tenant));
        return needsCheck;
    }

    /// <summary>Notes that all statements of a save have succeeded. Without hooks, its end may not be reported.
    /// </summary>
    public void OnWritten(IEnumerable<IUpdateEntry> entries)
    {
        _events.IsAccepting = HasHooks;
        if (_transactionOfSave is { } transaction)
        {
            Transactions.Undone.OnWritten(entries, transaction, _events.Tick());
        }
    }

    /// <param name="error">Null for a cancellation.</param>
    public void OnSaveFailed(Exception? error)
    {
        _events.IsAccepting = false;
        if (_events.All is not [] && (error is null || error != _refusal))
        {
            Transactions.Current();
            _events.OnSaveIncomplete("a save has failed");
        }
    }

    /// <param name="count">The number of rows that the save has written.</param>
    public async Task OnSavedAsync(int count, bool isAsync, CancellationToken cancellation)
    {
        _events.IsAccepting = false;
        List<UnsavedEvent> stored = _writing;
        _writing = [];

        // Only the rows of its events show that a save was not accepted.
        bool staysTracked = stored is [var first, ..] && _events.IsUnsaved(first);
        AppTransaction? transaction = Transactions.Current();
        if (count > 0)
        {
            Transactions.OnWritten(transaction, staysTracked);
        }

        if (stored is [])
        {
            return;
        }

        OnStored(stored, transaction, staysTracked);

        // The relay is woken when the events are committed. If EF Core may not see that commit, it is woken now too.
        Action announce = await _outbox!.AnnouncementOfAsync(_db, isAsync, cancellation).NoContext();
        transaction?.Announce = announce;
        if (transaction is null or { IsForeign: true })
        {
            announce();
        }
    }

    /// <summary>Saves the events that the application's interceptors have added after a save.</summary>
    public Task SaveLateEventsAsync(bool isAsync, CancellationToken cancellation) =>
        SaveAloneAsync(events => events.Exists(one => one.TriedAt is null), isAsync, cancellation);

    /// <summary>Before a commit or a savepoint, saves the events that describe the transaction's writes, and the events
    /// that are true in any case.</summary>
    /// <remarks>The outbox does not guess what the other events mean, so a commit refuses them.</remarks>
    public Task SaveDueEventsAsync(AppTransaction transaction, bool isAsync, CancellationToken cancellation)
    {
        return SaveAloneAsync(
            events => events.TrueForAll(one => one.IsKept) || events.Exists(IsDue), isAsync, cancellation);

        bool IsDue(UnsavedEvent one) => transaction.HasWritten && one.Transaction == transaction && one.TriedAt is null;
    }

    public async Task OnCommittingAsync(AppTransaction transaction, bool isAsync, CancellationToken cancellation)
    {
        await SaveDueEventsAsync(transaction, isAsync, cancellation).NoContext();
        if (Transactions.FindRefusalOfCommit(transaction) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Runs when the context is disposed, or returns to its pool.</summary>
    public void ResetState()
    {
        Transactions.End();
        if (_events.Pending().Find(IsLostUnnoticed) is { } lost)
        {
            DatabaseLogMessages.NeverSaved(Logger, ContextName, lost.Row.Topic);
        }

        _events.End();
        _writing = [];
        _transactionOfSave = null;
        _tenants = null;
        _refusal = null;
    }

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    public void Dispose() => ResetState();

    // The application knows of a failed save or a rollback, but may not know that it has added an event after its last
    // save, or that no save has followed for an event that it has kept.
    private static bool IsLostUnnoticed(UnsavedEvent one) =>
        one.IsKept || (one.TriedAt is null && one.Transaction is not { IsRolledBack: true });

    // SaveCheck judges the events from before the rollback. This check comes first, because a reader who only removed
    // the old event of a retry would still lose its change.
    private void RefuseNewEvents(SavedRow leftOut)
    {
        if (_events.All.Find(one => one is { IsKept: false, IsInDatabase: false, Rollback: null }) is { } first)
        {
            _refusal = Refusals.OfUndoneSave(_db, first, leftOut);
            throw _refusal;
        }
    }

    private void Check(SavedRow? leftOut)
    {
        ChangeSet save = _events.CopyChanges();
        if (_events.ReplaceRepeated(save) is [var first, ..] replaced)
        {
            DatabaseLogMessages.Replaced(Logger, ContextName, replaced.Count, first.Row.Topic);
        }

        _refusal = _events.Check(save, leftOut);
        if (_refusal is not null)
        {
            throw _refusal;
        }
    }

    private void OnStored(List<UnsavedEvent> stored, AppTransaction? transaction, bool staysTracked)
    {
        long now = _events.Tick();
        stored.ForEach(one => one.OnStored(now));
        _events.ForgetUntracked();
        if (transaction?.Attempt.Strategy is { } strategy)
        {
            transaction.SavedFromBeforeStrategy.AddRange(stored.Where(one => one.Attempt.Strategy != strategy));
        }

        // If the transaction is rolled back, this save counts as failed. EF Core does not report that a transaction is
        // disposed, so the values must be copied before the application can change them.
        if (staysTracked && transaction is not null)
        {
            _events.OnSaveIncomplete("a save was not accepted");
        }
    }

    private void OnDropped(UnsavedEvent dropped)
    {
        string reason = dropped.Tie == TieState.Detached ? "detached" : "reloaded or set to unchanged";
        DatabaseLogMessages.Dropped(Logger, ContextName, dropped.Row.Topic, dropped.Entity!.GetType().Name, reason);
    }

    /// <summary>Saves if the unsaved events are due, unless that would also write a change that the application has not
    /// asked to save, or a row that it has saved without accepting it.</summary>
    private async Task SaveAloneAsync(
        Predicate<List<UnsavedEvent>> areDue, bool isAsync, CancellationToken cancellation)
    {
        if (_isSavingAlone || _events.All is [] || _events.All.Exists(one => one.IsStored && _events.IsUnsaved(one)))
        {
            return;
        }

        _events.DetectChanges();
        if (_events.Pending() is not [_, ..] pending || !areDue(pending) || _events.HasChanges)
        {
            return;
        }

        _isSavingAlone = true;
        try
        {
            if (isAsync)
            {
                await _db.SaveChangesAsync(cancellation).NoContext();
            }
            else
            {
                _db.SaveChanges();
            }
        }
        finally
        {
            _isSavingAlone = false;
        }
    }

    // EF Core reports a concurrency conflict only through this event. A pool removes the handlers of a context, so each
    // use of the context must subscribe again.
    private void Listen()
    {
        _db.SaveChangesFailed -= OnSaveFailed;
        _db.SaveChangesFailed += OnSaveFailed;
        if (!HasHooks)
        {
            _outbox!.WarnOfMissingHooks();
            _db.SavingChanges -= OnSavingWithoutHooks;
            _db.SavingChanges += OnSavingWithoutHooks;
            _db.SavedChanges -= OnSavedWithoutHooks;
            _db.SavedChanges += OnSavedWithoutHooks;
        }
    }

    private void OnSaveFailed(object? sender, SaveChangesFailedEventArgs failed) => OnSaveFailed(failed.Exception);

    private void OnSavingWithoutHooks(object? sender, SavingChangesEventArgs saving)
    {
        OnSavingAsync(CancellationToken.None).GetAwaiter().GetResult();
        if (_events.NeedsCheck)
        {
            _events.DetectChanges();
        }

        OnWriting();
    }

    private void OnSavedWithoutHooks(object? sender, SavedChangesEventArgs saved)
    {
        _writing = _events.All.FindAll(one => !saved.AcceptAllChangesOnSuccess || !_events.IsUnsaved(one));
        OnSavedAsync(saved.EntitiesSavedCount, isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
    }
}
