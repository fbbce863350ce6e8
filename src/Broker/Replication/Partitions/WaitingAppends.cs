using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Partitions;

/// <summary>The appends of one partition that are written but not acknowledged. Owned by the partition's strand.
/// </summary>
/// <remarks>Appends with acks=all wait for the high watermark. Those with acks=1 have a queue of their own, because
/// they are also due while the ISR is too small for the high watermark to move.</remarks>
internal sealed class WaitingAppends(ReplicationState state)
{
    private readonly AckQueue _all = new();
    private AckQueue? _one; // created lazily: most producers use acks=all

    /// <summary>Returns the proposal without which the waiting appends with acks=1 cannot be acknowledged, or null.
    /// </summary>
    public IsrProposal? ProposeForAcksOne() => _one is { IsEmpty: false } ? state.ProposeEndOfEligibility() : null;

    /// <summary>Acknowledges a written append if that is due, and otherwise lets it wait.</summary>
    public void Add(PartitionAppend append, WakeScope wakes)
    {
        ProduceOperation operation = append.Operation;
        if (operation.RequiredAcks == 1 && append.RequiredOffset > state.AcksOneEnd)
        {
            (_one ??= new AckQueue()).Add(append);
        }
        else if (operation.RequiredAcks != -1)
        {
            operation.CompleteAppend(append, ErrorCode.None, wakes);
        }
        else if (append.RequiredOffset <= state.AcknowledgedEnd)
        {
            operation.CompleteAppend(append, state.Acknowledgement, wakes);
        }
        else
        {
            _all.Add(append);
        }
    }

    public void ReleaseAcksAll(WakeScope wakes) => _all.Release(state.HighWatermark, state.Acknowledgement, wakes);

    public void ReleaseAcksOne(WakeScope wakes) => _one?.Release(state.AcksOneEnd, ErrorCode.None, wakes);

    /// <inheritdoc cref="AckQueue.Expire"/>
    public void Expire(PartitionAppend append) =>
        (append.Operation.RequiredAcks == 1 ? _one ?? _all : _all).Expire(append);

    public void FailAll(ErrorCode error, WakeScope wakes)
    {
        _all.FailAll(error, wakes);
        _one?.FailAll(error, wakes);
    }

    /// <inheritdoc cref="AckQueue.MoveTo"/>
    public void MoveTo(List<PartitionAppend> others)
    {
        _all.MoveTo(others);
        _one?.MoveTo(others);
    }
}
