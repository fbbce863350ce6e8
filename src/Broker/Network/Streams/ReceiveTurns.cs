using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>Decides when one receive loop leaves a socket thread for the pool; see docs/internals/threads.md.</summary>
internal sealed class ReceiveTurns(TimeProvider time)
{
    private static readonly ThreadLocal<BulkBudget> Budget = new(static () => new BulkBudget());

    private int _immediateReceives;
    private long? _bulkStart;

    /// <summary>Decides after each receive if the loop must yield its thread before it handles the frames.</summary>
    /// <param name="wasImmediate">True when the receive did not have to wait.</param>
    /// <param name="hasRecords">True if the frame consists mostly of records. Other frames consist of many small
    /// elements, which cost far more to decode.</param>
    public bool ShouldYield(FrameReader frames, bool wasImmediate, bool hasRecords)
    {
        if (NodeScheduler.CurrentLane == Lane.Pool)
        {
            _immediateReceives = 0;
            return false;
        }

        _immediateReceives = wasImmediate ? _immediateReceives + 1 : 0;
        int bytes = frames.HasCompleteFrame() ? frames.PendingBytes : 0;
        bool yields = LanePolicy.LeavesSocketThread(_immediateReceives, bytes, hasRecords);
        if (!yields && bytes >= LanePolicy.BulkBytes)
        {
            yields = !Budget.Value!.Allows(time.MonotonicMs());
            _bulkStart = yields ? null : time.GetTimestamp();
        }

        _immediateReceives = yields ? 0 : _immediateReceives;
        return yields;
    }

    /// <summary>Notes that the frames of the last receive are handled.</summary>
    public void EndTurn()
    {
        if (_bulkStart is { } start)
        {
            _bulkStart = null;
            Budget.Value!.Spend(time.GetElapsedTime(start), time.MonotonicMs());
        }
    }
}
