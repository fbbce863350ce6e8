using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror.State;

internal static partial class MirrorLogMessages
{
    [LoggerMessage(3900, LogLevel.Warning, "mirror {Mirror} has stopped topic {Topic}. {Reason}")]
    public static partial void Stopped(ILogger logger, string mirror, string topic, string reason);

    [LoggerMessage(3901, LogLevel.Warning,
        "mirror {Mirror} has lost offsets {First} to {Last} of {Partition}: the source deleted them before they were "
        + "copied. Raise the retention there")]
    public static partial void Lost(ILogger logger, string mirror, long first, long last, TopicPartition partition);

    [LoggerMessage(3904, LogLevel.Warning,
        "aborted the open transaction of the foreign producer {ProducerId} in {Partition}, from offset {FirstOffset}")]
    public static partial void Aborted(ILogger logger, long producerId, TopicPartition partition, long firstOffset);
}
