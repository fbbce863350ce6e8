using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Finds the remote segments that hold the offsets of one log, for one read. The store can also have segments
/// that an unclean election has replaced, and <c>RemoteHistory</c> leaves those out. Not thread-safe.</summary>
internal sealed class RemoteLineage(PartitionLog log, RemoteServices services, CancellationToken cancellation)
{
    public PartitionLog Log => log;

    public RemoteServices Services => services;

    public CancellationToken Cancellation => cancellation;

    /// <summary>Null until the catalog is loaded.</summary>
    public RemoteHistory? History => services.Catalog.SegmentsOf(log.TopicId, log.TopicPartition.Partition)
        ?.In(log.Epochs.Entries, log.LogEndOffset);

    /// <summary>Returns the ranges that hold the offsets of an interval, without a gap. The last can reach beyond it.
    /// </summary>
    /// <exception cref="RemoteReadException">An offset is in no known segment.</exception>
    public IEnumerable<RemoteRange> Ranges(long from, long to)
    {
        if (from >= to)
        {
            yield break;
        }

        RemoteHistory history = History ?? throw new RemoteReadException(
            ErrorCode.ReplicaNotAvailable, $"The remote segments of {log.TopicPartition} are not known yet");
        foreach (RemoteRange range in history.From(from))
        {
            if (range.StartOffset > from || from < log.LogStartOffset)
            {
                break;
            }

            yield return range;
            if ((from = range.EndOffset + 1) >= to)
            {
                yield break;
            }
        }

        throw from < log.LogStartOffset
            ? new RemoteReadException(ErrorCode.OffsetOutOfRange, $"Offset {from} of {log.TopicPartition} was deleted")
            : new RemoteReadException(
                ErrorCode.ReplicaNotAvailable, $"No remote segment holds offset {from} of {log.TopicPartition}");
    }

    /// <inheritdoc cref="Ranges"/>
    public RemoteRange RangeAt(long offset)
    {
        using IEnumerator<RemoteRange> ranges = Ranges(offset, offset + 1).GetEnumerator();
        ranges.MoveNext();
        return ranges.Current;
    }

    public async ValueTask<RemoteSegmentReader> OpenAsync(RemoteSegment segment, bool isBackward = false) => new(
        services, await services.OpenAsync(segment, cancellation),
        new ReadAhead(services, isBackward ? Before : After, isBackward), cancellation);

    private IEnumerable<RemoteSegment> After(RemoteSegment segment)
    {
        while (segment.EndOffset + 1 < log.LocalStartOffset && History?.Find(segment.EndOffset + 1) is { } range)
        {
            yield return segment = range.Segment;
        }
    }

    private IEnumerable<RemoteSegment> Before(RemoteSegment segment)
    {
        while (segment.StartOffset > log.LogStartOffset && History?.Find(segment.StartOffset - 1) is { } range)
        {
            yield return segment = range.Segment;
        }
    }
}
