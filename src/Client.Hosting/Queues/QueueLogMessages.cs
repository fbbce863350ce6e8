using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>The log messages of queue workers. Their ids continue those of <see cref="ServiceLogMessages"/>.</summary>
internal static partial class QueueLogMessages
{
    [LoggerMessage(30, LogLevel.Information, "Consuming {Topics} in share group {Group}")]
    public static partial void Subscribed(ILogger logger, IReadOnlyList<string> topics, string group);

    [LoggerMessage(31, LogLevel.Warning, "The record at {Partition} offset {Offset} failed (attempt {Attempt}). It "
        + "goes back to the broker in {Delay}, unless an outage is the cause")]
    public static partial void JobFailed(
        ILogger logger, TopicPartition partition, long offset, int attempt, TimeSpan delay, Exception error);

    [LoggerMessage(32, LogLevel.Error, "The record at {Partition} offset {Offset} is given up after attempt {Attempt}. "
        + "The broker {Fate}")]
    public static partial void GivenUp(
        ILogger logger, TopicPartition partition, long offset, int attempt, string fate, Exception? error);

    [LoggerMessage(33, LogLevel.Warning, "Jobs fail without a success in between, the latest at {Partition} offset "
        + "{Offset}. Until one succeeds, the worker keeps them, and tries again with growing pauses")]
    public static partial void JobsWait(ILogger logger, TopicPartition partition, long offset, Exception? error);

    [LoggerMessage(34, LogLevel.Warning, "The worker of share group {Group} makes no progress: {Reason}")]
    public static partial void Stalled(ILogger logger, string group, string reason);

    [LoggerMessage(35, LogLevel.Warning, "Share group {Group} begins at the end of its topics, so it never gets the "
        + "jobs that are sent before its first fetch. OffsetReset has no effect on a share group. For those jobs, set "
        + "share.auto.offset.reset=earliest on a new group before its first worker starts")]
    public static partial void StartsAtEnd(ILogger logger, string group);

    [LoggerMessage(36, LogLevel.Warning, "Share group {Group} has no dead letter topic, so the broker drops each job "
        + "that is given up. Set the group's errors.deadletterqueue.topic.name")]
    public static partial void NoDeadLetterTopic(ILogger logger, string group);

    [LoggerMessage(37, LogLevel.Information, "The worker cannot read the settings of share group {Group}, and assumes "
        + "Kafka's defaults. It needs DESCRIBE_CONFIGS on the group: {Reason}")]
    public static partial void SettingsUnknown(ILogger logger, string group, string reason);

    [LoggerMessage(38, LogLevel.Warning, "The failed jobs keep the broker from delivering new ones, so the worker has "
        + "read the job at {Partition} offset {Offset} ahead of its delivery. That job has succeeded, so there is no "
        + "outage. If the broker delivers it to another instance, it is handled a second time")]
    public static partial void HandledAhead(ILogger logger, TopicPartition partition, long offset);

    [LoggerMessage(39, LogLevel.Warning, "The worker cannot read a job of {Partition} ahead of its delivery: {Reason}")]
    public static partial void LookAheadFailed(ILogger logger, TopicPartition partition, string reason);
}
