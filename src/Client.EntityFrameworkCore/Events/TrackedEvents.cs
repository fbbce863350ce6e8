using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The unsaved events of a context. Each is a row in the change tracker, until a save stores it or one of
/// the rules of docs/develop/outbox.md takes it out.</summary>
/// <remarks>EF Core does not reset a context after a failed save. Suppose that a sale meets a concurrency conflict, and
/// the application reloads the product and sells it again, with a new event. The next save would store both events, so
/// the new one replaces the old one. If the application gives the sale up instead, the old event stays unless it is
/// tied to the product. Only the application knows whether it says "sold" or "a customer has asked".</remarks>
internal sealed class TrackedEvents(DbContext db)
{
    private readonly Dictionary<object, List<UnsavedEvent>> _tied = new(ReferenceEqualityComparer.Instance);

    // The entities of the failed saves that the application has not detached or reloaded since.
    private readonly HashSet<object> _failed = new(ReferenceEqualityComparer.Instance);

    // Reads the tracked entries without detecting changes, and also while the context is being disposed.
    private IUpdateAdapter? _tracker;
    private (StrategyAttempt Attempt, Dictionary<Content, Queue<UnsavedEvent>>? Events) _leftovers;
    private int? _changesOfRetry;
    private int _places;
    private int _undone;
    private bool _hasTakenBack;

    public List<UnsavedEvent> All { get; } = [];

    /// <summary>Returns true if the application has undone a change since it added an untied event. An application
    /// that has taken back another event is trusted to have chosen the rest. A tied event is in doubt if its entity was
    /// reset after a failed save, and has changed again.</summary>
    public bool IsInDoubt(UnsavedEvent one) => one.Entity is null
        ? one.UndoneBefore < _undone && !_hasTakenBack
        : one.IsResetAfterFailure;

    /// <summary>Returns an event that an earlier attempt of the execution strategy has left, if this attempt has added
    /// a different one for the same topic. That may be the same event with a new time or id in its content.</summary>
    public UnsavedEvent? FindRival(StrategyAttempt now)
    {
        HashSet<string> topics = [.. All.Where(one => one.Attempt == now).Select(one => one.Row.Topic)];
        return All.Find(old => now.Repeats(old.Attempt) && topics.Contains(old.Row.Topic));
    }

    public bool IsUnsaved(KafkaOutboxRow row) => db.Entry(row).State == EntityState.Added;

    /// <summary>Returns the application's entities that the next save changes.</summary>
    /// <remarks>A save marks all owned values of a changed entity as modified, without any property. If it fails, a
    /// reload of that entity leaves them so.</remarks>
    public IEnumerable<EntityEntry> Changes() => db.ChangeTracker.Entries().Where(entry =>
        entry is { State: not EntityState.Unchanged, Entity: not KafkaOutboxRow }
        && (entry.State != EntityState.Modified || !entry.Metadata.IsOwned()
            || entry.Properties.Any(property => property.IsModified)));

    /// <returns>The id of the event.</returns>
    public Guid Add(UnsavedEvent added)
    {
        // EF Core does not report a Clear. One row shows it, so that many calls of Add need no quadratic time.
        if (All is [.., var last] && !IsUnsaved(last.Row))
        {
            Refresh();
        }

        if (All is [])
        {
            // A pool removes the handlers of a context, so each use of the context must subscribe again.
            _tracker ??= db.GetService<IUpdateAdapterFactory>().Create();
            db.ChangeTracker.StateChanged -= OnStateChanged;
            db.ChangeTracker.StateChanged += OnStateChanged;
        }

        // The search for a change reads all entities, so it runs once for each save.
        added.FollowsAChange = All is [.., { IsTried: false } previous] ? previous.FollowsAChange : HasAnyChange();
        added.UndoneBefore = _undone;
        if (TakeLeftover(added) is { } old)
        {
            // The old event keeps its id, so that an inbox skips the repetition if the failed attempt has committed.
            added = old.RepeatAs(added);
        }
        else
        {
            db.Add(added.Row);
            added.Place = _places++;
            All.Add(added);
        }

        if (added.Entity is { } entity)
        {
            _tied.TryAdd(entity, []);
            _tied[entity].Add(added);
        }

        return added.Row.EventId;
    }

