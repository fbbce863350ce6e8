using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Log.Remote;

/// <summary>Compares <see cref="RemoteHistory"/> with a model in which a log is the epoch of each of its offsets.
/// </summary>
public sealed class LineageTests
{
    [Property(MaxTest = 300)]
    public void History_LeadersForkAndUpload_ShowsExactlyTheCopiesOfOneLog(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        List<int[]> logs = Branches(random);
        Dictionary<RemoteSegment, int[]> sources = Enumerable.Range(0, random.Below(25))
            .Select(id => (Id: id, Log: logs[random.Below(logs.Count)]))
            .ToDictionary(one => SegmentOf(one.Id, one.Log, random), one => one.Log);
        RemoteSegmentList list = sources.Keys.Aggregate(RemoteSegmentList.Empty, (built, segment) => built
            .With(segment.In(RemoteSegmentState.CopyStarted)).With(segment));
        int[] log = logs[random.Below(logs.Count)];
        int start = random.Below(log.Length);

        RemoteHistory history = list.In(EpochsOf(log, start, log.Length - 1), log.Length);

        List<long> tiered = [.. Offsets(start, log.Length - 1).Where(at => sources.Keys.Any(one => Holds(one, at)))];
        List<RemoteRange> ranges = [.. history.From(start)];
        Assert.Equal(tiered, ranges.SelectMany(range => Offsets(range.StartOffset, range.EndOffset)));
        Assert.All(ranges, range => Assert.True(
            Holds(sources.Keys.Single(one => one.Id == range.Segment.Id), range.EndOffset)));
        Assert.Equal(tiered.LastOrDefault(start - 1), Math.Max(history.HighestOffset, start - 1));
        Assert.InRange(history.SizeBytes(start), (10 * tiered.Count) - ranges.Count, 10 * tiered.Count);
        foreach (long offset in Offsets(start, log.Length))
        {
            Assert.Equal(tiered.Contains(offset), history.Find(offset) is not null);
            Assert.Equal(Offsets(offset, log.Length).First(at => !tiered.Contains(at)), history.ReadableEnd(offset));
            Assert.Equal(
                Offsets(offset, log.Length).First(at => !sources.Keys.Any(one => IsWhole(one) && Holds(one, at))),
                history.CopiedEnd(offset));
        }

        bool Holds(RemoteSegment segment, long offset) => segment.State == RemoteSegmentState.CopyFinished
            && offset >= Math.Max(start, segment.StartOffset) && offset <= segment.EndOffset && offset < log.Length
            && sources[segment][offset] == log[offset];

        bool IsWhole(RemoteSegment segment) => Holds(segment, segment.EndOffset);
    }

    /// <summary>Each leader continues a prefix of an earlier log, with its own epoch.</summary>
    private static List<int[]> Branches(Prng random)
    {
        List<int[]> logs = [[.. Enumerable.Repeat(0, random.Between(1, 20))]];
        for (int epoch = 1, count = random.Between(1, 7); epoch < count; epoch++)
        {
            int[] parent = logs[random.Below(logs.Count)];
            int kept = random.Below(2) == 0 ? parent.Length : random.Below(parent.Length);
            logs.Add([.. parent[..kept], .. Enumerable.Repeat(epoch, random.Between(1, 20))]);
        }

        return logs;
    }

    private static RemoteSegment SegmentOf(int id, int[] log, Prng random)
    {
        int start = random.Below(log.Length);
        int end = random.Between(start, Math.Min(start + 15, log.Length - 1));
        return RemoteSegments.Of(id, start, end, EpochsOf(log, start, end))
            .In(random.Below(3) > 0 ? RemoteSegmentState.CopyFinished : (RemoteSegmentState)random.Below(3));
    }

    private static EpochEntry[] EpochsOf(int[] log, int first, int last) =>
        [.. Offsets(first, last).Select(at => new EpochEntry(log[at], at)).DistinctBy(entry => entry.Epoch)];

    private static IEnumerable<long> Offsets(long first, long last) =>
        Enumerable.Range((int)first, (int)(last - first + 1)).Select(offset => (long)offset);
}
