using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Hosting;

/// <summary>The log messages of the consumer services.</summary>
internal static partial class ServiceLogMessages
{
    [LoggerMessage(1, LogLevel.Warning, "Poll failed and will be retried: {Reason}")]
    public static partial void PollFailed(ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Error, "The record at {Partition} offset {Offset} failed (attempt {Attempt}). "
        + "Action: {Action}; override OnErrorAsync to choose another")]
    public static partial void RecordFailed(
        ILogger logger, TopicPartition partition, long offset, int attempt, RecordErrorAction action, Exception error);

    [LoggerMessage(3, LogLevel.Error, "The handler failed on {Records}. These records are not committed")]
    public static partial void RecordsFailed(ILogger logger, string records, Exception error);

    [LoggerMessage(4, LogLevel.Warning, "The service waits until it can {Operation}: {Reason}")]
    public static partial void Waiting(ILogger logger, string operation, string reason);

    [LoggerMessage(5, LogLevel.Warning, "The record at {Partition} offset {Offset} failed (attempt {Attempt}) and was "
        + "moved to {Topic}")]
    public static partial void Forwarded(
        ILogger logger, TopicPartition partition, long offset, int attempt, string topic, Exception error);

    [LoggerMessage(6, LogLevel.Error, "The record at {Partition} offset {Offset} is too large for {Topic}, so its "
        + "dead letter only refers to it. Raise max.message.bytes of that topic")]
    public static partial void TooLarge(ILogger logger, TopicPartition partition, long offset, string topic);

    [LoggerMessage(8, LogLevel.Warning, "A commit failed, so finished records can be handled again: {Reason}")]
    public static partial void CommitFailed(ILogger logger, string reason);

    [LoggerMessage(9, LogLevel.Information, "The pause of the consumer service has ended")]
    public static partial void PauseEnded(ILogger logger);

    [LoggerMessage(10, LogLevel.Information, "Consuming {Topics} in group {Group}; retry delays: {Delays}")]
    public static partial void Subscribed(
        ILogger logger, IReadOnlyList<string> topics, string group, IReadOnlyList<TimeSpan> delays);

    [LoggerMessage(11, LogLevel.Warning, "The record at {Partition} offset {Offset} failed (attempt {Attempt}). It is "
        + "too large for {Topic}, so it is retried in place. Raise max.message.bytes of that topic")]
    public static partial void RetriedInPlace(
        ILogger logger, TopicPartition partition, long offset, int attempt, string topic, Exception error);

    [LoggerMessage(12, LogLevel.Warning, "{Topic} has max.message.bytes={Bytes}, so it cannot take every record of "
        + "{Source}. Raise it to {NeededBytes}")]
    public static partial void LimitTooLow(ILogger logger, string topic, long bytes, string source, long neededBytes);

    [LoggerMessage(13, LogLevel.Warning, "The section {Path} has no effect: no worker has this group")]
    public static partial void SectionUnused(ILogger logger, string path);

    [LoggerMessage(14, LogLevel.Warning, "The batch of {Count} records at {Partition} offset {Offset} failed, and is "
        + "repeated in parts")]
    public static partial void BatchFailed(
        ILogger logger, int count, TopicPartition partition, long offset, Exception error);

    [LoggerMessage(15, LogLevel.Warning, "The record at {Partition} offset {Offset} failed, and an outage is the "
        + "likely cause. The records wait in their order, and the service tries again every {Pause}")]
    public static partial void OutageBegan(
        ILogger logger, TopicPartition partition, long offset, TimeSpan pause, Exception error);

    [LoggerMessage(16, LogLevel.Information, "No record waits for an outage any more")]
    public static partial void OutageEnded(ILogger logger);

    [LoggerMessage(17, LogLevel.Warning, "The record at {Partition} offset {Offset} was still waiting when the service "
        + "stopped or gave up its partition. It is not committed, so it is read again")]
    public static partial void WaitAbandoned(ILogger logger, TopicPartition partition, long offset);

    [LoggerMessage(18, LogLevel.Warning, "The work on {Partition} offsets {First} to {Last} is abandoned, because it "
        + "has not ended within the DrainTimeout of {Timeout} and the host's ShutdownTimeout. These records are read "
        + "again, perhaps while their handler still runs. Pass its cancellation token on, or raise these timeouts")]
    public static partial void WorkAbandoned(
        ILogger logger, TopicPartition partition, long first, long last, TimeSpan timeout);

    [LoggerMessage(19, LogLevel.Warning, "The work on {Partition} offsets {First} to {Last} is abandoned, because the "
        + "service has lost the partition. These records are read again, perhaps while their handler still runs")]
    public static partial void WorkLost(ILogger logger, TopicPartition partition, long first, long last);

    [LoggerMessage(20, LogLevel.Warning, "The call for {Partition} offset {Offset} has run for {Seconds} s, which is "
        + "longer than MaxPollInterval. It is not cancelled, and later records can wait for it. Set HandlerTimeout "
        + "and pass the handler's cancellation token on, or raise MaxPollInterval")]
    public static partial void CallOverlong(ILogger logger, TopicPartition partition, long offset, long seconds);

    [LoggerMessage(21, LogLevel.Warning, "The service cannot check whether the last owner of its new partitions has "
        + "finished records above its commit, so such records are handled again: {Reason}")]
    public static partial void HandoverFailed(ILogger logger, string reason);

    [LoggerMessage(22, LogLevel.Information, "The last owner of {Partition} has finished {Count} records after its "
        + "commit at offset {Offset}, so the service skips them")]
    public static partial void HandoverFound(ILogger logger, TopicPartition partition, long count, long offset);

    [LoggerMessage(23, LogLevel.Warning, "The DrainTimeout of {Timeout} does not fit into the host's ShutdownTimeout "
        + "of {ShutdownTimeout}, so a stop cancels the handlers after {Limit}. Raise HostOptions.ShutdownTimeout, and "
        + "in Kubernetes also terminationGracePeriodSeconds")]
    public static partial void DrainTooLong(ILogger logger, TimeSpan timeout, TimeSpan shutdownTimeout, TimeSpan limit);

    [LoggerMessage(24, LogLevel.Debug, "The stop has interrupted the service")]
    public static partial void EndedByStop(ILogger logger, Exception error);

    [LoggerMessage(25, LogLevel.Warning, "The record at {Partition} offset {Offset} failed (attempt {Attempt}), and is "
        + "tried again in {Delay}. Later records with its key wait for it")]
    public static partial void RetriedInOrder(
        ILogger logger, TopicPartition partition, long offset, int attempt, TimeSpan delay, Exception error);

    [LoggerMessage(26, LogLevel.Information, "The service also reads {Topics}, because records can still wait there "
        + "from a longer list of RetryDelays. Delete such a topic when it has no lag and no instance writes to it")]
    public static partial void ReadsSpareTopics(ILogger logger, IReadOnlyList<string> topics);

    [LoggerMessage(44, LogLevel.Warning, "The record at {Partition} offset {Offset} was delivered {Crashes} times "
        + "without being finished, so it may end its process. It runs alone, and all workers of the host wait for it")]
    public static partial void RunsAlone(ILogger logger, TopicPartition partition, long offset, int crashes);
}
