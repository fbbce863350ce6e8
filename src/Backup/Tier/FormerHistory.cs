using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Backup.Tier;

/// <summary>Finds the segments that a store's former owner has uploaded after the snapshot from which its successor
/// started. Both have used the same offsets in the same leader epochs, so only the times of the objects tell.</summary>
internal static class FormerHistory
{
    /// <summary>Returns the segments whose end was uploaded again later, or lies beyond the end of a later
    /// description. Each stays if no other segment has its first records.</summary>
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
