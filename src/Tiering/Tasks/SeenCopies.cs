using KRaftSharp.Log.Remote;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Counts another broker's copies only after this node has found one of them in its own store. Thread-safe.
/// </summary>
/// <remarks>Brokers whose URLs lead to different places, such as a folder on each machine, would otherwise drop all
/// replicas of a segment but one.</remarks>
internal sealed class SeenCopies(TierServices services)
{
    private readonly Lock _lock = new();
    private readonly List<int> _seenBrokers = [services.BrokerId];

    // The latest copy of each broker that is not seen yet.
    private readonly List<RemoteSegment> _wanted = [];
    private volatile string? _error;

    /// <summary>The reason why the last search did not find a copy in a store that responds, or null.</summary>
    public string? Error => _error;

    /// <summary>Returns the offset up to which the copies of an interval count. The next search tries the others.
    /// </summary>
    public long EndOf(RemoteHistory history, long startOffset, long endOffset)
    {
        long seenEnd = endOffset;
        lock (_lock)
        {
            foreach (RemoteRange range in history.From(startOffset))
            {
                int broker = range.Segment.BrokerId;
                if (range.StartOffset < endOffset && !_seenBrokers.Contains(broker))
                {
                    seenEnd = Math.Min(seenEnd, range.StartOffset);
                    Want(range.Segment);
                }
            }
        }

        return seenEnd;
    }

    /// <summary>Looks for the wanted copies. One run at a time.</summary>
    /// <exception cref="ObjectStoreException">The store failed, or lacks a copy.</exception>
    public async Task SearchAsync()
    {
        RemoteSegment[] wanted;
        lock (_lock)
        {
            wanted = [.. _wanted];
            _wanted.Clear();
        }

        string? error = null;
        foreach (RemoteSegment segment in wanted)
        {
            error = await FindErrorAsync(segment) ?? error;
        }

        _error = error;
        if (error is not null)
        {
            throw new ObjectStoreException(ObjectStoreError.Missing, error);
        }
    }

    private void Want(RemoteSegment segment)
    {
        _wanted.RemoveAll(other => other.BrokerId == segment.BrokerId);
        _wanted.Add(segment);
    }

    private async Task<string?> FindErrorAsync(RemoteSegment segment)
    {
        try
        {
            await services.Segments.OpenAsync(segment, services.Stopping);
        }
        catch (ObjectStoreException error) when (error.Error is ObjectStoreError.Missing or ObjectStoreError.Damaged)
        {
            // Retention may have deleted it meanwhile.
            RemoteSegmentList listed = await services.Catalog.CatchUpAsync(
                segment.Partition.TopicId, segment.Partition.Index, services.Stopping);
            return listed.Find(segment.Id)?.State == RemoteSegmentState.CopyFinished
                ? $"{error.Message}. Broker {segment.BrokerId} has written it, so this broker keeps its local "
                    + "segments. Give all brokers one store that they share."
                : null;
        }

        lock (_lock)
        {
            _seenBrokers.Add(segment.BrokerId);
        }

        return null;
    }
}
