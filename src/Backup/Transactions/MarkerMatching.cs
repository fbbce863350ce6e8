using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Backup.Transactions;

/// <summary>Finds the markers that belong to one transaction, for a producer that keeps its epoch from one transaction
/// to the next (before KIP-890). <see cref="AbortRule"/> needs them.</summary>
/// <remarks>Nothing in the logs links the markers. But three rules narrow the choice: all records of a transaction
/// precede its markers, all its markers precede those of the next transaction, and it has at most one marker in a
/// partition. With markers in A at 100 ms, B at 101, A at 600 and B at 602, the last one can share its transaction only
/// with the third. Where the rules leave a choice, this class guesses that a transaction begins after the longest
/// pause.</remarks>
internal static class MarkerMatching
{
    /// <summary>The longest time between two markers of one transaction that is expected.</summary>
    public const int MaxSpreadMs = 30_000;

    // All pauses of at least this length count as equally long, so that the guess takes the earliest of them as the
    // start of the transaction. A start that is too early only aborts one more whole transaction, while one that is too
    // late would split a transaction.
    private const int LongPauseMs = 1000;
    private const int RoundsToCompare = 3;

    /// <summary>Returns the time of the first marker of the transaction of <paramref name="member"/>.</summary>
    /// <param name="earlier">Receives the parts of earlier transactions whose markers have that time too.</param>
    public static long FindStart(IEnumerable<PlacedPart> known, PlacedPart member, List<TransactionPart> earlier)
    {
        PlacedPart[] parts =
        [
            .. known.Where(one => one.Part is { Marker: not null, IsBumped: false })
                .Where(one => one.Part.Epoch == member.Part.Epoch)
                .OrderBy(TimeOf).ThenBy(WrittenAt).ThenBy(one => one.IsOutside),
        ];
        int at = Array.IndexOf(parts, member);
        int earliest = EarliestStart(parts, at);
        int start = IsSureStart(parts, earliest) ? earliest : Guess(parts, earliest, at);
        earlier.AddRange(parts[..start].Where(one => TimeOf(one) == TimeOf(parts[start])).Select(one => one.Part));
        return TimeOf(parts[start]);
    }

    private static bool IsSureStart(PlacedPart[] parts, int at) => at == 0
        || TimeOf(parts[at - 1]) < WrittenAt(parts[at])
        || parts[at - 1].Partition == parts[at].Partition
        || !parts[at - 1].Part.Marker!.IsCommit;

    /// <summary>Chooses the marker after the longest pause as the first of the transaction. If the producer writes to
    /// the same partitions each time, its markers come in rounds of equal length, and the pauses before three such
    /// rounds are added up.</summary>
    private static int Guess(PlacedPart[] parts, int earliest, int latest)
    {
        int[] starts = [.. Enumerable.Range(earliest, latest - earliest + 1)];
        int width = parts.DistinctBy(one => one.Partition).Count();
        int[] regular = Array.FindAll(starts, start => RoundsOf(start, width).All(one => IsRound(parts, one, width)));
        return regular.Length > 0
            ? regular.MaxBy(start => RoundsOf(start, width).Sum(one => PauseBefore(parts, one)))
            : starts.MaxBy(start => PauseBefore(parts, start));
    }

    private static int EarliestStart(PlacedPart[] parts, int at)
    {
        HashSet<TopicPartition> partitions = [parts[at].Partition];
        long writtenAt = WrittenAt(parts[at]);
        int start = at;
        while (start > 0 && parts[start - 1] is { Part.Marker.IsCommit: true } previous
            && TimeOf(previous) >= Math.Max(writtenAt, TimeOf(parts[at]) - MaxSpreadMs)
            && partitions.Add(previous.Partition))
        {
            writtenAt = Math.Max(writtenAt, WrittenAt(previous));
            start--;
        }

        return start;
    }

    private static IEnumerable<int> RoundsOf(int start, int width) =>
        Enumerable.Range(0, RoundsToCompare).Select(round => start - (round * width));

    private static bool IsRound(PlacedPart[] parts, int start, int width) => start >= 0
        && parts.Skip(start).Take(width).DistinctBy(one => one.Partition).Count() == width;

    private static long PauseBefore(PlacedPart[] parts, int at) =>
        at == 0 ? LongPauseMs : Math.Clamp(TimeOf(parts[at]) - TimeOf(parts[at - 1]), 0, LongPauseMs);

    private static long TimeOf(PlacedPart one) => one.Part.Marker!.Time;

    // Returns the time of the part's last records. A timestamp after the marker's comes from a producer with a wrong
    // clock, and is ignored.
    private static long WrittenAt(PlacedPart one) =>
        one.Part.LastTimestamp <= TimeOf(one) ? one.Part.LastTimestamp : long.MinValue;
}
