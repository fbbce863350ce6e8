using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>DeleteRecords for one partition. Advances the local log start, then waits until all live replicas have
/// it on their disks.</summary>
internal sealed class RecordDeletion(long requestedOffset) : IWaiter
{
    /// <summary>The requested offset that means the high watermark.</summary>
    public const long HighWatermark = -1;

    /// <summary>The wait for a request whose timeout is 0 or less. Such a request can succeed in Kafka, which responds
    /// without writing a checkpoint, so here it gets the time for that write.</summary>
    public const long DefaultTimeoutMs = 1000;

    private readonly TaskCompletionSource _completion = new();
    private int _done;

    /// <summary>The offset below which records are deleted.</summary>
    public long TargetOffset { get; private set; } = requestedOffset;

    public ErrorCode Error { get; private set; }

    /// <summary>The lowest log start offset of all live replicas, or -1 after an error.</summary>
    public long LowWatermark { get; private set; } = -1;

    public Task Completion => _completion.Task;

    public bool IsDone => Volatile.Read(ref _done) != 0;

    /// <summary>Advances the log start, or fails and returns false. Runs on the partition's strand.</summary>
    public bool TryStart(Partition partition, ReplicationState state)
    {
        if (state.Role != PartitionRole.Leader)
        {
            return !Complete(ErrorCode.NotLeaderOrFollower, -1);
        }

        if (!partition.Log.Options.IsDeleted)
        {
            return !Complete(ErrorCode.PolicyViolation, -1);
        }

        long high = state.HighWatermark;
        TargetOffset = TargetOffset == HighWatermark ? high : TargetOffset;
        if (TargetOffset < 0 || TargetOffset > high)
        {
            return !Complete(ErrorCode.OffsetOutOfRange, -1);
        }

        try
        {
            partition.Log.AdvanceLogStartOffset(TargetOffset);
            return true;
        }
        catch (StorageException)
        {
            return !Complete(ErrorCode.KafkaStorageError, -1);
        }
    }

    /// <summary>Checkpoints the leader's new log start, and then has the low watermark checked.</summary>
    public void Save(Partition partition) => partition.Services.LogStarts.Save(partition, isSaved =>
    {
        if (!isSaved)
        {
            Complete(ErrorCode.KafkaStorageError, -1);
        }

        partition.CheckReplicas();
    });

    /// <summary>Completes the deletion. Always returns true, for use in expressions.</summary>
    public bool Complete(ErrorCode error, long lowWatermark)
    {
        if (Interlocked.Exchange(ref _done, 1) == 0)
        {
            Error = error;
            LowWatermark = lowWatermark;
            _completion.SetResult();
        }

        return true;
    }

    public void Wake()
    {
    }

    public void Expire() => Complete(ErrorCode.RequestTimedOut, -1);
}
