using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>The log messages of consumers and share consumers.</summary>
internal static partial class ConsumerLogMessages
{
    [LoggerMessage(50, LogLevel.Information, "Group {Group}: rebalance: {Kind} {Partitions} partitions, {Owned} owned")]
    public static partial void Rebalanced(
        ILogger logger, string group, RebalanceStepKind kind, int partitions, int owned);

    [LoggerMessage(51, LogLevel.Warning, "Group {Group}: membership failed: {Error}: {Reason}")]
    public static partial void MembershipFailed(ILogger logger, string group, ErrorCode error, string reason);

    [LoggerMessage(52, LogLevel.Warning, "Group {Group}: a commit of {Partitions} partitions failed: {Error}: "
        + "{Reason}")]
    public static partial void CommitFailed(
        ILogger logger, string group, int partitions, ErrorCode error, string reason);

    [LoggerMessage(53, LogLevel.Warning, "{Partition}: offset {Offset} is out of range; resetting to "
        + "{Policy}")]
    public static partial void OffsetOutOfRange(
        ILogger logger, TopicPartition partition, long offset, OffsetReset policy);

    [LoggerMessage(54, LogLevel.Debug, "{Partition}: fetch failed with {Error}")]
    public static partial void FetchRejected(ILogger logger, TopicPartition partition, ErrorCode error);

    [LoggerMessage(55, LogLevel.Debug, "Fetch from broker {Broker} failed with {Error}: {Reason}")]
    public static partial void FetchFailed(ILogger logger, int broker, ErrorCode error, string? reason);

    [LoggerMessage(56, LogLevel.Error, "Interceptor {Interceptor} threw; the consumer continues")]
    public static partial void InterceptorThrew(ILogger logger, Type interceptor, Exception mistake);

    [LoggerMessage(57, LogLevel.Warning, "Subscribed topic {Topic} is not available ({Error}). The consumer reads it "
        + "as soon as it is; check the name, or create the topic")]
    public static partial void TopicMissing(ILogger logger, string topic, ErrorCode error);

    [LoggerMessage(58, LogLevel.Warning, "Topic {Topics} was deleted and created again, so the consumer drops its "
        + "positions in it")]
    public static partial void TopicsRecreated(ILogger logger, string topics);

    [LoggerMessage(60, LogLevel.Warning, "{Partition}: acknowledgements of {Records} records failed: {Error}: "
        + "{Reason}")]
    public static partial void AcknowledgementFailed(
        ILogger logger, TopicPartition partition, int records, ErrorCode error, string reason);

    [LoggerMessage(61, LogLevel.Error, "OnAcknowledged callback threw; other results are still reported")]
    public static partial void CallbackThrew(ILogger logger, Exception mistake);

    [LoggerMessage(62, LogLevel.Information, "The share session with broker {Broker} is lost: {Error}")]
    public static partial void SessionLost(ILogger logger, int broker, ErrorCode error);

    [LoggerMessage(63, LogLevel.Warning, "Group {Group}: the broker has refused to renew a lock ({Error}), so a record "
        + "that is held for more than {LockMs} ms is delivered again. The lock has already ended, or the group has "
        + "share.renew.acknowledge.enable=false, or the broker is older than Kafka 4.2. Allow renewals, or raise "
        + "share.record.lock.duration.ms")]
    public static partial void RenewalRefused(ILogger logger, string group, ErrorCode error, int lockMs);
}
