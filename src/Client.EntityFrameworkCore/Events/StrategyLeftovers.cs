namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The events that the earlier attempts of an execution strategy have left for a retry to add again.</summary>
/// <remarks>An attempt can fail before its save, and the retry runs the same code. So an equal event of the retry
/// replaces the old one without a comparison of their changes.</remarks>
/// <param name="all">The unsaved events of the context.</param>
internal sealed class StrategyLeftovers(StrategyAttempt retry, List<UnsavedEvent> all)
{
    private Dictionary<EventContent, Queue<UnsavedEvent>>? _byContent;

    /// <summary>Returns the leftover that an added event repeats, or null.</summary>
    public UnsavedEvent? TakeEqual(UnsavedEvent added)
    {
        if (added.Attempt != retry)
        {
            return null;
        }

        _byContent ??= all.Where(old => retry.Repeats(old.Attempt)).GroupBy(ContentOf)
            .ToDictionary(equal => equal.Key, equal => new Queue<UnsavedEvent>(equal));
        Queue<UnsavedEvent>? equal = _byContent.Count > 0 ? _byContent.GetValueOrDefault(ContentOf(added)) : null;
        return equal is { Count: > 0 } && equal.Dequeue() is { IsKept: false } leftover ? leftover : null;
    }

    private static EventContent ContentOf(UnsavedEvent one)
    {
        one.SerializeAsync().GetAwaiter().GetResult();
        return one.Content;
    }
}
