using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>What the log says about events whose fate the outbox had to decide.</summary>
internal sealed record EventNotice(LogLevel Level, string Text)
{
    public static readonly EventNotice RolledBack =
        new(LogLevel.Information, "They are dropped, because their transaction was rolled back");

    public static readonly EventNotice Dropped =
        new(LogLevel.Warning, "They are dropped, because their changes were given up after a failure");

    public static readonly EventNotice Replaced = new(
        LogLevel.Warning, "Equal events were added after a failure, with no further work, and are sent in their place");

    public static readonly EventNotice Kept = new(
        LogLevel.Warning, "They are sent, although their work has changed since they were added. If an event no longer "
        + "holds, take it back with IOutbox.Remove");
}
