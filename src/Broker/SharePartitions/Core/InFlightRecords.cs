using KRaftSharp.Broker.ShareCoordinator;

namespace KRaftSharp.Broker.SharePartitions.Core;

/// <summary>The records of a share partition from the first incomplete one to the last delivered one.</summary>
/// <remarks>This is the window of <see cref="SharePartitionState"/>. A record is complete when it is acknowledged or
/// archived. The window is a list of <see cref="InFlightBatch"/>es, each of which consists of
/// <see cref="InFlightRun"/>s of records with the same state. Batches do not overlap, and the gaps between them contain
/// no records. No I/O; not thread-safe.</remarks>
internal sealed class InFlightRecords
{
    private readonly List<InFlightBatch> _batches = [];
    private bool _mayBeAvailable;

    /// <param name="startOffset">The start offset. No record from there on has been delivered.</param>
    public InFlightRecords(long startOffset) => StartOffset = EndOffset = startOffset;

    /// <summary>The offset below which all records are complete. Never decreases.</summary>
    public long StartOffset { get; private set; }

    /// <summary>The last delivered offset, or the next offset to deliver if nothing is in flight.</summary>
    public long EndOffset { get; private set; }

    /// <summary>Sorted by offset.</summary>
    public IReadOnlyList<InFlightBatch> Batches => _batches;

    public bool IsEmpty => _batches.Count == 0;

    /// <summary>The number of in-flight offsets, including complete ones.</summary>
    public long Count => IsEmpty ? 0 : EndOffset - StartOffset + 1;

    private bool IsBehindStart => IsEmpty || StartOffset > _batches[^1].LastOffset;

    /// <summary>Restores persisted state. Gaps between batches were delivered but not completed, and are delivered
    /// again.</summary>
    /// <returns>Null if batches overlap, are inverted or lie below the start offset.</returns>
    public static InFlightRecords? Load(long startOffset, IReadOnlyList<StateBatch> batches)
    {
        InFlightRecords loaded = new(startOffset);
        long next = startOffset;
        foreach (StateBatch batch in batches)
        {
            if (batch.FirstOffset < next || batch.LastOffset < batch.FirstOffset)
            {
                return null;
            }

            if (batch.FirstOffset > next)
            {
                loaded._batches.Add(InFlightBatch.Fresh(next, batch.FirstOffset - 1));
            }

            loaded._batches.Add(InFlightBatch.Of(batch));
            next = batch.LastOffset + 1;
        }

        if (!loaded.IsEmpty)
        {
            loaded.EndOffset = next - 1;
            loaded._mayBeAvailable = true;
            loaded.Advance();
        }

        return loaded;
    }

    /// <summary>Returns the first available in-flight offset, or else the first undelivered offset.</summary>
    public long NextOffset()
    {
        if (IsBehindStart)
        {
            _mayBeAvailable = false;
            return EndOffset;
        }

        if (_mayBeAvailable)
        {
            foreach (InFlightBatch batch in _batches)
            {
                foreach (InFlightRun run in batch.Runs)
                {
                    if (run.IsAvailable)
                    {
                        return run.FirstOffset;
                    }
                }
            }

            _mayBeAvailable = false;
        }

        return EndOffset + 1;
    }

    /// <summary>Makes <see cref="NextOffset"/> search the in-flight records again.</summary>
    public void MarkAvailable() => _mayBeAvailable = true;

    /// <summary>The index of the last batch that begins at or before an offset; -1 if none does.</summary>
    public int Floor(long offset)
    {
        int low = 0;
        int high = _batches.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_batches[middle].FirstOffset <= offset)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low - 1;
    }

    /// <summary>The batches that overlap a range.</summary>
    public IReadOnlyList<InFlightBatch> Overlapping(long firstOffset, long lastOffset)
    {
        int from = Floor(firstOffset);
        if (from < 0 || _batches[from].LastOffset < firstOffset)
        {
            from++;
        }

        int to = Floor(lastOffset);
        return from > to ? [] : _batches.GetRange(from, to - from + 1);
    }

    public void Add(InFlightBatch batch)
    {
        _batches.Insert(Floor(batch.FirstOffset) + 1, batch);
        if (batch == _batches[0] && batch.FirstOffset > StartOffset)
        {
            // There are no records before this batch.
            StartOffset = batch.FirstOffset;
        }

        EndOffset = Math.Max(EndOffset, batch.LastOffset);
    }

    public void Remove(InFlightBatch batch) => _batches.Remove(batch);

    /// <summary>Counts the complete records from the start offset on, including pending transitions.</summary>
    public int CompleteCount()
    {
        long count = 0;
        foreach (InFlightBatch batch in _batches)
        {
            foreach (InFlightRun run in batch.Runs)
            {
                if (run.State is RecordState.Acknowledged or RecordState.Archived && run.LastOffset >= StartOffset)
                {
                    count += run.LastOffset - Math.Max(run.FirstOffset, StartOffset) + 1;
                }
            }
        }

        return (int)count;
    }

    /// <summary>Advances the start offset past complete records and drops them. Returns true if it moved.</summary>
    public bool Advance()
    {
        long before = StartOffset;
        int gone = 0;
        while (gone < _batches.Count)
        {
            InFlightRun? open = _batches[gone].Runs.FirstOrDefault(static run => !run.IsDone);
            if (open is not null)
            {
                StartOffset = Math.Max(StartOffset, open.FirstOffset);
                break;
            }

            gone++;
        }

        if (gone == _batches.Count && gone > 0)
        {
            StartOffset = EndOffset = Math.Max(StartOffset, _batches[^1].LastOffset + 1);
        }

        _batches.RemoveRange(0, gone);
        return StartOffset > before;
    }

    /// <summary>Advances past deleted or aborted records, and archives those that are available.</summary>
    public void MoveStart(long offset)
    {
        if (offset <= StartOffset)
        {
            return;
        }

        Archive(0, offset - 1, RecordState.Available);
        StartOffset = Math.Max(StartOffset, offset);
        EndOffset = Math.Max(EndOffset, StartOffset);
    }

    /// <summary>Archives the records of a range that are in <paramref name="state"/>.</summary>
    /// <remarks>No member will acknowledge these records. So the start offset must advance here, or they would use up
    /// the limit of records in flight.</remarks>
    public void Archive(long firstOffset, long lastOffset, RecordState state)
    {
        foreach (InFlightBatch batch in Overlapping(firstOffset, lastOffset))
        {
            if (!batch.IsSplit && batch.Whole.State != state)
            {
                continue;
            }

            if (!batch.IsSplit && batch.IsWithin(firstOffset, lastOffset))
            {
                batch.Whole.SetState(RecordState.Archived);
                continue;
            }

            foreach (InFlightRun run in batch.Within(firstOffset, lastOffset))
            {
                if (run.State == state)
                {
                    run.SetState(RecordState.Archived);
                }
            }
        }

        Advance();
    }
}