    public bool Remove(Guid id)
    {
        if (All.Find(one => one.Row.EventId == id) is not { IsStored: false } found || !IsUnsaved(found.Row))
        {
            return false;
        }

        Detach(found.Row);
        _hasTakenBack = true;
        return All.Remove(found);
    }

    /// <summary>Takes out the rows of dropped events, and forgets the events whose rows are saved or gone.</summary>
    /// <remarks>A saved row is detached too. After a rollback, SQLite gives its id to the next row, and EF Core cannot
    /// track two rows with one id.</remarks>
    public void Refresh()
    {
        HashSet<UnsavedEvent> gone =
        [
            .. All.Where(one => one.IsDropped || !IsUnsaved(one.Row)
                || (one.IsReset && db.Entry(one.Entity!).State == EntityState.Unchanged)),
        ];
        All.RemoveAll(gone.Contains);
        foreach (UnsavedEvent one in gone)
        {
            Detach(one.Row);
        }

        if (All is [])
        {
            Forget();
        }
    }

    /// <summary>Returns the events that the context would take with it if it ended now.</summary>
    public IEnumerable<UnsavedEvent> Remaining()
    {
        HashSet<KafkaOutboxRow> rows = All is [] ? [] :
        [
            .. _tracker!.Entries.Where(entry => entry.EntityState == EntityState.Added)
                .Select(entry => entry.ToEntityEntry().Entity).OfType<KafkaOutboxRow>(),
        ];
        return All.Where(
            one => one is { IsDropped: false, IsReset: false, IsStored: false } && rows.Contains(one.Row));
    }

    public void Forget()
    {
        All.Clear();
        _tied.Clear();
        _failed.Clear();
        (_leftovers, _changesOfRetry, _places, _undone, _hasTakenBack) = (default, null, 0, 0, false);
    }

    /// <summary>Counts the changes of a save that follows a failed one. It runs before the application's interceptors,
    /// so that the audit rows which they add to each save do not make a retry look larger.</summary>
    public void OnSaveStarting() =>
        _changesOfRetry = All.Exists(one => one.Failure is not null) ? Changes().Count() : null;

    public void OnSaveFailed()
    {
        if (All is [])
        {
            return;
        }

        List<object> entities = [.. Changes().Select(entry => entry.Entity)];
        FailedSave failure = new(entities.Count);
        _failed.UnionWith(entities);
        All.ForEach(one => one.Failure ??= failure);
    }

    /// <summary>Lets each event that repeats one of a failed save take its place. All must be serialized.</summary>
    /// <returns>The events that were replaced.</returns>
    public List<UnsavedEvent> ReplaceRepeated()
    {
        List<UnsavedEvent> replaced = [];
        if (_changesOfRetry is { } changes)
        {
            foreach (IEnumerable<UnsavedEvent> ofKey in All.GroupBy(one => one.Address))
            {
                ReplaceRepeated(ofKey, changes, replaced);
            }

            All.RemoveAll(replaced.ToHashSet().Contains);
        }

        All.ForEach(one => one.IsCompared = true);
        return replaced;
    }

    // The new events are normally those of one save. They belong to several if saves have failed before they could
    // compare their events, for example in an interceptor.
    private void ReplaceRepeated(IEnumerable<UnsavedEvent> ofKey, int changes, List<UnsavedEvent> replaced)
    {
        List<UnsavedEvent> failed = [.. ofKey.Where(one => one is { IsCompared: true, Failure: not null })];
        foreach (var ofSave in ofKey.Where(one => !one.IsCompared).GroupBy(one => one.Failure))
        {
            List<UnsavedEvent> fresh = [.. ofSave], olds = [];

            // A second deposit of the same amount has an equal event too, but it brings a further change.
            Replace((old, one) => old.HasValueOf(one) && (one.Failure?.Changes ?? changes) <= old.Failure!.Changes);

            // An event from before the first change, such as "started", cannot describe the changes that were undone.
            Replace((old, one) => old.Type == one.Type && old.FollowsAChange && _failed.Count == 0);

            // The stocks 8 and 7 can replace 9 and 8. They keep their own order, although the two 8s are a pair.
            foreach ((UnsavedEvent old, UnsavedEvent one) in olds.OrderBy(old => old.Place).Zip(ofSave.Except(fresh)))
            {
                TakePlace(old, one);
            }

            replaced.AddRange(olds);
            failed.AddRange(ofSave);

            void Replace(Func<UnsavedEvent, UnsavedEvent, bool> repeats) => fresh.RemoveAll(one =>
            {
                int at = failed.FindIndex(old => (old.Entity ?? one.Entity) == one.Entity && repeats(old, one));
                if (at >= 0)
                {
                    olds.Add(failed[at]);
                    failed.RemoveAt(at);
                }

                return at >= 0;
            });
        }
    }

