using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Backup.Tier;

/// <summary>Finds the remote segments that a restore must leave out, because they belong to the store's former owner.
/// </summary>
/// <remarks>Say a cluster is recovered from disk snapshots in which a log ends at offset 1000, and takes over the
/// store. The lost cluster had already uploaded the offsets 1000 to 1999. The recovered one writes other records at
/// these offsets, in the same leader epoch. Neither offsets nor epochs tell the two histories apart, so the times at
/// which the objects were written decide. See docs/internals/tiering.md.</remarks>
internal static class FormerHistory
{
    /// <summary>Returns each segment whose last offset was uploaded again later, or which the log's newer description
    /// does not count as tiered. Such a segment is not returned if it has the only copy of records that the log still
    /// needs.</summary>
    public static HashSet<RemoteSegment> Find(
        IEnumerable<(RemoteSegment Segment, DateTimeOffset WrittenAt)> stored, LogDescription description,
        DateTimeOffset describedAt)
    {
        var all = stored.OrderBy(one => one.Segment.StartOffset).ToList();
        RemoteSegmentList rest = RemoteSegmentList.Of([.. all.Select(one => one.Segment).DistinctBy(one => one.Id)]);
        RemoteHistory lineage = rest.In(description.Epochs, long.MaxValue);
        HashSet<RemoteSegment> former = [];
        List<(RemoteSegment Segment, DateTimeOffset WrittenAt)> around = [];
        int next = 0;
        foreach ((RemoteSegment segment, DateTimeOffset writtenAt) in all.OrderBy(one => one.Segment.EndOffset))
        {
            long last = segment.EndOffset;
            for (; next < all.Count && all[next].Segment.StartOffset <= last; next++)
            {
                around.Add(all[next]);
            }

            around.RemoveAll(one => one.Segment.EndOffset < last);
            bool isReplaced = (writtenAt < describedAt && last >= description.TieredEnd)
                || around.Exists(one => one.WrittenAt > writtenAt && lineage.RangeOf(one.Segment)?.EndOffset >= last);
            if (isReplaced && rest.With(segment with { State = RemoteSegmentState.DeleteStarted }) is var others
                && others.In(description.Epochs, long.MaxValue)
                    .ReadableEnd(Math.Max(segment.StartOffset, description.Start))
                >= Math.Min(last + 1, description.TieredEnd))
            {
                rest = others;
                former.Add(segment);
            }
        }

        return former;
    }
}
