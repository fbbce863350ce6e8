using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The unsaved events of a context. Each is a row in the change tracker, until a save stores it, the
/// application drops it, or a retry replaces it.</summary>
/// <remarks>EF Core does not reset a context after a failure, so the events stay while the application changes its
/// work. This class notes what happens to them, in the order of a logical clock, for the next
/// <see cref="SaveCheck"/>.</remarks>
/// <param name="onDropped">Gets each unsaved event that is dropped because of its tie.</param>
internal sealed class TrackedEvents(DbContext db, Action<UnsavedEvent> onDropped)
{
    // Reads the tracked entries without detecting changes, and also while the context is being disposed.
    private IUpdateAdapter? _tracker;
    private EventTies? _ties;
    private DiscardedChanges? _discarded;
    private StrategyLeftovers? _leftovers;
    private long _clock;
    private long _keptAt;

    // The moment of the latest Remove, or 0 if a failure has followed it.
    private long _chosenAt;

    public List<UnsavedEvent> All { get; } = [];

    /// <summary>True while EF Core accepts the changes of a save, which resets and detaches entities too.</summary>
    public bool IsAccepting { get; set; }

    public bool NeedsCheck => _discarded is { IsEmpty: false } || All.Exists(one => one.NeedsCheck);

    /// <summary>True if the next save would write an entity of the application. It detects no changes.</summary>
    public bool HasChanges => _tracker!.Entries.Any(RowChange.IsChange);

    /// <summary>Returns a moment that is later than all earlier ones.</summary>
    public long Tick() => ++_clock;

    public bool IsUnsaved(UnsavedEvent one) => StateOf(one.Row) == EntityState.Added;