    // A save inserts the rows in the order in which they were tracked. So the new event moves into the old row.
    private void TakePlace(UnsavedEvent old, UnsavedEvent one)
    {
        (KafkaOutboxRow to, KafkaOutboxRow from) = (old.Row, one.Row);
        (to.EventId, to.KeyHash, to.TimestampMs) = (from.EventId, from.KeyHash, from.TimestampMs);
        (to.Value, to.Headers, one.Row, one.Place) = (from.Value, from.Headers, to, old.Place);
        Detach(from);
    }

    /// <summary>Returns the equal event that an earlier attempt of the execution strategy has left, or null. That
    /// attempt may have failed before its save.</summary>
    private UnsavedEvent? TakeLeftover(UnsavedEvent added)
    {
        if (added.Attempt.Cause is not null && _leftovers.Attempt != added.Attempt)
        {
            _leftovers = (added.Attempt, All.Where(old => added.Attempt.Repeats(old.Attempt)).GroupBy(ContentOf)
                .ToDictionary(equal => equal.Key, equal => new Queue<UnsavedEvent>(equal)));
        }

        return _leftovers.Attempt == added.Attempt && _leftovers.Events is { Count: > 0 } events
            && events.TryGetValue(ContentOf(added), out Queue<UnsavedEvent>? equal)
            && equal.TryDequeue(out UnsavedEvent? old) && IsUnsaved(old.Row) ? old : null;

        static Content ContentOf(UnsavedEvent one)
        {
            one.SerializeAsync().GetAwaiter().GetResult();
            return new(one.Address, one.Row.Value is { } value ? Convert.ToBase64String(value) : null);
        }
    }

    // DetectChanges must not run here. It could delete a child that the application has just taken from one parent, and
    // is about to give to another.
    private bool HasAnyChange()
    {
        IEnumerable<IUpdateEntry> entries =
            _tracker!.Entries.Where(entry => entry.EntityType.ClrType != typeof(KafkaOutboxRow));
        return entries.Any(entry => entry.EntityState != EntityState.Unchanged)
            || entries.Any(entry => entry.EntityType.GetFlattenedProperties().Any(it =>
                entry.CanHaveOriginalValue(it)
                && !it.GetValueComparer().Equals(entry.GetCurrentValue(it), entry.GetOriginalValue(it))));
    }

    private void Detach(KafkaOutboxRow row) => db.Entry(row).State = EntityState.Detached;

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        object entity = change.Entry.Entity;
        if (All is [] || entity is KafkaOutboxRow
            || change.NewState is not (EntityState.Detached or EntityState.Unchanged))
        {
            return;
        }

        bool isDetached = change.NewState == EntityState.Detached;
        bool givesUp = isDetached && change.OldState != EntityState.Unchanged && !change.Entry.Metadata.IsOwned();
        _undone += _failed.Remove(entity) || givesUp ? 1 : 0;

        // A reload makes an entity unchanged. But so do a soft delete and a repository's Attach, just before they mark
        // it as modified. So the entity's state at the next save decides.
        foreach (UnsavedEvent one in _tied.GetValueOrDefault(entity)?.Where(one => one.Entity == entity) ?? [])
        {
            (one.IsReset, one.IsResetAfterFailure) = (true, one.Failure is not null);
            one.IsDropped |= isDetached;
            _hasTakenBack |= isDetached || one.Failure is not null;
        }
    }

    private sealed record Content((string Topic, string? Key) Address, string? Value);
}
