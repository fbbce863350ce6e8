namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>A save of a context that has failed. The events that it was the first to try refer to it.</summary>
/// <param name="changes">The number of entities that it would have changed.</param>
internal sealed class FailedSave(int changes)
{
    public int Changes => changes;
}
