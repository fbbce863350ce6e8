using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The log messages of repairs.</summary>
internal static partial class RepairLogMessages
{
    [LoggerMessage(4361, LogLevel.Warning, "{Partition}: repaired offsets {First} to {Last}")]
    public static partial void Repaired(ILogger logger, TopicPartition partition, long first, long last);

    [LoggerMessage(4362, LogLevel.Warning, "{Partition}: the repair waits, because {Obstacle}")]
    public static partial void Waits(ILogger logger, TopicPartition partition, string obstacle);

    [LoggerMessage(4364, LogLevel.Warning, "{Partition}: fetches the records from offset {First} on again: {Reason}")]
    public static partial void Renews(ILogger logger, TopicPartition partition, long first, string reason);

    [LoggerMessage(4365, LogLevel.Warning, "{Partition}: offsets {First} to {Last} are gone, because their segments "
        + "were removed and no other copy has them. The log now starts after them.")]
    public static partial void MovedStart(ILogger logger, TopicPartition partition, long first, long last);

    [LoggerMessage(4363, LogLevel.Warning, "{Partition}: gave up offsets {First} to {Last} at an operator's request")]
    public static partial void GaveUp(ILogger logger, TopicPartition partition, long first, long last);
}
