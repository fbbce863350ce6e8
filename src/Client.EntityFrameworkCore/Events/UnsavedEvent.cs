using Microsoft.EntityFrameworkCore.Storage;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An event from its <c>Add</c> until a save has written its row.</summary>
/// <remarks>An event is normally serialized when it is added. The first events of a topic can have to wait for the
/// schema registry. The save then waits for them, and fails if they fail.</remarks>
/// <param name="serialize">Fills the row.</param>
internal sealed class UnsavedEvent(KafkaOutboxRow row, object? value, Func<Task> serialize)
{
    private Task _serializing = serialize();

    public KafkaOutboxRow Row => row;

    public object? Value => value;

    /// <summary>Completes when the first attempt to fill the row has ended.</summary>
    public Task Serializing => _serializing;

    /// <summary>The part of a transaction in which the event was added, or null.</summary>
    public TransactionPart? Part { get; set; }

    /// <summary>The execution strategy whose code has added the event, or null.</summary>
    public ExecutionStrategy? Strategy { get; } = ExecutionStrategy.Current;

    /// <summary>The write that came directly before the event, or <c>None</c> if a further change lay in between.
    /// </summary>
    public EarlierWrites Follows { get; set; }

    /// <summary>True once a save has written the row. After <c>SaveChanges(false)</c>, the event stays in its list, as
    /// the changes stay in the tracker.</summary>
    public bool IsWritten { get; set; }

    /// <summary>True if a rollback has undone the part in which the event was added.</summary>
    public bool IsUndone => Part is { IsUndone: true };

    public bool IsLike(UnsavedEvent other) => HasKeyOf(other) && value?.GetType() == other.Value?.GetType();

    public bool IsEqualTo(UnsavedEvent other) => HasKeyOf(other) && AreEqual(row.Value, other.Row.Value);

    /// <summary>Waits until the row is filled. After a failure, it tries again.</summary>
    public Task SerializeAsync() =>
        _serializing.IsFaulted || _serializing.IsCanceled ? _serializing = serialize() : _serializing;

    private bool HasKeyOf(UnsavedEvent other) => row.Topic == other.Row.Topic && AreEqual(row.Key, other.Row.Key);

    private static bool AreEqual(byte[]? one, byte[]? other) =>
        (one is null) == (other is null) && one.AsSpan().SequenceEqual(other);
}
