using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>The services that all remote reads of a node share. Thread-safe.</summary>
/// <param name="cacheBytes">The limit for the blocks, indexes and manifests in memory.</param>
/// <param name="onBadIndex">Receives the damage of an index that a read can do without.</param>
public sealed class RemoteServices(
    SegmentStore store, IRemoteCatalog catalog, long cacheBytes, TimeProvider time,
    Action<ObjectStoreException> onBadIndex) : IDisposable
{
    /// <summary>The size of one request to the store.</summary>
    public int BlockBytes => Cache.BlockBytes;

    internal RemoteCache Cache { get; } = new(cacheBytes, time);

    internal IRemoteCatalog Catalog => catalog;

    public void Dispose() => Cache.Dispose();

    internal ValueTask<OpenSegment> OpenAsync(RemoteSegment segment, CancellationToken cancellation) =>
        Cache.GetAsync<OpenSegment>(OpenSegment.SourceOf(store, segment), cancellation);

    /// <summary>Returns the offset index or the time index. One that is missing or damaged counts as empty.</summary>
    internal async ValueTask<byte[]> IndexOfAsync(OpenSegment segment, IndexKind kind, CancellationToken cancellation)
    {
        try
        {
            return await Cache.GetAsync<byte[]>(segment.SourceOf(kind), cancellation);
        }
        catch (ObjectStoreException error) when (error.IsUnreadableObject && !IsDeleted(segment.Segment))
        {
            onBadIndex(error);
            return [];
        }
    }

    internal void ReportBadIndex(OpenSegment segment, string detail)
    {
        Cache.Distrust(segment.Segment.Id);
        onBadIndex(segment.Damaged(ObjectNames.Indexes, detail));
    }

    // True if retention has deleted the segment during the read. A missing index is then no damage.
    private bool IsDeleted(RemoteSegment segment) =>
        catalog.SegmentsOf(segment.Partition.TopicId, segment.Partition.Index)?.Find(segment.Id)?.State
        != RemoteSegmentState.CopyFinished;
}
