using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tiering.Ownership;

/// <summary>Compares the segments in a store with those in the catalog, by their random ids. <c>StoreTenure</c> uses it
/// when the tokens do not show whose store it is. Thread-safe.</summary>
/// <param name="exists">Tests that the metadata has a partition.</param>
internal sealed class StoreComparison(
    IObjectStore store, string keyPrefix, IRemoteCatalog catalog, Func<RemotePartition, bool> exists,
    CancellationToken cancellation)
{
    private IEnumerable<RemoteSegment> Finished =>
        from partition in catalog.Partitions
        where exists(partition)
        from segment in catalog.SegmentsOf(partition.TopicId, partition.Index)?.All ?? []
        where segment.State == RemoteSegmentState.CopyFinished
        select segment;

    /// <summary>Tests that the cluster's topics have finished copies, and that the store has no object of any segment
    /// in the catalog.</summary>
    /// <exception cref="ObjectStoreException">The store or the catalog failed.</exception>
    public async Task<bool> LacksAllCopiesAsync()
    {
        await catalog.CatchUpAllAsync(cancellation);
        return Finished.Any() && !await ListAsync().AnyAsync(one => IsListed(one.Name), cancellation);
    }

    /// <summary>Returns what the store has or lacks, as the rest of a sentence about it, or null if both agree.
    /// </summary>
    /// <exception cref="ObjectStoreException">The store or the catalog failed.</exception>
    public async Task<string?> FindDifferenceAsync()
    {
        await catalog.CatchUpAllAsync(cancellation);
        HashSet<Uuid> unseen = [.. Finished.Select(static segment => segment.Id)];
        await foreach ((string key, ObjectName name) in ListAsync())
        {
            // An upload writes the manifest last, so the remains of a failed one do not count.
            if (key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal) && !IsListed(name))
            {
                return $"has a segment that this cluster does not know: {key}";
            }

            unseen.Remove(name.SegmentId);
        }

        return Finished.FirstOrDefault(segment => unseen.Contains(segment.Id)) is { } first
            ? $"lacks {unseen.Count} segment(s) that this cluster has uploaded, perhaps to another place, such as "
                + $"offset {first.StartOffset} of {first.Partition}"
            : null;
    }

    private bool IsListed(ObjectName name) =>
        catalog.SegmentsOf(name.TopicId, name.Partition)?.Find(name.SegmentId) is not null;

    private IAsyncEnumerable<(string Key, ObjectName Name)> ListAsync() =>
        ObjectNames.ListAsync(store, keyPrefix, keyPrefix, cancellation);
}
