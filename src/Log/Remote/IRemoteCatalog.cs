using KRaftSharp.Protocol;

namespace KRaftSharp.Log.Remote;

/// <summary>The remote segments of the whole cluster, as this node has read them. Thread-safe.</summary>
/// <remarks>A list can be behind what other nodes have recorded. A call that cannot finish in time throws an
/// <see cref="ObjectStoreException"/> with <see cref="ObjectStoreError.Unavailable"/> and the cause.</remarks>
public interface IRemoteCatalog
{
    /// <summary>Raised on any thread when a partition's list has changed, or has segments and has become known. A
    /// handler must not block.</summary>
    event Action<RemotePartition>? Changed;

    /// <summary>The partitions that have segments, also those of deleted topics.</summary>
    IReadOnlyList<RemotePartition> Partitions { get; }

    /// <summary>The reason why the catalog cannot be read at present, or null.</summary>
    string? Error { get; }

    /// <summary>True if the node has read every record. Otherwise an object that it does not know may be in use.
    /// </summary>
    bool IsComplete { get; }

    /// <summary>Returns a partition's segments, or null until the node has caught up once since its start.</summary>
    RemoteSegmentList? SegmentsOf(Uuid topicId, int partition);

    /// <summary>Returns a partition's segments with everything that was recorded before this call.</summary>
    Task<RemoteSegmentList> CatchUpAsync(Uuid topicId, int partition, CancellationToken cancellation);

    /// <summary>Waits until the lists of all partitions have everything that was recorded before this call.</summary>
    Task CatchUpAllAsync(CancellationToken cancellation);

    /// <summary>Records a segment in its <see cref="RemoteSegment.State"/>, and waits until its list shows the
    /// result. A call that throws may still take effect.</summary>
    /// <returns>False if the segment is not in this state afterwards, because another node has changed it.</returns>
    Task<bool> RecordAsync(RemoteSegment segment, CancellationToken cancellation);
}
