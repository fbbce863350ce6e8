using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Decides what becomes of the events that a failed save or a rollback has left unsaved.</summary>
/// <remarks>EF Core does not reset a context after a failure. Suppose that a sale meets a concurrency conflict, and the
/// application reloads the product and sells it again, with a new event. The next save would store both events. So the
/// leftover events share the fate of the changes that have failed with them:
/// <list type="bullet">
/// <item>An event that is added again takes the place of its leftover.</item>
/// <item>If the next save repeats all of those changes, it saves the leftovers.</item>
/// <item>If the application has given up all of those changes, the leftovers are dropped.</item>
/// <item>Otherwise nobody can tell which events are meant, so the next save fails.</item>
/// </list>
/// The rule is the same whoever repeats the work: an execution strategy, Polly, or a loop.</remarks>
internal sealed class FailedAttempt
{
    private readonly DbContext _db;
    private readonly List<PendingChange> _changes;
    private readonly HashSet<UnsavedEvent> _unaffected;
    private bool _isReloaded;
    private bool _isAddedAgain;
    private bool _hasLostWrites;

    /// <param name="unaffected">The unsaved events that were added before the attempt began.</param>
    public FailedAttempt(DbContext db, List<UnsavedEvent> leftovers, List<UnsavedEvent> unaffected, bool isConflict)
    {
        (_db, Leftovers, _unaffected, _changes) = (db, leftovers, [.. unaffected], PendingChange.AllOf(db));
        Topic = leftovers[0].Row.Topic;
        if (isConflict)
        {
            db.ChangeTracker.StateChanged += OnStateChanged;
        }
    }

    public enum Verdict
    {
        Save,
        Drop,
        Unclear,
    }

    public List<UnsavedEvent> Leftovers { get; }

    public string Topic { get; }

    /// <summary>True if nothing is left to decide.</summary>
    public bool IsOver => Leftovers is [] && !_isAddedAgain;

    public List<PendingChange> Changes => _changes;

    /// <summary>True if the application has taken back an event, and so has chosen those that remain.</summary>
    public bool IsSortedOut { get; set; }

    /// <summary>True if an execution strategy runs the code of this attempt again, with all its writes.</summary>
    public bool IsRetried { get; set; }

    /// <summary>True if the leftovers announce only changes that are still unsaved. A commit may go without both.
    /// </summary>
    public bool WaitsWithItsChanges => !Leftovers.Exists(one => one.FollowsWrite)
        && PendingChange.CountRepeated(_changes, PendingChange.AllOf(_db)) > 0;

    /// <summary>Drops the leftover that a new event repeats. An equal event also gets its id, so that an inbox skips it
    /// if the failed attempt has committed after all.</summary>
    public void Replace(UnsavedEvent added)
    {
        int equal = Leftovers.FindIndex(added.IsEqualTo);

        // Work that is done again on reloaded data has other values, such as the stock that is left.
        int index = equal < 0 && _isReloaded ? Leftovers.FindIndex(added.HasKeyOf) : equal;
        if (index >= 0)
        {
            added.Row.EventId = index == equal ? Leftovers[index].Row.EventId : added.Row.EventId;
            _db.Entry(Leftovers[index].Row).State = EntityState.Detached;
            Leftovers.RemoveAt(index);
            _isAddedAgain = true;
        }
    }

    /// <summary>Notes that the transaction has taken along the writes that a leftover may announce.</summary>
    public void OnRolledBack(Predicate<UnsavedEvent> isAffected) =>
        _hasLostWrites |= Leftovers.Exists(one => one.FollowsWrite && isAffected(one));

    /// <param name="unsaved">The events of the next save, without the leftovers.</param>
    public Verdict Judge(List<UnsavedEvent> unsaved)
    {
        List<UnsavedEvent> added = unsaved.FindAll(one => !_unaffected.Contains(one));
        bool followsWrite = Leftovers.Exists(one => one.FollowsWrite);
        bool mayBeUndone = followsWrite && _hasLostWrites;
        if (IsSortedOut && !mayBeUndone)
        {
            return Verdict.Save;
        }

        List<PendingChange> now = PendingChange.AllOf(_db);
        int repeated = PendingChange.CountRepeated(_changes, now);
        var types = _changes.Select(change => change.Type).ToHashSet();
        if (Leftovers is [])
        {
            // A second deposit of the same amount has an equal event too, but it also has a row of its own.
            bool hasSimilarWork = repeated == _changes.Count && now.Count(it => types.Contains(it.Type)) > repeated;
            return hasSimilarWork && !_isReloaded && !IsRetried ? Verdict.Unclear : Verdict.Save;
        }

        if (repeated == _changes.Count)
        {
            // Further work can bring further events. Without it, a new event of the same topic may be a repetition.
            bool hasMoreWork = now.Count > repeated && !_isReloaded;
            bool mayRepeat = added.Exists(one => Leftovers.Exists(
                old => hasMoreWork ? old.HasKeyOf(one) : old.Row.Topic == one.Row.Topic));
            bool isRedone = _isAddedAgain || (_isReloaded && added.Count > 0);
            return mayRepeat || isRedone || (mayBeUndone && !IsRetried) ? Verdict.Unclear : Verdict.Save;
        }

        // A similar change without an event of its own may be the old one in a new form, such as a corrected copy.
        bool mayStillHold = (added is [] && now.Exists(change => types.Contains(change.Type)))
            || (followsWrite && !mayBeUndone);
        return repeated > 0 || mayStillHold ? Verdict.Unclear : Verdict.Drop;
    }

    public void End() => _db.ChangeTracker.StateChanged -= OnStateChanged;

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change) => _isReloaded |=
        change is { OldState: EntityState.Modified or EntityState.Deleted, NewState: < EntityState.Deleted };
}
