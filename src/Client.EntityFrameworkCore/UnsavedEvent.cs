namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>An event from its <c>Add</c> until a save has written its row.</summary>
/// <remarks>An event is normally serialized when it is added. The first events of a topic can have to wait for the
/// schema registry. The save then waits for them, and fails if they fail.</remarks>
/// <param name="serialize">Fills the row.</param>
internal sealed class UnsavedEvent(KafkaOutboxRow row, Func<Task> serialize)
{
    private Task _serializing = serialize();

    public KafkaOutboxRow Row => row;

    /// <summary>Completes when the first attempt to fill the row has ended.</summary>
    public Task Serializing => _serializing;

    /// <summary>True if the event was added in the transaction that is open now.</summary>
    public bool IsInTransaction { get; set; }

    /// <summary>True if its transaction had saved changes, and none were pending, when the event was added. It then
    /// may announce those saved changes, and not the ones that are saved together with it.</summary>
    public bool FollowsSave { get; set; }

    /// <summary>True if the running save writes the row.</summary>
    public bool IsBeingWritten { get; set; }

    /// <summary>Waits until the row is filled. After a failure, it tries again.</summary>
    public Task SerializeAsync() =>
        _serializing.IsFaulted || _serializing.IsCanceled ? _serializing = serialize() : _serializing;
}
