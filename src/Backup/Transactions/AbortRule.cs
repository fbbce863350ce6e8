using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Transactions;

/// <summary>The records of a transaction in one partition, with their place in a restore.</summary>
/// <param name="IsOutside">True if the restore ends before the part's marker.</param>
internal sealed record PlacedPart(TopicPartition Partition, TransactionPart Part, bool IsOutside)
{
    /// <summary>True for a commit outside the restore whose producer keeps its epoch. The other parts of its
    /// transaction can be found only by their times; see <see cref="MarkerMatching"/>.</summary>
    public bool NeedsMatching => IsOutside && Part is { Marker.IsCommit: true, IsBumped: false };
}

/// <summary>Decides which commit markers a restore writes as abort markers, so that it restores no half of a
/// transaction.</summary>
/// <remarks>
/// <para>Say a transaction moves money from an account in partition A to one in partition B. Its marker in A lies
/// before the end of the restore, and its marker in B after it. The restore aborts the open part in B, so it must abort
/// the part in A too. It also aborts the later transactions of that producer, which may build on this one.</para>
/// <para>A producer that gets a new epoch for each transaction (KIP-890) makes this easy, because the parts of one
/// transaction have one epoch. For other producers, <see cref="MarkerMatching"/> finds them by time. See
/// docs/internals/backup-format.md.</para>
/// </remarks>
internal sealed class AbortRule
{
    private readonly Dictionary<long, ProducerRule> _producers = [];

    /// <param name="parts">For each producer and partition, at least the first committed part outside the restore, and
    /// the part that is still open. If a part needs matching by time, the parts around its time must be included
    /// too.</param>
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

        // An open part aborts the other parts of its own epoch. It says nothing about later epochs, because it can be a
        // hanging transaction of an old client.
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
