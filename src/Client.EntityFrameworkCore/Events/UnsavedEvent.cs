using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An event from its <c>Add</c> until a save has stored its row, with all that has happened to it since.
/// </summary>
/// <remarks>Its moments are those of the clock of <see cref="TrackedEvents"/>.
/// <para>An event is normally serialized when it is added. The first events of a topic can have to wait for the
/// schema registry. The save then waits for them, and fails if they fail.</para></remarks>
/// <param name="type">The class of the event's value.</param>
/// <param name="tiedTo">The entry to which the application has tied the event, or null.</param>
/// <param name="serialize">Fills the row.</param>
internal sealed class UnsavedEvent(KafkaOutboxRow row, Type type, EntityEntry? tiedTo, Func<Task> serialize)
{
    public KafkaOutboxRow Row => row;

    public Type Type => type;

    /// <summary>The latest attempt to fill the row.</summary>
    public Task Serializing { get; private set; } = serialize();

    /// <summary>The content that a retry must repeat. The row must be filled.</summary>
    public EventContent Content => field ??= EventContent.Of(row);

    /// <summary>The moment of the first <c>Add</c>. The repetition of a retry does not change it.</summary>
    public long FirstAddedAt { get; private set; }

    public long AddedAt { get; private set; }

    /// <summary>The application's transaction in which the event was added, or null.</summary>
    public AppTransaction? Transaction { get; private set; }

    public StrategyAttempt Attempt { get; private set; }

    public object? Entity { get; private set; } = tiedTo?.Entity;

    public RowId? TiedRow => Entity is null ? null : RowId.OfEntity(Entity);

    public TieState Tie { get; private set; } = tiedTo is null ? TieState.Untied : TieState.Tied;

    /// <summary>True if the tied entity had changes of its own when the event was added, or when its save failed.
    /// Otherwise the event describes something else, such as a child of that entity.</summary>
    public bool DescribesItsEntity { get; private set; } =
        tiedTo?.State is EntityState.Added or EntityState.Modified or EntityState.Deleted;

    public bool IsKept { get; private set; }

    /// <summary>The moment at which the latest save of the event has ended, or null.</summary>
    public long? TriedAt { get; private set; }

    /// <summary>True once a save has stored the row. After <c>SaveChanges(false)</c>, the row stays in the change
    /// tracker, as the application's changes do.</summary>
    public bool IsStored { get; private set; }

    /// <summary>True if a save has stored the row, and no rollback is known to have undone that.</summary>
    public bool IsInDatabase { get; private set; }

    /// <summary>The first save that has failed since the event was added or has passed a check, or null.</summary>
    public FailedSave? Failure { get; private set; }

    /// <summary>The moment from which a retry may add the event again, because a save or an attempt of the execution
    /// strategy has failed. Null before that.</summary>
    public long? InterruptedAt { get; private set; }

    public Rollback? Rollback { get; private set; }

    /// <summary>True if something has happened that the next save must check.</summary>
    public bool NeedsCheck =>
        InterruptedAt is not null || Rollback is not null || Tie is not (TieState.Untied or TieState.Tied);

    public void OnAdded(long now, AppTransaction? transaction, StrategyAttempt attempt)
    {
        FirstAddedAt = now;
        AddedAt = now;
        Transaction = transaction;
        Attempt = attempt;
    }

    /// <summary>Returns true if the event's tie drops it.</summary>
    public bool IsDropped(Func<object, EntityState> stateOf) => Tie switch
    {
        TieState.Detached => true,

        // EF Core also reports a reset if a reload brings newer values to an entity that had no changes.
        TieState.Reset => DescribesItsEntity && stateOf(Entity!) == EntityState.Unchanged,
        _ => false,
    };

    /// <param name="isDropped">True if the tie has already dropped the event. The application has then given it up,
    /// unless it changes or attaches that entity again before the save.</param>
    public void Keep(bool isDropped)
    {
        IsKept = true;
        if (!isDropped)
        {
            Entity = null;
            Tie = TieState.Untied;
        }
    }

    /// <summary>Forgets what has happened, because a save has found that the event still fits its changes.</summary>
    public void OnChecked()
    {
        Failure = null;
        InterruptedAt = null;
        Rollback = null;
        Entity = IsKept ? null : Entity;
        Tie = Entity is null ? TieState.Untied : TieState.Tied;
    }

    public void OnTried(long now) => TriedAt = now;

    public void OnSaveFailed(FailedSave failure)
    {
        Failure = failure;
        InterruptedAt ??= failure.At;
        DescribesItsEntity |= TiedRow is { } tied && failure.Changes.Writes(tied);
    }

    public void OnStored(long now)
    {
        TriedAt = now;
        IsStored = true;
        IsInDatabase = true;
    }

    public void OnRollback(Rollback rollback)
    {
        bool wasTried = TriedAt > rollback.Since;
        IsInDatabase &= !wasTried;

        // After only failed or unaccepted saves of the event, the context still has all of its work.
        if (rollback.HasUntrackedWrites || !wasTried)
        {
            Rollback ??= rollback;
        }
    }

    /// <summary>Notes that an execution strategy has begun to run its code again.</summary>
    public void OnRetry(StrategyAttempt retry, long now)
    {
        if (retry.Repeats(Attempt))
        {
            InterruptedAt ??= now;
        }
        else if (Rollback is not null && retry.Repeats(Rollback.Attempt))
        {
            // The event is older than the strategy, so nobody adds it again, but the retry repeats the undone work.
            Rollback = null;
        }
    }

    /// <summary>Makes the event unsaved again, because a rollback has undone its save.</summary>
    public void Restore(Rollback rollback, long now)
    {
        row.Id = 0;
        AddedAt = now;
        IsStored = false;
        IsInDatabase = false;
        Rollback = rollback;
    }

    public void OnEntityReset() => Tie = Tie == TieState.Tied ? TieState.Reset : Tie;

    public void OnEntityDetached() => Tie = TieState.Detached;

    public void OnRowAttached(object entity)
    {
        Entity = entity;
        Tie = TieState.Reattached;
    }

    /// <summary>Makes this event stand for an equal one that a retry has added. It keeps its row, because a save
    /// inserts the rows in the order in which they were tracked.</summary>
    public void RepeatAs(UnsavedEvent added)
    {
        AddedAt = added.AddedAt;
        Transaction = added.Transaction;
        Attempt = added.Attempt;
        Entity = added.Entity;
        Tie = added.Tie;
        DescribesItsEntity = added.DescribesItsEntity;
        TriedAt = added.TriedAt;
        IsStored = false;
        IsInDatabase = false;
        Failure = added.Failure;
        InterruptedAt = added.InterruptedAt;
        Rollback = added.Rollback;
    }

    /// <summary>Takes the id, the time and the headers of an equal event whose id the application already has.
    /// </summary>
    public void TakeIdentityOf(UnsavedEvent added)
    {
        row.EventId = added.Row.EventId;
        row.KeyHash = added.Row.KeyHash;
        row.TimestampMs = added.Row.TimestampMs;
        row.Headers = added.Row.Headers;
    }

    /// <summary>Waits until the row is filled. After a failure, it tries again.</summary>
    public Task SerializeAsync()
    {
        if (Serializing.IsFaulted || Serializing.IsCanceled)
        {
            Serializing = serialize();
        }

        return Serializing;
    }
}
