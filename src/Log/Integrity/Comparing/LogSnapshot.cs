using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The segments of a log at one moment.</summary>
public sealed class LogSnapshot : IDisposable
{
    private LogSegment[] _held;

    /// <summary>On the owner's strand.</summary>
    /// <param name="isByKey">True to compare what a reader would end with, and not the batches.</param>
    /// <param name="holdsFiles">True to outlast the cleaner and retention, whose space then returns later.</param>
    public LogSnapshot(PartitionLog log, bool isByKey, bool holdsFiles)
    {
        (Log, IsByKey) = (log, isByKey);
        Parts = Array.ConvertAll(log.Segments, static one => new Part(one));
        _held = holdsFiles ? Array.FindAll(log.Segments, static one => one.TryAcquire()) : [];
        (long end, long with) = log.State.Compaction;

        // In a topic that was compacted once, the replicas stay different below that offset.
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
