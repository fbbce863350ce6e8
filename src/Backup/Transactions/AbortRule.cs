using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Transactions;

/// <summary>A part of a transaction, and its place in a restore.</summary>
/// <param name="IsOutside">True if the restored partition lacks its marker.</param>
internal sealed record PlacedPart(TopicPartition Partition, TransactionPart Part, bool IsOutside)
{
    /// <summary>True for a commit whose other markers only their times can show.</summary>
    public bool NeedsMatching => IsOutside && Part is { Marker.IsCommit: true, IsBumped: false };
}

/// <summary>The choice of the commit markers that a restore writes as abort markers: those of a transaction that has
/// a part outside the restore, and those of the same producer's later transactions.</summary>
internal sealed class AbortRule
{
    private readonly Dictionary<long, ProducerRule> _producers = [];

    /// <param name="parts">Of each producer and partition, the first commit and the open part outside the restore.
    /// For a part that needs matching, also the parts around it in time.</param>
    public AbortRule(IEnumerable<PlacedPart> parts)
    {
        foreach (IGrouping<long, PlacedPart> producer in parts.GroupBy(one => one.Part.Producer))
        {
            PlacedPart[] known = [.. producer.Distinct()];
            PlacedPart? first = FirstOutside(known);
            List<TransactionPart> earlier = [];
            long time = first is { NeedsMatching: true }
                ? MarkerMatching.FindStart(known, first, earlier)
                : long.MaxValue;
            _producers[producer.Key] = new ProducerRule(
                [.. known.Select(one => one.Part).Where(part => part.Marker is null)], first?.Part, time, earlier);
        }
    }

    /// <summary>Returns the earliest commit outside the restore among the parts of one producer.</summary>
    public static PlacedPart? FirstOutside(IEnumerable<PlacedPart> parts) => parts
        .Where(one => one is { IsOutside: true, Part.Marker.IsCommit: true })
        .OrderBy(one => one.Part.Epoch).ThenBy(one => one.Part.Marker!.Time).FirstOrDefault();

    /// <summary>True for a committed part that the restore must abort.</summary>
    public bool Aborts(TransactionPart part)
    {
        if (part.Marker is not { IsCommit: true } marker || !_producers.TryGetValue(part.Producer, out var rule))
        {
            return false;
        }

        // A part without a marker says nothing about later epochs: it can be a hanging transaction of an old client.
        if (part.IsBumped && Array.Exists(rule.Open, open => open.Epoch == part.Epoch))
        {
            return true;
        }

        if (rule.First is not { } first || part.Epoch != first.Epoch)
        {
            return part.Epoch > rule.First?.Epoch;
        }

        return part.IsBumped || (marker.Time >= rule.FromTime && !rule.Earlier.Contains(part));
    }

    /// <param name="FromTime">The time of the first marker of the transaction of <paramref name="First"/>.</param>
    /// <param name="Earlier">The parts of earlier transactions whose markers have that time too.</param>
    private sealed record ProducerRule(
        TransactionPart[] Open, TransactionPart? First, long FromTime, List<TransactionPart> Earlier);
}
