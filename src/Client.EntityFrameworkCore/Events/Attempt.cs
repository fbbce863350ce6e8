using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Remembers the outbox events that a failure has left in a <c>DbContext</c>, together with the changes that
/// failed, and decides whether a later save stores or drops those events.</summary>
/// <remarks>EF Core does not reset a context after a failure. Suppose that a sale meets a concurrency conflict, and the
/// application reloads the product and sells it again, with a new event. The next save would store both events.
/// <para>The rule is that an event shares the fate of its work. The work consists of the changes that were unsaved at
/// the failure, and of what the open transaction had written without an event. The next save looks at that work:</para>
/// <list type="bullet">
/// <item>If the work is done again with a new event, the new event replaces the old one.</item>
/// <item>If the work is still there, the event is saved.</item>
/// <item>If the work is gone, and the event cannot describe an earlier write, the event is dropped.</item>
/// <item>If the save cannot tell which events are meant, the save fails.</item>
/// </list></remarks>
/// <param name="events">The events that the attempt has left unsaved.</param>
/// <param name="earlier">All events that the context had when the attempt ended.</param>
/// <param name="work">The state of the context when the attempt ended.</param>
/// <param name="isSave">False if a query has failed, or if a rollback or a retry has ended the attempt.</param>
internal sealed class Attempt(List<UnsavedEvent> events, IEnumerable<UnsavedEvent> earlier, Work work, bool isSave)
{
    public const string Remedy = "Begin each attempt with ChangeTracker.Clear(), and create the entities and their "
        + "events inside it. Or take back the events that no longer hold, with IOutbox.Remove";

    private readonly HashSet<UnsavedEvent> _earlier = [.. earlier];
    private readonly HashSet<object> _reloaded = new(ReferenceEqualityComparer.Instance);
    private bool _isSortedOut;
    private bool _isRetried;

    private enum Fate
    {
        Saved,
        Dropped,
        Unclear,
    }

    public List<UnsavedEvent> Events => events;

    /// <summary>True if the events describe only changes that are still unsaved. The transaction may then commit
    /// without the events, because it lacks their changes too.</summary>
    public bool CanWait => isSave && work.Writes <= EarlierWrites.Announced;

    /// <summary>True while an execution strategy runs the code of this attempt again.</summary>
    public bool IsRunAgain => _isRetried && work.Strategy is not null && work.Strategy == ExecutionStrategy.Current;

    private bool IsRetriedWithoutAnEvent => IsRunAgain && events.Exists(one => one.Strategy != work.Strategy);

    /// <summary>Returns true if an event was added after this attempt.</summary>
    public bool Precedes(UnsavedEvent one) => !_earlier.Contains(one);

    /// <summary>Notes that an execution strategy is about to run its code again.</summary>
    public void OnRetrying() => _isRetried = true;

    /// <summary>Notes that the application has reset the update or the delete of an entity.</summary>
    public void OnReloaded(object entity) => _reloaded.Add(entity);

    /// <summary>Forgets an event that the application has taken back. The application has then chosen the events that
    /// remain, so the save does not ask which of them belong to the remaining changes.</summary>
    public void TakeBack(Guid id) => _isSortedOut |= events.RemoveAll(one => one.Row.EventId == id) > 0;

    /// <summary>Returns the old event that an execution strategy adds again, and unbinds that event. It keeps its id,
    /// so that an inbox skips the repetition if the failed attempt has committed after all.</summary>
    public UnsavedEvent? TakeRepeated(UnsavedEvent added)
    {
        foreach (UnsavedEvent old in events.Where(one => one.Strategy == work.Strategy))
        {
            old.SerializeAsync().GetAwaiter().GetResult();
            if (old.IsEqualTo(added) && events.Remove(old))
            {
                return old;
            }
        }

        return null;
    }

