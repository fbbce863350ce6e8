using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Coordination;

/// <summary>Log messages of the coordinator runtime. Event ids 4400 to 4499 are never reused.</summary>
internal static partial class CoordinatorLogMessages
{
    [LoggerMessage(4400, LogLevel.Information,
        "{Partition}: loaded coordinator state up to offset {Offset} in leader epoch {Epoch}")]
    public static partial void Loaded(ILogger logger, TopicPartition partition, long offset, int epoch);

    [LoggerMessage(4401, LogLevel.Warning,
        "{Partition}: cannot load coordinator state in leader epoch {Epoch}: {Reason}")]
    public static partial void LoadFailed(ILogger logger, TopicPartition partition, int epoch, string reason);

    [LoggerMessage(4402, LogLevel.Information, "{Partition}: unloaded coordinator state of leader epoch {Epoch}")]
    public static partial void Closed(ILogger logger, TopicPartition partition, int epoch);

    [LoggerMessage(4403, LogLevel.Warning,
        "{Partition}: cannot write {Count} records of a timeout or a cleanup: {Error}. Check the replicas and the "
        + "configs of this topic")]
    public static partial void WriteFailed(ILogger logger, TopicPartition partition, int count, ErrorCode error);
}
