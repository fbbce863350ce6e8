using Microsoft.EntityFrameworkCore;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A save with events that did not commit. It recognizes a retry that would commit without those events.
/// </summary>
/// <remarks>That happens if an order hands out its domain events only once, and the first attempt has taken them. It
/// also happens if an event is added before a transaction that is then repeated.</remarks>
/// <param name="HasEarlyEvents">True if an event was added before the transaction began.</param>
internal sealed record UndoneSave(List<PendingChange> Changes, List<UnsavedEvent> Events, bool HasEarlyEvents)
{
    /// <summary>Returns true if a save repeats the changes of this one, and lacks one of its events.</summary>
    public bool IsLostBy(List<PendingChange> now, List<UnsavedEvent> events, bool isInTransaction)
    {
        // The events of further changes must not hide the loss, so only their keys can tell then.
        var keys = events.Select(one => one.Row.KeyHash).ToHashSet();
        bool lacksAnEvent = events.Count < Events.Count
            || (now.Count > Changes.Count
                && Events.Exists(one => one.Row.Key is not null && !keys.Contains(one.Row.KeyHash)));
        return lacksAnEvent && IsRepeatedBy(now, isInTransaction);
    }

    private bool IsRepeatedBy(List<PendingChange> now, bool isInTransaction)
    {
        List<PendingChange> inserts = Changes.FindAll(change => change.State == EntityState.Added);
        return (inserts.Count > 0 && PendingChange.CountRepeated(inserts, now) == inserts.Count)
            || (HasEarlyEvents && isInTransaction && KindsOf(Changes).SetEquals(KindsOf(now)));
    }

    private static HashSet<(object Type, EntityState State)> KindsOf(List<PendingChange> changes) =>
        [.. changes.Select(change => ((object)change.Type, change.State))];
}
