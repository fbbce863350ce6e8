namespace KRaftSharp.Client.Consumer;

/// <summary>The prefetched records of one partition, as a <see cref="FetchedPart"/> for each response, oldest first and
/// without gaps. Owned by the polling caller.</summary>
/// <remarks>A part stays until the poll after its last record. So if a handler fails and the position steps back, the
/// record need not be fetched again.</remarks>
internal sealed class PartitionBuffer
{
    private readonly List<FetchedPart> _parts = [];

    public FetchedPart? First => _parts.Count > 0 ? _parts[0] : null;

    /// <summary>The serial number of the last part that was added. All partitions share one counter, so the partition
    /// with the lowest number has waited longest for records.</summary>
    public long LastFill { get; private set; }

    public void Add(FetchedPart part, long serial)
    {
        _parts.Add(part);
        LastFill = serial;
    }

    /// <summary>Returns the number of parts with records at or after an offset of the first part.</summary>
    public int PartsAfter(long position) => First?.NextOffset <= position ? _parts.Count - 1 : _parts.Count;

    /// <summary>True if the records from this offset on can be returned again.</summary>
    public bool ReachesBackTo(long offset) => First is { IsCorrupt: false } first && first.FirstOffset <= offset;

    public void DropBefore(long position)
    {
        while (First is { } first && first.NextOffset <= position)
        {
            first.Drop();
            _parts.RemoveAt(0);
        }

        if (First?.Open?.NextOffset <= position)
        {
            First.CloseBatch();
        }
    }

    /// <summary>Moves all parts out of their responses, and returns their size.</summary>
    public long LeaveResponses(FetchBudget budget)
    {
        long bytes = 0;
        foreach (FetchedPart part in _parts)
        {
            part.LeaveResponse(budget);
            bytes += part.Bytes.Length;
        }

        return bytes;
    }

    public void Clear() => DropBefore(long.MaxValue);
}
