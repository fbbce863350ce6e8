using KRaftSharp.Log.Remote;

namespace KRaftSharp.Tiering.Rules;

/// <summary>Decides whether objects that the catalog does not list may be deleted.</summary>
/// <remarks>Being unlisted is no proof: the catalog may have lost records, or the objects may be another cluster's.
/// </remarks>
internal static class OrphanRule
{
    /// <summary>The time after which no upload is still running.</summary>
    public static readonly TimeSpan MaxUploadTime = TimeSpan.FromDays(1);

    /// <summary>The time for which the mark of a deleted topic (<c>DeletionProofs</c>) stays in the store, so that
    /// uploads which arrive late are deleted too.</summary>
    public static readonly TimeSpan MarkLifetime = TimeSpan.FromDays(7);

    private const int ObjectsPerSegment = 3;

    /// <summary>Tests that the objects of one segment are the old remains of an upload, which no node can read.
    /// </summary>
    /// <param name="age">The time since the last of these objects was written.</param>
    public static bool IsFragment(int objectCount, TimeSpan age) =>
        objectCount < ObjectsPerSegment && age > MaxUploadTime;

    /// <summary>True if each record of a complete segment is below the log start, or is in a listed segment with the
    /// same leader epochs.</summary>
    public static bool IsReplaced(RemoteSegment segment, RemoteSegmentList listed, long logStartOffset) =>
        listed.In(segment.Epochs, segment.EndOffset + 1).ReadableEnd(Math.Max(segment.StartOffset, logStartOffset))
        > segment.EndOffset;

    /// <summary>Tests that a finished copy has the first offset of an unfinished upload, or the log start if that is
    /// higher.</summary>
    public static bool IsReplaced(long startOffset, RemoteSegmentList listed, long logStartOffset)
    {
        long offset = Math.Max(startOffset, logStartOffset);
        return listed.All.Any(segment => segment.State == RemoteSegmentState.CopyFinished
            && segment.StartOffset <= offset && offset <= segment.EndOffset);
    }
}
