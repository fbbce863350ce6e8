using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The segments of a log and their sizes at one moment. A <c>LogDigest</c> reads them while the log goes
/// on.</summary>
public sealed class LogSnapshot : IDisposable
{
    private LogSegment[] _held;

    /// <summary>On the owner's strand.</summary>
    /// <param name="isByKey">True to compare the last value of each key, as a compacted log needs it. False to compare
    /// the batches.</param>
    /// <param name="holdsFiles">True to keep the files open, so that the cleaner and retention cannot end the
    /// comparison. The space of deleted files is then freed later.</param>
    public LogSnapshot(PartitionLog log, bool isByKey, bool holdsFiles)
    {
        (Log, IsByKey) = (log, isByKey);
        Parts = Array.ConvertAll(log.Segments, static one => new Part(one));
        _held = holdsFiles ? Array.FindAll(log.Segments, static one => one.TryAcquire()) : [];
        (long end, long with) = log.State.Compaction;

        // If the topic was compacted in the past, each replica may have removed other records below that end. So a
        // comparison of batches begins there.
        Bounds = isByKey
            ? new(log.LocalStartOffset, log.LastStableOffset, log.HighWatermark, end, with)
            : new(Math.Max(log.LocalStartOffset, end), log.HighWatermark, log.HighWatermark);
    }

    public LogBounds Bounds { get; }

    internal PartitionLog Log { get; }

    internal bool IsByKey { get; }

    internal IReadOnlyList<Part> Parts { get; }

    public void Dispose() => Array.ForEach(Interlocked.Exchange(ref _held, []), static one => one.Dispose());

    internal sealed record Part(LogSegment Segment)
    {
        public int SizeBytes { get; } = Segment.SizeBytes;

        public long NextOffset { get; } = Segment.NextOffset;

        public int Version { get; } = Segment.Version;
    }
}
