namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An event from its <c>Add</c> until a save has stored its row.</summary>
/// <remarks>An event is normally serialized when it is added. The first events of a topic can have to wait for the
/// schema registry. The save then waits for them, and fails if they fail.</remarks>
/// <param name="type">The class of the event's value.</param>
/// <param name="serialize">Fills the row.</param>
internal sealed class UnsavedEvent(KafkaOutboxRow row, Type? type, Func<Task> serialize)
{
    public KafkaOutboxRow Row { get; set; } = row;

    /// <summary>Orders the rows as a save inserts them.</summary>
    public int Place { get; set; }

    public Type? Type => type;

    /// <summary>The latest attempt to fill the row.</summary>
    public Task Serializing { get; private set; } = serialize();

    /// <summary>The entity to which the application has tied the event, or null.</summary>
    public object? Entity { get; set; }

    /// <summary>The transaction in which the event was added, or null.</summary>
    public AppTransaction? Transaction { get; set; }

    public StrategyAttempt Attempt { get; private set; } = StrategyAttempt.Current;

    /// <summary>True if the context had unsaved changes when the event was added.</summary>
    public bool FollowsAChange { get; set; }

    /// <summary>The number of changes that the application had undone when it added the event.</summary>
    public int UndoneBefore { get; set; }

    /// <summary>True if a savepoint was created after the event was added.</summary>
    public bool PrecedesASavepoint { get; set; }

    /// <summary>The first save that has failed to store the event, or null.</summary>
    public FailedSave? Failure { get; set; }

    /// <summary>True once a save has compared the event with those of earlier saves that failed.</summary>
    public bool IsCompared { get; set; }

    /// <summary>True if the entity of a tied event has become unchanged or detached.</summary>
    public bool IsReset { get; set; }

    /// <summary>True if that happened after a save had failed to store the event.</summary>
    public bool IsResetAfterFailure { get; set; }

    /// <summary>True if a tied event is dropped, whatever becomes of its entity.</summary>
    public bool IsDropped { get; set; }

    /// <summary>True once a save has stored the row. After <c>SaveChanges(false)</c>, the row stays in the change
    /// tracker, as the application's changes do.</summary>
    public bool IsStored { get; set; }

    public bool IsTried => IsStored || Failure is not null;

    /// <summary>The topic and the key, as text that can be compared.</summary>
    public (string Topic, string? Key) Address => (Row.Topic, Row.Key is null ? null : Convert.ToBase64String(Row.Key));

    public bool HasValueOf(UnsavedEvent other) =>
        (Row.Value is null) == (other.Row.Value is null) && Row.Value.AsSpan().SequenceEqual(other.Row.Value);

    /// <summary>Makes this event stand for an equal one that was just added, and returns it.</summary>
    public UnsavedEvent RepeatAs(UnsavedEvent added)
    {
        (Entity, Transaction, Attempt) = (added.Entity, added.Transaction, added.Attempt);
        (FollowsAChange, UndoneBefore, Failure) = (added.FollowsAChange, added.UndoneBefore, null);
        (IsCompared, IsDropped, IsStored, PrecedesASavepoint) = (true, false, false, false);
        (IsReset, IsResetAfterFailure) = (false, false);
        return this;
    }

    /// <summary>Waits until the row is filled. After a failure, it tries again.</summary>
    public Task SerializeAsync() =>
        Serializing.IsFaulted || Serializing.IsCanceled ? Serializing = serialize() : Serializing;
}
