using System.Collections.Concurrent;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Checks that the store has the objects of a segment that the catalog lists as copied. <c>CopyWatch</c> calls
/// it before a local segment is dropped, and other tasks before they delete another copy of the same records.
/// Thread-safe.</summary>
internal sealed class CopyProbe(TierServices services)
{
    private readonly ConcurrentDictionary<int, bool> _seenBrokers = new();

    /// <summary>Limits the number of partitions that check their copies in the store at the same time.</summary>
    public TaskSlots Slots { get; } = new(() => services.Options().MaxExpirations, services.Offload);

    /// <summary>Tests that a broker is known to use the same store as this node, because this node has found a segment
    /// there that the broker has uploaded.</summary>
    /// <remarks>The URLs of two brokers can lead to different places, such as a local folder on each machine.</remarks>
    public bool SharesStoreWith(int broker) => broker == services.BrokerId || _seenBrokers.ContainsKey(broker);

    /// <summary>Remembers each broker that has uploaded a segment which is both in the catalog (<c>listed</c>) and
    /// among the store's objects (<c>listing</c>). Such a broker uses the same store as this node.</summary>
    public void Note(RemoteSegmentList listed, IReadOnlyDictionary<string, ObjectEntry> listing)
    {
        foreach (RemoteSegment segment in listed.All.Where(one => one.State == RemoteSegmentState.CopyFinished
            && !SharesStoreWith(one.BrokerId) && services.Segments.IsShownBy(one, listing)))
        {
            _seenBrokers[segment.BrokerId] = true;
        }
    }

    /// <summary>Returns the reason why an uploaded segment cannot be read, or null. It reads the object that describes
    /// the segment (its manifest), and then one byte each of the records and of the indexes, which shows that both
    /// exist and have the right sizes.</summary>
    /// <param name="listing">The objects of the partition, if they were just listed. That saves the reads.</param>
    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task<string?> FindFaultAsync(
        RemoteSegment segment, IReadOnlyDictionary<string, ObjectEntry>? listing = null)
    {
        try
        {
            if (listing is null || !services.Segments.IsShownBy(segment, listing))
            {
                StoredSegment stored = await services.Segments.OpenAsync(segment, services.Stopping);
                await stored.CheckSizesAsync(services.Stopping);
            }
        }
        catch (ObjectStoreException error) when (error.IsUnreadableObject)
        {
            return error.Message;
        }

        _seenBrokers[segment.BrokerId] = true;
        return null;
    }

    /// <summary>Tests that the store really has every segment that the catalog lists as copied and that overlaps these
    /// offsets. A caller checks this before it deletes an unfinished or unlisted upload of the same records, which
    /// might be their only copy.</summary>
    public async Task<bool> HasCopiesAsync(RemoteSegmentList listed, long firstOffset, long lastOffset)
    {
        foreach (RemoteSegment segment in listed.All.Where(one => one.State == RemoteSegmentState.CopyFinished
            && Math.Max(one.StartOffset, firstOffset) <= Math.Min(one.EndOffset, lastOffset)))
        {
            if (await FindFaultAsync(segment) is not null)
            {
                return false;
            }
        }

        return true;
    }
}
