using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Integrity.Comparing;

/// <summary>The digests that a <see cref="Comparison"/> has collected.</summary>
internal sealed class ComparisonResult
{
    public bool IsByKey { get; init; }

    /// <summary>True if nothing could be compared yet: one replica has compacted its log with records that another does
    /// not have yet.</summary>
    public bool IsBehind { get; set; }

    /// <summary>The offsets that are compared. Null before the replicas have reported their bounds, and if there is
    /// nothing to compare.</summary>
    public DigestRange? Range { get; set; }

    public SortedDictionary<int, long[]> Sums { get; } = [];

    /// <summary>The responses of the replicas that take no part.</summary>
    public SortedDictionary<int, CompareResultData> Refusals { get; } = [];

    /// <summary>Returns the replicas that have the same digests as one of them, that one included.</summary>
    public List<int> Agreeing(int broker) =>
        [.. Sums.Where(other => other.Value.AsSpan().SequenceEqual(Sums[broker])).Select(static other => other.Key)];

    /// <summary>Returns the replicas whose digest is that of a majority in every part of the range. They are equal to
    /// each other, because majorities overlap. They need not be a majority themselves: of three replicas, two can be
    /// wrong in different parts, and the third is still confirmed.</summary>
    public List<int> Confirmed(ReplicaView view) =>
    [
        .. Sums.Keys.Where(broker => Enumerable.Range(0, Range!.Parts).All(
            part => view.IsMajority(Sums.Values.Count(other => other[part] == Sums[broker][part])))),
    ];

    /// <summary>Returns the offsets among which a replica differs from any other, or null.</summary>
    public (long First, long End)? DifferenceOf(int broker)
    {
        (long First, long End)[] all =
            [.. Sums.Values.Select(other => Range!.Difference(Sums[broker], other)).OfType<(long, long)>()];
        return all.Length == 0 ? null : (all.Min(static one => one.First), all.Max(static one => one.End));
    }
}
