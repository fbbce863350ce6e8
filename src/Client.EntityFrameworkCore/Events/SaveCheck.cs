namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Decides whether the work has changed under an event of one save.</summary>
/// <remarks>Two imports detach a duplicate row and save again. The event of one says "new" and must go, and the event
/// of the other says "received" and must stay. They make the same calls, so the save of both is refused until they say
/// which they mean. docs/internals/client.md lists the rules.</remarks>
internal sealed class SaveCheck
{
    private static readonly RowId AnyTie = RowId.OfEntity(new());

    private readonly ChangeSet _save;
    private readonly DiscardedChanges.Discard? _discard;
    private readonly Dictionary<FailedSave, string?> _differences = [];

    // The moment of the newest event for each topic and each content, by the entity to which it is tied.
    private readonly Dictionary<(object TopicOrContent, RowId? Tie), long> _newest = [];

    /// <param name="events">The events of the save, after those of a retry have replaced the old ones.</param>
    /// <param name="discard">The latest discarded change whose row the save does not write, or null.</param>
    public SaveCheck(List<UnsavedEvent> events, ChangeSet save, DiscardedChanges.Discard? discard)
    {
        _save = save;
        _discard = discard;
        foreach (UnsavedEvent one in events.OrderBy(one => one.FirstAddedAt))
        {
            foreach (RowId? tie in (RowId?[])[one.TiedRow, AnyTie])
            {
                _newest[(one.Row.Topic, tie)] = one.FirstAddedAt;
                _newest[(one.Content, tie)] = one.FirstAddedAt;
            }
        }
    }

    /// <summary>Describes why an event may no longer be true, or returns null.</summary>
    /// <param name="isChosen">True if the application has removed another event since the last failure, and so has
    /// chosen to leave this one.</param>
    public string? FindCause(UnsavedEvent one, bool isChosen)
    {
        if (one.IsKept)
        {
            return null;
        }

        return isChosen
            ? EqualEvent(one)
            : one.Rollback?.Cause ?? Reattachment(one) ?? EqualEvent(one) ?? Discard(one) ?? Difference(one)
                ?? OtherEvent(one);
    }

    private static string? Reattachment(UnsavedEvent one) => one.Tie == TieState.Reattached
        ? $"the {one.Entity!.GetType().Name} to which it is tied was detached, and attached again without a query"
        : null;

    private static string Interruption(UnsavedEvent one) =>
        one.Failure?.Outcome ?? "an attempt of the execution strategy has failed";

    private string? Discard(UnsavedEvent one) =>
        !one.DescribesItsEntity && _discard?.At > one.AddedAt ? _discard.Cause : null;

    private string? Difference(UnsavedEvent one)
    {
        if (one.Failure is not { } failure)
        {
            return null;
        }

        string? difference = one.DescribesItsEntity
            ? failure.Changes.DescribeDifference(_save, one.TiedRow)
            : DifferenceOfAllRows(failure);
        return difference is null ? null : $"{failure.Outcome}, and {difference}";
    }

    private string? DifferenceOfAllRows(FailedSave failure) => _differences.TryGetValue(failure, out string? known)
        ? known
        : _differences[failure] = failure.Changes.DescribeDifference(_save);

    private string? EqualEvent(UnsavedEvent one) =>
        HasNewer(one, one.Content, tie: null) || HasNewer(one, one.Content, one.TiedRow ?? AnyTie)
            ? $"{Interruption(one)}, and an equal event was added, which may be a retry or further work"
            : null;

    private string? OtherEvent(UnsavedEvent one) =>
        HasNewer(one, one.Row.Topic, one.DescribesItsEntity ? one.TiedRow : AnyTie)
            ? $"{Interruption(one)}, and a different event was added for that topic, which may be meant to replace it"
            : null;

    private bool HasNewer(UnsavedEvent one, object topicOrContent, RowId? tie) =>
        _newest.GetValueOrDefault((topicOrContent, tie)) > one.InterruptedAt;
}
