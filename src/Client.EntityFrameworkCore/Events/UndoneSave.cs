using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A save with events that did not commit. It recognizes a retry that would commit without those events.
/// </summary>
/// <remarks>That happens if an order hands out its domain events only once, and the first attempt has taken them. It
/// also happens if an event is added before an execution strategy whose transaction is then repeated.</remarks>
/// <param name="RetriedBy">The strategy that ran the save, if one of its events was added before that began.</param>
internal sealed record UndoneSave(List<PendingChange> Changes, List<UnsavedEvent> Events, ExecutionStrategy? RetriedBy)
{
    public const int MaxRemembered = 64;

    /// <summary>True if the strategy is repeating its code now, which does not add all of the events.</summary>
    public bool IsBeingRetried => RetriedBy is not null && RetriedBy == ExecutionStrategy.Current;

    /// <summary>Returns true if a save repeats the changes of this one, and lacks one of its events.</summary>
    public bool IsLostBy(List<PendingChange> now, List<UnsavedEvent> events)
    {
        // The events of further changes must not hide the loss, so only their keys can tell then.
        var keys = events.Select(one => one.Row.KeyHash).ToHashSet();
        bool lacksAnEvent = events.Count < Events.Count
            || (now.Count > Changes.Count
                && Events.Exists(one => one.Row.Key is not null && !keys.Contains(one.Row.KeyHash)));
        return lacksAnEvent && IsRepeatedBy(now);
    }

    private bool IsRepeatedBy(List<PendingChange> now)
    {
        List<PendingChange> inserts = Changes.FindAll(change => change.State == EntityState.Added);
        return (inserts.Count > 0 && PendingChange.CountRepeated(inserts, now) == inserts.Count)
            || (IsBeingRetried && KindsOf(Changes).SetEquals(KindsOf(now)));
    }

    private static HashSet<(object Type, EntityState State)> KindsOf(List<PendingChange> changes) =>
        [.. changes.Select(change => ((object)change.Type, change.State))];
}
