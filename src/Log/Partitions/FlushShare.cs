using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log;

/// <summary>One log's part in a flush of many logs. It covers only the records of the active segment.</summary>
/// <remarks>A write to 100 partitions would need 100 calls of fsync. So the logs of one
/// directory can share one flush of the file system. A share notes its log's end offset before that flush, and
/// afterwards moves the recovery point there. A log that needs more than its records on disk, such as the name of
/// a new file, flushes alone. See docs/internals/log.md.</remarks>
public sealed class FlushShare
{
    private readonly LogState _log;
    private readonly LogFlusher _flusher;
    private readonly LogSegment _segment;
    private readonly int _truncations;
    private long _start;
    private long _endOffset = -1;

    internal FlushShare(LogState log, LogFlusher flusher) =>
        (_log, _flusher, _segment, _truncations) = (log, flusher, log.Segments.Active, log.Recovery.Truncations);

    /// <summary>The number of logs from which their disk gains by a shared flush.</summary>
    public int MinCount => _log.OpenOptions.Storage.MinSharedFlushFiles;

    /// <summary>Flushes what the logs of one directory have now. Any thread.</summary>
    /// <returns>False if each log must flush by itself, which also reports its error.</returns>
    public static async ValueTask<bool> TryFlushAsync(IReadOnlyList<FlushShare> shares)
    {
        List<FlushShare> open = [.. shares.Where(static share => share._segment.TryAcquire())];
        try
        {
            open.ForEach(static share => share.Begin());
            return open.Count > 0 && await open[0]._log.OpenOptions.Storage.TryFlushTogetherAsync(
                open.ConvertAll(static share => share._segment.File));
        }
        catch (Exception)
        {
            return false; // no waiter may be left behind
        }
        finally
        {
            open.ForEach(static share => share._segment.Dispose());
        }
    }

    /// <summary>Moves the recovery point after a successful flush. On the owner's strand.</summary>
    /// <remarks>It stays if the records need more by now, such as the name of a new segment.</remarks>
    public void Complete()
    {
        if (_endOffset >= 0 && _flusher.NeedsOnlyRecords)
        {
            _log.Recovery.Advance(_endOffset, _truncations);
            _flusher.RecordFlush(_start);
        }
    }

    // A segment publishes an offset after its bytes are written, so the flush that follows covers it.
    private void Begin() => (_start, _endOffset) = (_log.OpenOptions.Time.GetTimestamp(), _segment.NextOffset);
}
