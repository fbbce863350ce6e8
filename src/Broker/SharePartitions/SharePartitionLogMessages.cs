using KRaftSharp.Broker.ShareCoordinator;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.SharePartitions;

/// <summary>Log messages of share partitions. Event ids 4500 to 4599 are never reused.</summary>
internal static partial class SharePartitionLogMessages
{
    [LoggerMessage(4500, LogLevel.Information,
        "{Partition}: share partition loaded, start {StartOffset}, next {NextOffset}, leader epoch {LeaderEpoch}")]
    public static partial void Loaded(
        ILogger logger, SharePartitionKey partition, long startOffset, long nextOffset, int leaderEpoch);

    [LoggerMessage(4503, LogLevel.Information, "{Partition}: share partition unloaded, leader epoch {LeaderEpoch}")]
    public static partial void Closed(ILogger logger, SharePartitionKey partition, int leaderEpoch);

    [LoggerMessage(4504, LogLevel.Warning,
        "{Partition}: records {FirstOffset} to {LastOffset} did not reach the dead letter queue {Topic}: {Reason}")]
    public static partial void DeadLettersLost(
        ILogger logger, SharePartitionKey partition, long firstOffset, long lastOffset, string topic, string reason);

    [LoggerMessage(4505, LogLevel.Warning, "{Partition}: record {Offset} is too large for the dead letter queue "
        + "{Topic}, so its dead letter has no copy. Raise max.message.bytes of that topic")]
    public static partial void DeadLetterTooLarge(
        ILogger logger, SharePartitionKey partition, long offset, string topic);

    [LoggerMessage(4506, LogLevel.Warning,
        "{Partition}: the dead letters from offset {Offset} have no copy of their records: {Reason}")]
    public static partial void DeadLetterUnreadable(
        ILogger logger, SharePartitionKey partition, long offset, string reason);

    [LoggerMessage(4507, LogLevel.Warning, "{Partition}: the group had reached offset {Reached}, but the log has lost "
        + "its records from offset {Offset} on, as in an unclean election. The group goes back there")]
    public static partial void Truncated(ILogger logger, SharePartitionKey partition, long reached, long offset);
}
