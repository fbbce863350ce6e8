using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>Checks a local segment before it is uploaded, and builds its indexes again. All replicas delete their own
/// segments after the upload, so a corrupt copy could not be repaired.</summary>
public static class CopyCheck
{
    /// <summary>Returns the position of the first batch that a remote read would reject or miss, or null.</summary>
    /// <param name="copy">The description that the copy gets.</param>
    /// <exception cref="OperationCanceledException">The log was truncated.</exception>
    /// <exception cref="ObjectStoreException">It has old messages, which lack the epochs that find a copy.</exception>
    public static async Task<long?> FindDamageAsync(
        SealedSegment source, RemoteSegment copy, CancellationToken cancellation)
    {
        using BatchScanner scanner = source.Scan();
        (long nextOffset, long turnEnd) = (source.BaseOffset, WorkSlices.Bytes);
        while (scanner.MoveNext())
        {
            if (scanner.IsLegacy)
            {
                throw new ObjectStoreException(
                    ObjectStoreError.Damaged, $"Segment {source.BaseOffset} of {copy.Partition} has records of format "
                    + "0 or 1, which cannot be tiered. The partition stays on the disks until they are deleted.");
            }

            if (BatchHeader.Parse(scanner.Header, (int)scanner.BatchPosition, copy) is not { } batch
                || !scanner.IsInOrder(nextOffset, copy.EndOffset + 1, copy.SizeBytes))
            {
                scanner.RejectCurrent();
                break;
            }

            source.Indexer?.Add(scanner.Info, (int)scanner.BatchPosition);
            nextOffset = batch.LastOffset + 1;
            if (scanner.Position >= turnEnd)
            {
                turnEnd = scanner.Position + WorkSlices.Bytes;
                WorkSlices.Pause();
                await Task.Yield(); // the thread also serves producers
                cancellation.ThrowIfCancellationRequested();
            }
        }

        source.ThrowIfTruncated();
        if (scanner.IsTorn)
        {
            source.Damaged?.Invoke(new BatchLocation((int)scanner.Position, nextOffset));
        }
        else if (source.Indexer is { } indexer)
        {
            (source.OffsetIndex, source.TimeIndex) = indexer.Finish();
        }

        return scanner.IsTorn || source.HasUnseenDamage ? scanner.Position : null;
    }
}
