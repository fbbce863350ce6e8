using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Directories;

/// <summary>Writes the checkpoint files of log directories. Any thread.</summary>
/// <param name="logsIn">Returns the logs of a directory, in order.</param>
internal sealed class LogCheckpoints(IStorage storage, Func<string, IReadOnlyList<PartitionLog>> logsIn)
{
    private readonly Lock _cleanerCheckpoint = new();
    private volatile bool _isClosed;

    public void Close() => _isClosed = true;

    /// <summary>Rewrites checkpoints after a truncation. A stale recovery point would make recovery skip the rewritten
    /// offsets, and a stale log start would delete them.</summary>
    public void OnRecoveryPointLowered(LogDirectory directory, PartitionLog log)
    {
        if (log.CheckpointedRecoveryPoint > log.RecoveryPoint)
        {
            WriteRecoveryPoints(directory, logsIn(directory.Path));
        }

        // A start uses the checkpointed high watermark to check the offset of the last batch (LossCheck), so the file
        // must not keep one from before the truncation.
        if (directory.HighWatermarks.OffsetOf(log.TopicPartition) > log.HighWatermark)
        {
            directory.HighWatermarks.Write(storage, logsIn(directory.Path));
        }

        if (log.CheckpointedStartOffset > log.LogStartOffset)
        {
            WriteLogStarts(directory);
        }

        // The cleaned offset never exceeds the recovery point. If they are equal, the truncation may have moved both.
        if (log.CleanedTo == log.RecoveryPoint)
        {
            WriteCleanedTo(directory.Path);
        }
    }

    public void WriteAll(LogDirectory directory)
    {
        IReadOnlyList<PartitionLog> logs = logsIn(directory.Path);
        WriteRecoveryPoints(directory, logs);
        WriteLogStarts(directory);
        directory.HighWatermarks.Write(storage, logs);
    }

    public void WriteLogStarts(LogDirectory directory)
    {
        lock (directory.LogStartsGate)
        {
            ICollection<PartitionLog> arriving = directory.Arriving.Values;
            IReadOnlyList<PartitionLog> logs = logsIn(directory.Path);
            if (_isClosed || !directory.IsOnline)
            {
                return; // The list may lack logs that are still on the disk.
            }

            if (arriving.Count > 0)
            {
                logs = [.. logs.UnionBy(arriving, log => log.TopicPartition).OrderBy(log => log.TopicPartition)];
            }

            IReadOnlyList<long> starts = directory.LogStarts.Write(storage, logs);
            for (int i = 0; i < logs.Count; i++)
            {
                logs[i].CheckpointedStartOffset = starts[i];
            }
        }
    }

    private void WriteRecoveryPoints(LogDirectory directory, IReadOnlyList<PartitionLog> logs)
    {
        IReadOnlyList<long> points = directory.RecoveryPoints.Write(storage, logs);
        for (int i = 0; i < logs.Count; i++)
        {
            logs[i].CheckpointedRecoveryPoint = points[i];
        }
    }

    public void WriteCleanedTo(string directory)
    {
        lock (_cleanerCheckpoint)
        {
            OffsetCheckpoint.Write(storage, directory, OffsetCheckpoint.CleanedTo,
                [.. logsIn(directory).Where(static log => log.CleanedTo >= 0).Select(
                    static log => KeyValuePair.Create(log.TopicPartition, log.CleanedTo))]);
        }
    }
}
