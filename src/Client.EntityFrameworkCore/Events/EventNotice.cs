namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The text of the log for events whose fate the outbox had to decide.</summary>
internal sealed record EventNotice(string Text)
{
    public static readonly EventNotice Dropped =
        new("They are dropped, because their work was rolled back, or given up after a failure");

    public static readonly EventNotice Replaced =
        new("Their work was done again after a failure, so the new events are sent in their place");

    public static readonly EventNotice Kept = new(
        "They are sent, although their work has changed since they were added. If an event no longer "
        + "holds, take it back with IOutbox.Remove");
}