    /// <summary>Applies the rule before a save.</summary>
    /// <param name="all">The events of the save. Those that must not be sent are removed from this list.</param>
    /// <param name="now">The state of the context at the save.</param>
    /// <param name="notices">Receives what the log must say about an event.</param>
    /// <returns>True if all events of this attempt are dropped.</returns>
    /// <exception cref="InvalidOperationException">It is not clear which events the application means.</exception>
    public bool Settle(List<UnsavedEvent> all, Work now, List<(EventNotice, UnsavedEvent)> notices)
    {
        (List<UnsavedEvent> left, List<UnsavedEvent> added) = ([.. events], all.FindAll(Precedes));
        bool hasNewEvents = added.Count > 0;
        Work.Difference difference = work.CompareTo(now, _reloaded, events.Count);

        // An equal event alone does not prove a repetition. A second deposit of the same amount has an equal event too,
        // but it also brings a further change.
        bool isRepeated = difference.IsReloaded || (!difference.HasMore && (isSave || work.Changes.Count > 0));
        if (isRepeated)
        {
            Replace((old, one) => old.IsEqualTo(one), difference.IsReloaded ? null : EventNotice.Replaced);
        }

        // Work that is done again on a reloaded row has other values, such as the stock that is left. So a new event
        // with the same topic, key and type replaces the old one, even if their content differs. That does not hold if
        // an insert of the failed attempt is still there, because the old event may belong to that insert.
        bool isRedone = difference is { IsReloaded: true, KeepsAnInsert: false };
        if (isRedone && left.Count(old => added.Exists(old.IsLike)) <= added.Count)
        {
            Replace((old, one) => old.IsLike(one), EventNotice.Replaced);
        }

        int dropped = 0;
        var topics = added.Select(one => one.Row.Topic).ToHashSet();
        foreach (UnsavedEvent old in left)
        {
            // If only a query has failed, the event is saved. A failed query undoes nothing, and most applications that
            // catch its error simply go on.
            bool isRunAgain = IsRunAgain && old.Strategy == work.Strategy;
            bool hasFailed = isSave || isRunAgain || old.IsUndone;
            Fate fate = hasFailed ? FateOf(old, difference, now, hasNewEvents) : Fate.Saved;

            // A new event for the same topic (a rival) may be a repetition of this one, with a new time or id in its
            // content.
            bool hasRival = fate != Fate.Dropped && topics.Contains(old.Row.Topic);
            bool isSameCode = hasFailed && work.Changes.Count > 0 && (isRepeated || old.IsUndone);
            bool isUnclear = hasRival && (isRunAgain || isRedone || (isSameCode && added.Exists(old.IsLike)));
            if (fate == Fate.Unclear || isUnclear)
            {
                throw new InvalidOperationException($"The context still has an event for '{old.Row.Topic}' from a "
                    + $"failed attempt, and it is not clear whether this save should send it. {Remedy}. If all "
                    + "events still hold, take them back and add them again");
            }

            if (fate == Fate.Dropped)
            {
                dropped += all.Remove(old) ? 1 : 0;
                notices.Add((EventNotice.Dropped, old));
            }
            else if (hasFailed ? hasRival || difference.HasOtherValues : hasRival && isRepeated)
            {
                notices.Add((EventNotice.Kept, old));
            }
        }

        return dropped == events.Count;

        void Replace(Func<UnsavedEvent, UnsavedEvent, bool> repeats, EventNotice? notice)
        {
            foreach (UnsavedEvent one in added.ToList())
            {
                if (left.Find(old => repeats(old, one)) is { } old)
                {
                    _ = (left.Remove(old), added.Remove(one), all.Remove(one));
                    all[all.IndexOf(old)] = one;
                    notices.AddRange(notice is { } text ? [(text, old)] : []);
                }
            }
        }
    }

