using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;

namespace KRaftSharp.Log;

/// <summary>The work of one flush, captured on the owner's strand.</summary>
internal sealed record FlushWork(long EndOffset, int Truncations, bool IsDirectoryDirty, bool IsIdentityDirty)
{
    public byte[]? Epochs { get; init; }

    public List<TakenSnapshot>? Snapshots { get; init; }

    /// <summary>The segments with unflushed records, which the flush must release.</summary>
    public List<LogSegment>? Segments { get; private set; }

    /// <summary>The paths of offset and time indexes.</summary>
    public List<string>? Indexes { get; private set; }

    public List<(LogSegment Segment, AbortedChanges Changes)>? Aborted { get; private set; }

    public bool HasSmallFiles => IsDirectoryDirty || Indexes is not null || WritesFiles;

    /// <summary>True if the flush can create files, so that the folder must be flushed after them.</summary>
    public bool WritesFiles => Epochs is not null || Snapshots is not null || Aborted is not null;

    public void Take(LogSegment segment, bool withAborted)
    {
        if (segment.IsDirty && segment.TryAcquire())
        {
            segment.IsDirty = false;
            (Segments ??= new List<LogSegment>(1)).Add(segment);
        }

        // Flush the indexes of the active segment only together with a producer snapshot, because a recovery ignores
        // their entries after the last snapshot.
        if (segment.HasDirtyIndex && (segment.IsSealed || Snapshots is not null))
        {
            segment.TakeDirtyIndexes(Indexes ??= []);
        }

        if (withAborted && segment.Aborted.TakeChanges() is { } changes)
        {
            (Aborted ??= []).Add((segment, changes));
        }
    }
}
