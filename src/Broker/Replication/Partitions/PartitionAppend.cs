using KRaftSharp.Log;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The append of one batch to one partition, and its result.</summary>
/// <remarks>Always completed on the partition's strand, even on timeout: a response would release the request's bytes,
/// which a write may still be using.</remarks>
internal sealed class PartitionAppend(ProduceOperation operation, Partition partition, LeaderAppend write)
{
    private LeaderAppend _write = write;
    private int _claimed;
    private LogAppendResult _result;
    private bool _isAppended;

    public ProduceOperation Operation => operation;

    public Partition Partition => partition;

    /// <summary>The position of the partition in the request.</summary>
    public int Slot { get; init; }

    /// <summary>The only offset at which the batch may be appended, or -1 for any.</summary>
    public long ExpectedOffset { get; set; } = -1;

    /// <summary>Null unless the batch has failed schema validation.</summary>
    public BatchRefusal? Refusal { get; set; }

    /// <summary>The high watermark that acks=all requires.</summary>
    public long RequiredOffset { get; private set; }

    /// <summary>The result from the log. All offsets are -1 if no write was attempted.</summary>
    public LogAppendResult Result => IsAppended ? _result : NotAttempted;

    /// <summary>True after the write, also if it has failed.</summary>
    public bool IsAppended => Volatile.Read(ref _isAppended);

    /// <summary>The error code, valid once <see cref="IsCompleted"/>.</summary>
    public ErrorCode Error { get; private set; }

    public bool IsCompleted => Volatile.Read(ref _claimed) != 0;

    /// <summary>Stores the result of the write and drops the reference to the batch.</summary>
    public void Appended(in LogAppendResult result)
    {
        _result = result;
        RequiredOffset = result.LastOffset + 1;
        _write = default;
        Volatile.Write(ref _isAppended, true);
    }

    /// <summary>Completes the append. Returns false if it was already complete.</summary>
    public bool TryComplete(ErrorCode error)
    {
        if (Interlocked.Exchange(ref _claimed, 1) != 0)
        {
            return false;
        }

        Error = error;
        return true;
    }

    private static LogAppendResult NotAttempted =>
        new() { BaseOffset = -1, LastOffset = -1, LogAppendTimeMs = -1, LogStartOffset = -1 };

    public LeaderAppend ToLeaderAppend() => _write;
}
