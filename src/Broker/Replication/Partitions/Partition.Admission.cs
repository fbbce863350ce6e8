using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

// All reasons to refuse a write before the log sees it. They are checked on the strand, because the ISR can shrink, for
// example, while an append is queued. See "The path of a record" in src/Broker/Replication/README.md.
public sealed partial class Partition
{
    /// <summary>Queues an append; <see cref="WriteQueued"/> writes it.</summary>
    internal void Enqueue(PartitionAppend append, WakeScope wakes)
    {
        if (Fitness.IsHanging && !View.IsLeader)
        {
            // The partition's strand would reject this append too, but it is blocked until the disk works again.
            append.Operation.CompleteAppend(append, Reject(append, ErrorCode.NotLeaderOrFollower), wakes);
            return;
        }

        _burst.Enqueue(append, wakes.Share());
    }

    /// <summary>Returns the error that prevents a producer's append, or None.</summary>
    /// <param name="bytesAhead">The size of the appends that precede it in the same write.</param>
    internal ErrorCode Admit(PartitionAppend append, long bytesAhead, bool mayBeReplaced, long nowMs)
    {
        if (append.IsCompleted)
        {
            // The append has timed out in the queue. Its request may already have released the buffer with the records,
            // so they must not be read.
            return ErrorCode.RequestTimedOut;
        }

        LeaderAppend write = append.ToLeaderAppend();
        ErrorCode error = mayBeReplaced
            ? ErrorCode.NotLeaderOrFollower
            : Admit(write, append.Operation.RequiredAcks, _state.LeaderEpoch, append.ExpectedOffset, bytesAhead);
        return error switch
        {
            not ErrorCode.None => Reject(append, error),
            _ when _services.Rejected.Overtakes(this, write.Records.Span, nowMs) => ErrorCode.OutOfOrderSequenceNumber,
            _ when append.Refusal is { } refusal && !Log.IsDuplicate(write.Records.Span) =>
                Reject(append, refusal.Error),
            _ => ErrorCode.None,
        };
    }

    private ErrorCode Admit(
        in LeaderAppend write, short requiredAcks, int leaderEpoch, long offset = -1, long bytesAhead = 0) =>
        _state switch
        {
            _ when _services.IsClosed(TopicId) => ErrorCode.PolicyViolation,
            { Role: not PartitionRole.Leader } => ErrorCode.NotLeaderOrFollower,
            _ when _state.LeaderEpoch != leaderEpoch => ErrorCode.NotLeaderOrFollower,
            _ when requiredAcks == -1 && _state.IsUnderMinIsr => ErrorCode.NotEnoughReplicas,
            _ when offset >= 0 && (offset != Log.LogEndOffset || bytesAhead > 0) => ErrorCode.OffsetOutOfRange,
            _ => Space.AdmitAsLeader(write, bytesAhead),
        };

    private ErrorCode Reject(PartitionAppend append, ErrorCode error)
    {
        (string topic, int index) = TopicPartition;
        _services.Rejected.Add(topic, index, append.ToLeaderAppend().Records.Span, error, _services.NowMs);
        return error;
    }
}
