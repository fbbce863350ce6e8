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
        908, LogLevel.Warning, "A {Context} does not use the options of its registration, or replaces the services "
        + "with which EF Core saves. The outbox cannot save or check its events at a commit, or write them last. "
        + "Pass the DbContextOptions of AddDbContext to its constructor")]
    public static partial void WithoutHooks(ILogger logger, string context);

    [LoggerMessage(909, LogLevel.Error, "Saved events are not sent: {Problem}")]
    public static partial void NotRelayed(ILogger logger, string problem);

    [LoggerMessage(
        910, LogLevel.Warning, "A {Context} has saved events to a database that no relay of this process reads. "
        + "Its table KafkaOutboxLease cannot be read, so it is unknown whether another process sends them")]
    public static partial void NotWatched(ILogger logger, string context, Exception error);

    [LoggerMessage(
        911, LogLevel.Warning, "For now, {Name} holds back the rows for partition {Partition}, which takes no writes: "
        + "{Cause}")]
    public static partial void PartitionPaused(ILogger logger, string name, string partition, string cause);

    [LoggerMessage(
        914, LogLevel.Information, "A {Context} has added {Count} events of a failed save again, the first for topic "
        + "{Topic}. Only the new ones are sent")]
    public static partial void Replaced(ILogger logger, string context, int count, string topic);

    [LoggerMessage(
        915, LogLevel.Information, "A {Context} has dropped an event for topic {Topic}, because the {Entity} to which "
        + "it is tied was {Reason}")]
    public static partial void Dropped(ILogger logger, string context, string topic, string entity, string reason);
}