    /// <param name="transaction">The transaction in which the context works, or null.</param>
    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added, AppTransaction? transaction)
    {
        added.OnAdded(Tick(), transaction, StrategyAttempt.Current);
        if (_leftovers?.TakeEqual(added) is { } old && IsUnsaved(old))
        {
            // The old event keeps its id, so that an inbox skips the repetition if the failed attempt has committed.
            old.RepeatAs(added);
            Follow(old);
            return old.Row.EventId;
        }

        Track(added);
        return added.Row.EventId;
    }

    public bool Remove(Guid id)
    {
        if (All.Find(one => one.Row.EventId == id) is not { IsStored: false } found || !IsUnsaved(found))
        {
            return false;
        }

        Detach(found);
        _chosenAt = Tick();
        return All.Remove(found);
    }

    // A call after each Add looks only at the new event, so that many calls need no quadratic time.
    public void Keep()
    {
        for (int at = All.Count - 1; at >= 0 && !(All[at].IsKept && All[at].AddedAt < _keptAt); at--)
        {
            All[at].Keep(IsDropped(All[at]));
        }

        _keptAt = Tick();
    }

    /// <summary>Forgets the events whose rows are saved or gone. EF Core does not report a <c>Clear</c>.</summary>
    /// <remarks>A saved row is detached too. After a rollback, SQLite gives its id to the next row, and EF Core cannot
    /// track two rows with one id.</remarks>
    public void ForgetUntracked() => TakeOut(one => !IsUnsaved(one));

    public void DetectChanges()
    {
        if (db.ChangeTracker.AutoDetectChangesEnabled)
        {
            db.ChangeTracker.DetectChanges();
        }
    }

    public bool IsDropped(UnsavedEvent one) => one.IsDropped(StateOf);

    /// <summary>Takes out the events that their ties drop. The changes must be detected, because that can detach an
    /// orphan, or attach an entity again.</summary>
    public void DropTied()
    {
        All.FindAll(one => !one.IsInDatabase && IsDropped(one)).ForEach(onDropped);
        TakeOut(IsDropped);
    }

    /// <summary>Lets each event that repeats one of a failed save take its place. All must be serialized.</summary>
    /// <returns>The events that were replaced.</returns>
    public List<UnsavedEvent> ReplaceRepeated(ChangeSet save)
    {
        List<UnsavedEvent> replaced = [];
        foreach ((UnsavedEvent old, UnsavedEvent one) in RepeatedEvents.Pair(All, save))
        {
            old.RepeatAs(one);
            old.TakeIdentityOf(one);
            Follow(old);
            replaced.Add(one);
        }

        TakeOut(replaced.ToHashSet().Contains);
        return replaced;
    }

    public ChangeSet CopyChanges() => new(_tracker!.Entries);

    /// <summary>Returns the refusal of a save, or null if all its events may be stored.</summary>
    /// <param name="leftOut">An undone change that the context regards as stored, or null.</param>
    public InvalidOperationException? Check(ChangeSet save, SavedRow? leftOut)
    {
        SaveCheck check = new(All, save, _discarded?.LatestMissingFrom(save));
        foreach (UnsavedEvent one in All)
        {
            if (check.FindCause(one, isChosen: one.AddedAt < _chosenAt) is { } cause)
            {
                return Refusals.OfSave(db, one, cause, leftOut);
            }
        }

        All.ForEach(one => one.OnChecked());
        _discarded = null;
        return null;
    }

    /// <summary>Notes that a save has ended, and that the context still has its changes and events.</summary>
    /// <param name="outcome">What has happened, in the words of a refusal.</param>
    public void OnSaveIncomplete(string outcome)
    {
        long now = Tick();
        _chosenAt = 0;
        All.ForEach(one => one.OnTried(now));
        if (All.FindAll(one => one is { Failure: null, IsKept: false }) is [_, ..] first)
        {
            DetectChanges();
            FailedSave failure = new(now, CopyChanges(), outcome);
            first.ForEach(one => one.OnSaveFailed(failure));
        }
    }

    /// <param name="affected">The events whose work may be undone.</param>
    public void OnRollback(Rollback rollback, List<UnsavedEvent> affected)
    {
        _chosenAt = 0;
        affected.ForEach(one => one.OnRollback(rollback));
    }

    public void OnRetry(StrategyAttempt retry)
    {
        long now = Tick();
        _chosenAt = 0;
        _leftovers = new(retry, All);
        All.ForEach(one => one.OnRetry(retry, now));
    }

    /// <summary>Tracks those events again that EF Core regards as saved, although a rollback has undone their save.
    /// </summary>
    public void Restore(List<UnsavedEvent> events, Rollback rollback)
    {
        ForgetUntracked();
        foreach (UnsavedEvent one in events.Where(one => one.IsStored && !IsUnsaved(one)))
        {
            one.Restore(rollback, Tick());
            Track(one);
        }
    }

    /// <summary>Returns the events that are neither in the database nor dropped. It detects no changes, and works while
    /// the context is being disposed.</summary>
    public List<UnsavedEvent> Pending()
    {
        Func<object, EntityState> stateOf = TrackedStates();
        return All.FindAll(one => IsOnlyTracked(one, stateOf) && !one.IsDropped(stateOf));
    }

    /// <summary>Forgets all events at the end of the context, and reports those that no save has dropped yet.</summary>
    public void End()
    {
        Func<object, EntityState> stateOf = TrackedStates();
        All.FindAll(one => IsOnlyTracked(one, stateOf) && one.IsDropped(stateOf)).ForEach(onDropped);
        All.Clear();
        ForgetHistory();
    }

    private static bool IsOnlyTracked(UnsavedEvent one, Func<object, EntityState> stateOf) =>
        !one.IsInDatabase && stateOf(one.Row) == EntityState.Added;

    private void Track(UnsavedEvent one)
    {
        // One row shows a Clear, so that many calls of Add need no quadratic time.
        if (All is [.., var last] && !IsUnsaved(last))
        {
            ForgetUntracked();
        }

        if (All is [])
        {
            _tracker ??= db.GetService<IUpdateAdapterFactory>().Create();

            // A pool removes the handlers of a context, so each use of the context must subscribe again.
            db.ChangeTracker.StateChanging -= OnStateChanging;
            db.ChangeTracker.StateChanging += OnStateChanging;
        }

        db.Add(one.Row);
        All.Add(one);
        Follow(one);
    }

    private void Follow(UnsavedEvent one)
    {
        if (one.Entity is not null)
        {
            _ties ??= new(db);
            _ties.Follow(one);
        }
    }

    private void TakeOut(Func<UnsavedEvent, bool> isGone)
    {
        HashSet<UnsavedEvent> gone = [.. All.Where(isGone)];
        All.RemoveAll(gone.Contains);
        foreach (UnsavedEvent one in gone)
        {
            Detach(one);
        }

        if (All is [])
        {
            ForgetHistory();
        }
    }

    private void ForgetHistory()
    {
        _ties?.Clear();
        _discarded = null;
        _leftovers = null;
    }

    /// <summary>Returns a lookup of states that detects no changes. Its first use reads all entries.</summary>
    private Func<object, EntityState> TrackedStates()
    {
        Dictionary<object, EntityState>? states = null;
        return entity =>
        {
            states ??= ReadStates();
            return states.GetValueOrDefault(entity, EntityState.Detached);
        };
    }

    private Dictionary<object, EntityState> ReadStates()
    {
        // An owned value that two entities share has two entries, so a key can repeat.
        Dictionary<object, EntityState> states = new(ReferenceEqualityComparer.Instance);
        foreach (IUpdateEntry entry in _tracker!.Entries)
        {
            states[entry.ToEntityEntry().Entity] = entry.EntityState;
        }

        return states;
    }

    private EntityState StateOf(object entity) => db.Entry(entity).State;

    private void Detach(UnsavedEvent one) => db.Entry(one.Row).State = EntityState.Detached;

    private void OnStateChanging(object? sender, EntityStateChangingEventArgs change)
    {
        if (All is [] || IsAccepting || change.Entry.Entity is KafkaOutboxRow
            || change.NewState is not (EntityState.Detached or EntityState.Unchanged))
        {
            return;
        }

        _discarded ??= new(_tracker!);
        _discarded.OnLeaving(change, Tick());
        _ties?.OnLeaving(change);
    }
}
