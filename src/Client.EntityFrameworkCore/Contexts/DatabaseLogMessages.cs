using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The log messages of the outbox and the inbox.</summary>
internal static partial class DatabaseLogMessages
{
    [LoggerMessage(901, LogLevel.Warning, "For now, {Name} cannot {Action}. It keeps trying")]
    public static partial void Failed(ILogger logger, string name, string action, Exception error);

    [LoggerMessage(902, LogLevel.Information, "Now {Name} can {Action} again")]
    public static partial void Recovered(ILogger logger, string name, string action);

    [LoggerMessage(903, LogLevel.Information, "This instance relays {Name}, with the transactional id {Id}")]
    public static partial void Relaying(ILogger logger, string name, string id);

    [LoggerMessage(
        EventId = 904, Message = "Kafka refuses row {Row} of the outbox, for topic {Topic}. Its key waits: {Reason}")]
    public static partial void Refused(ILogger logger, LogLevel level, long row, string topic, string reason);

    [LoggerMessage(905, LogLevel.Debug, "The lease of the outbox was not released, and expires instead")]
    public static partial void NotReleased(ILogger logger, Exception error);

    [LoggerMessage(
        906, LogLevel.Warning, "A {Context} has ended with an event for topic {Topic} that was never saved, so it is "
        + "not sent. Call SaveChanges on that context after Add, or use AddTo for a context from a factory")]
    public static partial void NeverSaved(ILogger logger, string context, string topic);

    [LoggerMessage(
        907, LogLevel.Warning, "The change tracker of {Context} was cleared or accepted with an unsaved event for "
        + "topic {Topic}, so that event is not sent. If it belongs to saved changes, call SaveChanges first")]
    public static partial void Cleared(ILogger logger, string context, string topic);

    [LoggerMessage(
        908, LogLevel.Warning, "A {Context} does not use the options of its registration, or replaces the services "
        + "with which EF Core saves. The outbox cannot save its events at a commit, or write them last. Pass the "
        + "DbContextOptions of AddDbContext to its constructor")]
    public static partial void WithoutHooks(ILogger logger, string context);

    [LoggerMessage(909, LogLevel.Error, "Saved events are not sent: {Problem}")]
    public static partial void NotRelayed(ILogger logger, string problem);

    [LoggerMessage(
        910, LogLevel.Warning, "A {Context} has saved events to a database that no relay of this process reads. "
        + "That database cannot be reached, so it is unknown whether another process has sent them")]
    public static partial void NotWatched(ILogger logger, string context, Exception error);

    [LoggerMessage(
        911, LogLevel.Warning, "For now, {Name} holds back the rows for partition {Partition}, which takes no writes: "
        + "{Cause}")]
    public static partial void PartitionPaused(ILogger logger, string name, string partition, string cause);

    [LoggerMessage(
        912, LogLevel.Warning, "A {Context} had {Count} unsaved events, the first for topic {Topic}. {Fate}")]
    public static partial void Settled(ILogger logger, string context, int count, string topic, string fate);

    [LoggerMessage(
        913, LogLevel.Warning, "A rollback of {Context} has undone the save of an event for topic {Topic} that was "
        + "added before the transaction or the savepoint, so it is not sent. If it still holds, add it again")]
    public static partial void Undone(ILogger logger, string context, string topic);
}
