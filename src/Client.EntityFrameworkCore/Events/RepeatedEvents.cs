namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Recognizes the events that the retry of a failed save has added again.</summary>
/// <remarks>Suppose that a sale meets a concurrency conflict, and the application reloads the product and sells it
/// again, with an equal event. The next save would store both events, so the new one replaces the old one.</remarks>
internal static class RepeatedEvents
{
    /// <summary>Pairs each new event with the equal event of a failed save that it repeats.</summary>
    /// <remarks>The new events are normally those of the current save. They belong to several saves if some have failed
    /// before their check, for example in an interceptor. The caller must apply each pair before it takes the next one,
    /// because a repeated event can be repeated again.</remarks>
    public static IEnumerable<(UnsavedEvent Old, UnsavedEvent New)> Pair(List<UnsavedEvent> all, ChangeSet current)
    {
        Dictionary<(EventContent, RowId?), Queue<UnsavedEvent>> failed = [];
        var saves = all.Where(one => one is { IsKept: false, IsInDatabase: false }).GroupBy(one => one.Failure)
            .OrderBy(save => save.Key?.At ?? long.MaxValue);
        foreach (IGrouping<FailedSave?, UnsavedEvent> save in saves)
        {
            Dictionary<FailedSave, bool> isRetryOf = [];
            List<UnsavedEvent> standing = [];
            foreach (UnsavedEvent one in save)
            {
                UnsavedEvent? old = Take(one, one.TiedRow) ?? Take(one, tie: null);
                standing.Add(old ?? one);
                if (old is not null)
                {
                    yield return (old, one);
                }
            }

            foreach (UnsavedEvent one in standing)
            {
                failed.TryAdd((one.Content, one.TiedRow), []);
                failed[(one.Content, one.TiedRow)].Enqueue(one);
            }

            UnsavedEvent? Take(UnsavedEvent one, RowId? tie) =>
                failed.GetValueOrDefault((one.Content, tie)) is { } equal && equal.TryPeek(out UnsavedEvent? first)
                && one.FirstAddedAt > first.InterruptedAt && IsRetryOf(first.Failure!)
                    ? equal.Dequeue()
                    : null;

            bool IsRetryOf(FailedSave failure) => isRetryOf.TryGetValue(failure, out bool known)
                ? known
                : isRetryOf[failure] = failure.Changes.CanBeRetriedBy(save.Key?.Changes ?? current);
        }
    }
}
