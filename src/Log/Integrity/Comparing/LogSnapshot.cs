using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The segments of a log at one moment. It holds their files, so the cleaner and retention can go on.
/// </summary>
public sealed class LogSnapshot : IDisposable
{
    private List<Part> _parts;

    /// <summary>On the owner's strand.</summary>
    /// <param name="isByKey">True to compare what a reader would end with, and not the batches.</param>
    public LogSnapshot(PartitionLog log, bool isByKey)
    {
        (Log, IsByKey) = (log, isByKey);
        _parts = [.. log.Segments.Where(static one => one.TryAcquire()).Select(static one => new Part(one))];
        (long end, long with) = log.State.Compaction;

        // In a topic that was compacted once, the replicas stay different below that offset.
        Bounds = isByKey
            ? new(log.LocalStartOffset, log.LastStableOffset, log.HighWatermark, end, with)
            : new(Math.Max(log.LocalStartOffset, end), log.HighWatermark, log.HighWatermark);
    }

    public LogBounds Bounds { get; }

    internal PartitionLog Log { get; }

    internal bool IsByKey { get; }

    internal IReadOnlyList<Part> Parts => _parts;

    public void Dispose() => Interlocked.Exchange(ref _parts, []).ForEach(static part => part.Segment.Dispose());

    internal sealed record Part(LogSegment Segment)
    {
        public int SizeBytes { get; } = Segment.SizeBytes;

        public long NextOffset { get; } = Segment.NextOffset;

        public int Version { get; } = Segment.Version;
    }
}