    /// <summary>Applies the rule after the events have left the context, by a <c>Clear</c> or with a save that was
    /// undone. Returns true if a save does their work again.</summary>
    /// <exception cref="InvalidOperationException">The save has fewer events. That happens if an order hands out its
    /// domain events only once, and the first attempt has taken them.</exception>
    public bool IsRepeatedBy(Work now, List<UnsavedEvent> all)
    {
        if (events is [{ IsWritten: true }, ..] && work.Part is { IsOpen: true })
        {
            return false;
        }

        bool isRepeated = events is [] || all.Contains(events[0]) || IsRetriedWithoutAnEvent
            || work.AreObjectsIn(now, IsRunAgain);
        return isRepeated && all.Count < events.Count ? throw WouldBeLost() : isRepeated;
    }

    /// <summary>Checks at a commit for events whose save was undone. An event that was added before the execution
    /// strategy, the savepoint or the transaction began is not added again when the application repeats the code after
    /// that point, so its work could commit without it.</summary>
    /// <returns>An event to warn of, because its work may commit without it; or null.</returns>
    /// <exception cref="InvalidOperationException">The work of an event would commit without it.</exception>
    public UnsavedEvent? CheckCommit()
    {
        List<UnsavedEvent> undone = events.FindAll(one => one.IsWritten && work.Part is { IsUndone: true });
        if (IsRetriedWithoutAnEvent || undone.Exists(FollowsAnOpenWrite))
        {
            throw WouldBeLost();
        }

        return undone.Find(
            one => one.Part is { IsOpen: true, MayLackAnEvent: true } || (one.Part is null && work.Changes is []));
    }

    private static bool FollowsAnOpenWrite(UnsavedEvent one) =>
        one is { Follows: not EarlierWrites.None, Part.IsOpen: true };

    private InvalidOperationException WouldBeLost() => new("A failure or a rollback has undone an event for "
        + $"'{events[0].Row.Topic}'. This attempt would commit without it. {Remedy}");

    private Fate FateOf(UnsavedEvent one, Work.Difference difference, Work now, bool hasNewEvents)
    {
        // A rollback has undone all work of the event. But if the application then asks for a save that has nothing
        // else to write, it may mean this very event, such as one that a catch block has added before the rollback.
        if (one.IsUndone && difference.Remaining == 0)
        {
            bool isAskedFor = work.Changes is [] && now is { Part: null, Changes: [] } && !hasNewEvents;
            return isAskedFor ? Fate.Unclear : Fate.Dropped;
        }

        // A rollback has undone the writes of the transaction, but EF Core keeps the unsaved changes. The event may
        // describe either, so the save cannot decide.
        if (one.Part is { HasLostWrites: true } && !IsRunAgain && (now.Part is null || !now.HasWrittenSince(work)))
        {
            return Fate.Unclear;
        }

        if (difference.GivenUp is [] || (_isSortedOut && work.ChangeOf(one.Value) is null))
        {
            return Fate.Saved;
        }

        // If the event's value is one of the changed entities, the event belongs to that entity's change, and is saved
        // only if that change is.
        if (work.ChangeOf(one.Value) is { } own)
        {
            return now.Find(own) is null ? Fate.Dropped : Fate.Saved;
        }

        // An event that needs a generated id is added after the save of its entity, so it may describe that save. Even
        // in a loop of like saves, it may do so if it came before the next change. Only for an update does the order
        // tell nothing, because EF Core notices an update at the save.
        bool isOfEarlierWrite = !work.StandsAlone || one.Follows == EarlierWrites.Unannounced
            || (one.Follows != EarlierWrites.None && work.Changes.Exists(it => it.State != EntityState.Modified));

        // A similar change or a statement without a new event may be the failed change in a new form.
        bool isInNewForm = (difference.HasSimilar || now.HasWrittenSince(work)) && !hasNewEvents;

        // If a part of the work is left, the event may describe that part or the one that is gone.
        return difference.Remaining > 0 || isOfEarlierWrite || isInNewForm ? Fate.Unclear : Fate.Dropped;
    }
}
