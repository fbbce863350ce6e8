namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The attempts of one context that have not committed.</summary>
internal sealed class Attempts
{
    // Only this many past attempts are kept. Each refers to its entities, and a long import with many saves in one
    // transaction must not keep all of them in memory.
    private const int MaxPast = 32;

    /// <summary>The attempts that have failed since the last save began. Their events are still unsaved.</summary>
    public List<Attempt> Failed { get; } = [];

    /// <summary>The attempts whose events were cleared or dropped, and the saves of the open transaction.</summary>
    public List<Attempt> Past { get; } = [];

    public IEnumerable<Attempt> All => Failed.Concat(Past);

    public void Remember(Attempt attempt)
    {
        Past.Add(attempt);
        Past.RemoveRange(0, Math.Max(0, Past.Count - MaxPast));
    }

    public void OnCleared()
    {
        Failed.ForEach(Remember);
        Failed.Clear();
    }

    /// <summary>Decides before a save which events of earlier attempts it stores, by the rule that <c>Attempt</c>
    /// describes. If that rule fails the save, no attempt has changed.</summary>
    /// <param name="events">The events of the save. Those that must not be sent are removed from this list.</param>
    /// <returns>What the log must say.</returns>
    public List<(EventNotice Notice, UnsavedEvent Event)> Settle(List<UnsavedEvent> events, Work now)
    {
        List<(EventNotice, UnsavedEvent)> notices = [];
        List<Attempt> dropped = [.. Enumerable.Reverse(Failed).Where(attempt => attempt.Settle(events, now, notices))];
        Past.FindAll(attempt => attempt.IsRepeatedBy(now, events)).ForEach(attempt => Past.Remove(attempt));
        dropped.ForEach(Remember);
        Failed.Clear();

        // An event whose work has outlived its transaction now belongs to the transaction of this save.
        events.FindAll(one => one.IsUndone).ForEach(one => one.Part = now.Part);
        return notices;
    }
}
