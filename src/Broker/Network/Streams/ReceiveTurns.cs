using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Network.Streams;

/// <summary>Decides when one receive loop gives up its thread; see docs/internals/threads.md.</summary>
internal sealed class ReceiveTurns(TimeProvider time)
{
    private const int BulkBytes = 32 * 1024;
    private const int PoolBytes = 512 * 1024; // from here on, a wake-up costs little beside the copies
    private const int HugeBytes = 2 * 1024 * 1024;
    private const int MaxReceivesOnSocketThread = 8;
    private const int MaxReceivesOnPoolThread = 64;

    private static readonly ThreadLocal<BulkBudget> Budget = new(static () => new BulkBudget());

    private int _immediateReceives;
    private long? _bulkStart;

    /// <summary>Decides after each receive if the loop must yield its thread before it handles the frames.</summary>
    /// <param name="wasImmediate">True when the receive did not have to wait.</param>
    /// <param name="hasRecords">False for a frame whose bytes are elements, which cost far more to decode.</param>
    public bool ShouldYield(FrameReader frames, bool wasImmediate, bool hasRecords)
    {
        bool isPool = NodeScheduler.CurrentLane == Lane.Pool;
        _immediateReceives = wasImmediate ? _immediateReceives + 1 : 0;
        bool yields = isPool
            ? _immediateReceives >= MaxReceivesOnPoolThread
            : _immediateReceives >= MaxReceivesOnSocketThread || !TryStay(frames, hasRecords);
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

    private bool TryStay(FrameReader frames, bool hasRecords)
    {
        if (frames.PendingBytes < BulkBytes || !frames.HasCompleteFrame())
        {
            return frames.PendingBytes < HugeBytes;
        }

        bool stays = hasRecords && frames.PendingBytes < PoolBytes && Budget.Value!.Allows(time.MonotonicMs());
        _bulkStart = stays ? time.GetTimestamp() : null;
        return stays;
    }
}
