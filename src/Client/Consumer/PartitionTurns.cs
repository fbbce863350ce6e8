namespace KRaftSharp.Client.Consumer;

/// <summary>Takes records from the buffers of the partitions in turns, so that a backlog delays no other partition for
/// long. Owned by the polling caller.</summary>
internal sealed class PartitionTurns(FetchBudget budget)
{
    private readonly List<AssignedPartitionState> _order = [];
    private readonly HashSet<AssignedPartitionState> _members = [];
    private long _fills;

    public void Add(FetchedPart part)
    {
        part.State.Buffer.Add(part, ++_fills);
        if (_members.Add(part.State))
        {
            _order.Add(part.State);
        }
    }

    /// <summary>Takes records up to the limit, with one slice for each partition. The caller disposes them.</summary>
    public FetchedRecords Take(int maxRecords)
    {
        DropReturned();
        if (!budget.IsAmple)
        {
            LimitPaused();
        }

        List<PartitionRecords> slices = [];
        int served = 0;
        for (int i = 0; i < _order.Count && maxRecords > 0; i++)
        {
            if (_order[i] is { IsPaused: false, Buffer.First: { } part })
            {
                PartitionRecords slice = part.Slice(maxRecords, budget);
                slices.Add(slice);
                maxRecords -= slice.Count;

                // If the slice ends within a batch, the partition keeps its turn for the next poll. So the consumer
                // holds only one batch uncompressed.
                served = slice.EndsWithinBatch ? i : i + 1;
            }
        }

        for (int i = 0; i < served; i++)
        {
            _order.Add(_order[i]);
        }

        _order.RemoveRange(0, served);

        // The positions move last, so that none has moved if making a slice has thrown for lack of memory.
        slices.ForEach(static slice => slice.State.AdvancePosition(slice.NextOffset, slice.LeaderEpoch));
        return new FetchedRecords(slices);
    }

    public void Clear() => _order.ForEach(static state => state.Buffer.Clear());

    private void DropReturned()
    {
        _order.ForEach(static state => state.Buffer.DropBefore(state.Position));
        _order.RemoveAll(state => state.Buffer.First is null && _members.Remove(state));
    }

    // Paused partitions keep their records only up to a limit. Their uncompressed copies are dropped before their
    // fetched bytes, because a copy can be made again without the network.
    private void LimitPaused()
    {
        long room = budget.MaxPausedBytes;
        foreach (AssignedPartitionState state in _order)
        {
            if (state.IsPaused && !TryTake(ref room, state.Buffer.LeaveResponses(budget)))
            {
                state.Rewind();
            }
        }

        foreach (AssignedPartitionState state in _order)
        {
            if (state is { IsPaused: true, Buffer.First: { Open: { } open } part }
                && !TryTake(ref room, open.Buffer.Bytes))
            {
                part.CloseBatch();
            }
        }
    }

    private static bool TryTake(ref long room, long bytes)
    {
        bool fits = bytes <= room;
        room -= fits ? bytes : 0;
        return fits;
    }
}
