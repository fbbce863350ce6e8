using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Growth;

namespace KRaftSharp.Tests.Unit.Log.Remote;

public sealed class CatalogGrowthTests
{
    private readonly Prng _random = new(1);
    private RemoteSegmentList _list = RemoteSegmentList.Empty;

    [Fact]
    public void List_TenTimesTheSegments_KeepsUnder100BytesEachAndAddsAtTheSameCost()
    {
        long first = Add(500);
        Add(4000);
        long last = Add(500);

        Assert.InRange(last, 1, 2 * first);
        Assert.InRange(HeldBytes.Of(_list) / _list.All.Count, 1, 99);
    }

    /// <summary>Adds hourly segments of 1 GB with two epochs. Returns the bytes that this has allocated.</summary>
    private long Add(int count)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        foreach (int hour in Enumerable.Range(_list.All.Count, count))
        {
            (long start, long timeMs) = (hour * 100_000_000L, 1_800_000_000_000 + (hour * 3_600_000L));
            var segment = RemoteSegments.Of(0, start, start + 99_999_999, new(hour, start), new(hour + 1, start + 999));
            segment = segment with { Id = _random.NextUuid(), MaxTimestampMs = timeMs, EventTimestampMs = timeMs + 99 };
            _list = _list.With(segment.In(RemoteSegmentState.CopyStarted)).With(segment);
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
