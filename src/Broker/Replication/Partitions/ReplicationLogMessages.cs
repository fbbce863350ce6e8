using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The log messages of replication. Event ids are 4300 to 4399 and are never reused.</summary>
internal static partial class ReplicationLogMessages
{
    [LoggerMessage(4300, LogLevel.Information,
        "{Partition}: became leader in epoch {Epoch} from offset {EndOffset}, high watermark {HighWatermark}")]
    public static partial void BecameLeader(
        ILogger logger, TopicPartition partition, int epoch, long endOffset, long highWatermark);

    [LoggerMessage(4301, LogLevel.Information,
        "{Partition}: following broker {Leader} in epoch {Epoch} from offset {EndOffset}")]
    public static partial void BecameFollower(
        ILogger logger, TopicPartition partition, int leader, int epoch, long endOffset);

    [LoggerMessage(4302, LogLevel.Information, "{Partition}: ISR is now [{Isr}] at partition epoch {PartitionEpoch}")]
    public static partial void IsrChanged(ILogger logger, TopicPartition partition, string isr, int partitionEpoch);

    [LoggerMessage(4303, LogLevel.Information, "{Partition}: the controller rejected the ISR change: {Error}")]
    public static partial void IsrRejected(ILogger logger, TopicPartition partition, ErrorCode error);

    [LoggerMessage(4304, LogLevel.Error, "{Partition}: storage error; check the disk of its log directory")]
    public static partial void StorageFailed(ILogger logger, TopicPartition partition, Exception error);

    [LoggerMessage(4305, LogLevel.Information,
        "{Partition}: truncated from {EndOffset} to {Offset}, where epoch {Epoch} of the leader ends")]
    public static partial void Truncated(
        ILogger logger, TopicPartition partition, long endOffset, long offset, int epoch);

    [LoggerMessage(4306, LogLevel.Information,
        "{Partition}: log end is outside the leader's offset range; resetting it to {Offset} (was {EndOffset})")]
    public static partial void ResetToLeaderRange(
        ILogger logger, TopicPartition partition, long offset, long endOffset);

    [LoggerMessage(4330, LogLevel.Information, "{Partition}: copying the log from its start, because the leader has "
        + "removed tombstones or transaction markers after offset {EndOffset}")]
    public static partial void StartsEmpty(ILogger logger, TopicPartition partition, long endOffset);

    [LoggerMessage(4308, LogLevel.Debug, "{Partition}: fetch from broker {Leader} failed: {Error}; retrying")]
    public static partial void FetchFailed(
        ILogger logger, TopicPartition partition, int leader, ErrorCode error);

    [LoggerMessage(4309, LogLevel.Debug, "fetch session with broker {Leader} failed: {Error}; starting a new one")]
    public static partial void SessionLost(ILogger logger, int leader, ErrorCode error);

    [LoggerMessage(4312, LogLevel.Information, "{Partition}: deleted the local replica (topic id {TopicId})")]
    public static partial void Deleted(ILogger logger, TopicPartition partition, Uuid topicId);

    [LoggerMessage(4313, LogLevel.Warning, "node {Node}: {Text}")]
    public static partial void StorageWarning(ILogger logger, int node, string text);

    [LoggerMessage(4314, LogLevel.Error, "cannot write the checkpoint files; check the log directories")]
    public static partial void CheckpointFailed(ILogger logger, Exception error);

    [LoggerMessage(4316, LogLevel.Debug, "{Partition}: requesting ISR [{Isr}] at partition epoch {PartitionEpoch}")]
    public static partial void IsrRequested(ILogger logger, TopicPartition partition, string isr, int partitionEpoch);

    [LoggerMessage(4318, LogLevel.Warning, "{Partition}: replica is offline because its log directory has failed")]
    public static partial void ReplicaLost(ILogger logger, TopicPartition partition);

    [LoggerMessage(4319, LogLevel.Information, "{Partition}: moving the replica to log directory {Directory}")]
    public static partial void MoveStarted(ILogger logger, TopicPartition partition, string directory);

    [LoggerMessage(4382, LogLevel.Warning,
        "{Partition}: left the ISR because {Cause}; broker {Leader} leads in epoch {Epoch}")]
    public static partial void Withdrew(ILogger logger, TopicPartition partition, string cause, int leader, int epoch);

    [LoggerMessage(4383, LogLevel.Information, "{Partition}: took back the leadership, because the disk works again")]
    public static partial void Reclaimed(ILogger logger, TopicPartition partition);
}
