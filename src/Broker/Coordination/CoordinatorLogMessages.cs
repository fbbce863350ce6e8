using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Log messages of the coordinator runtime. Event ids 4400 to 4499 are never reused.</summary>
internal static partial class CoordinatorLogMessages
{
    [LoggerMessage(4400, LogLevel.Information,
        "{Partition}: loaded coordinator state up to offset {Offset} in leader epoch {Epoch}")]
    public static partial void Loaded(ILogger logger, TopicPartition partition, long offset, int epoch);

    [LoggerMessage(4402, LogLevel.Information, "{Partition}: unloaded coordinator state of leader epoch {Epoch}")]
    public static partial void Closed(ILogger logger, TopicPartition partition, int epoch);
}
