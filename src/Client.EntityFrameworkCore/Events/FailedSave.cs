namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A save of a context that has failed. The events that it was the first to try refer to it.</summary>
/// <param name="changes">The number of entities that it would have changed.</param>
internal sealed class FailedSave(int changes, bool isConflict)
{
    public int Changes => changes;

    /// <summary>True if it ended with a concurrency conflict.</summary>
    public bool IsConflict => isConflict;
}
