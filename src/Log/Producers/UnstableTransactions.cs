namespace KRaftSharp.Log.Producers;

/// <summary>The transactions that hold the last stable offset back, by their first offsets: those that are open, and
/// those whose marker is not yet below the high watermark.</summary>
internal sealed class UnstableTransactions
{
    private readonly SortedSet<long> _open = [];
    private readonly SortedSet<long> _all = [];
    private readonly PriorityQueue<long, long> _endedByMarker = new();

    public long? FirstOffset => _all.Count == 0 ? null : _all.Min;

    public long? FirstOpenOffset => _open.Count == 0 ? null : _open.Min;

    /// <summary>Returns those that have a marker. Snapshots do not contain them.</summary>
    public (long FirstOffset, long Marker)[] Ended() => [.. _endedByMarker.UnorderedItems];

    public void Begin(long firstOffset)
    {
        _open.Add(firstOffset);
        _all.Add(firstOffset);
    }

    public void End(long firstOffset, long marker)
    {
        _open.Remove(firstOffset);
        _endedByMarker.Enqueue(firstOffset, marker);
    }

    /// <summary>Takes back the result of <see cref="Ended"/>, as far as its markers are still in the log.</summary>
    public void Restore((long FirstOffset, long Marker)[] ended, long logEnd)
    {
        foreach ((long firstOffset, long marker) in ended)
        {
            if (marker < logEnd && _all.Add(firstOffset))
            {
                End(firstOffset, marker);
            }
        }
    }

    public void OnHighWatermark(long highWatermark)
    {
        while (_endedByMarker.TryPeek(out _, out long marker) && marker < highWatermark)
        {
            _all.Remove(_endedByMarker.Dequeue());
        }
    }

    public void Clear()
    {
        _open.Clear();
        _all.Clear();
        _endedByMarker.Clear();
    }
}
