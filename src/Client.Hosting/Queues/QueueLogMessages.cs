using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>The log messages of queue workers. Their ids continue those of <see cref="ServiceLogMessages"/>, and are
/// never reused.</summary>
internal static partial class QueueLogMessages
{
    [LoggerMessage(30, LogLevel.Information, "Consuming {Topics} in share group {Group}")]
    public static partial void Subscribed(ILogger logger, IReadOnlyList<string> topics, string group);

    [LoggerMessage(32, LogLevel.Error, "The record at {Partition} offset {Offset} is given up after attempt {Attempt}. "
        + "Its dead letter is in {Topic}")]
    public static partial void GivenUp(
        ILogger logger, TopicPartition partition, long offset, int attempt, string topic, Exception? error);

    [LoggerMessage(34, LogLevel.Warning, "The worker of share group {Group} makes no progress: {Reason}")]
    public static partial void Stalled(ILogger logger, string group, string reason);

    [LoggerMessage(35, LogLevel.Warning, "Share group {Group} begins at the end of its topics, so it never gets the "
        + "jobs that are sent before its first fetch. OffsetReset has no effect on a share group. For those jobs, set "
        + "share.auto.offset.reset=earliest on a new group before its first worker starts")]
    public static partial void StartsAtEnd(ILogger logger, string group);

    [LoggerMessage(37, LogLevel.Information, "The worker cannot read the settings of share group {Group}, and assumes "
        + "Kafka's defaults. It needs DESCRIBE_CONFIGS on the group: {Reason}")]
    public static partial void SettingsUnknown(ILogger logger, string group, string reason);

    [LoggerMessage(40, LogLevel.Warning, "The worker of share group {Group} {Refusal}")]
    public static partial void Refused(ILogger logger, string group, string refusal);

    [LoggerMessage(41, LogLevel.Warning, "The worker cannot use {Topic}, the dead letter topic of share group {Group}, "
        + "and writes to {OwnTopic} instead. It needs WRITE on a topic that exists and accepts each job")]
    public static partial void DeadLetterTopicUnusable(ILogger logger, string topic, string group, string ownTopic);

    [LoggerMessage(42, LogLevel.Warning, "The job at {Partition} offset {Offset} is abandoned, because it has not "
        + "ended before the stop. It runs again from {Topic}, perhaps while its handler still runs")]
    public static partial void PutBack(ILogger logger, TopicPartition partition, long offset, string topic);

    [LoggerMessage(43, LogLevel.Warning, "The job at {Partition} offset {Offset} is abandoned at the stop, and could "
        + "not be copied to a retry topic. That was delivery {Attempt}, and the broker gives it up after {Limit}")]
    public static partial void Released(ILogger logger, TopicPartition partition, long offset, int attempt, int limit);
}
