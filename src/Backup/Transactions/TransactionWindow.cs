using KRaftSharp.Backup.Format;

namespace KRaftSharp.Backup.Transactions;

/// <summary>Keeps the few ended transactions of one partition that lie around a boundary, such as the end of a restore
/// point.</summary>
/// <remarks>A log can have millions of transactions, but <see cref="AbortRule"/> needs only those that may cross the
/// boundary. So for each producer this class keeps the last four parts before it, the first four after it, and the
/// first commit after it.</remarks>
/// <param name="isAfter">True for a part whose marker lies after the boundary.</param>
internal sealed class TransactionWindow(Func<TransactionPart, bool> isAfter)
{
    private const int PartsOnEachSide = 4;
    private const int MinSweepCount = 256;

    private readonly Dictionary<long, List<TransactionPart>> _before = [];
    private readonly Dictionary<long, List<TransactionPart>> _after = [];
    private int _sweepCount = MinSweepCount;

    public IEnumerable<TransactionPart> Parts => _before.Values.Concat(_after.Values).SelectMany(parts => parts);

    /// <summary>Continues after the end of a point, with the parts that ended before it.</summary>
    /// <param name="saved">Null at the start of a log.</param>
    public static TransactionWindow After(SavedPartition? saved, Func<TransactionPart, bool> isAfter)
    {
        TransactionWindow window = new(isAfter);
        foreach (TransactionPart part in saved?.Transactions.Where(part => !part.ReachesPast(saved.End)) ?? [])
        {
            window.Add(part);
        }

        return window;
    }

    /// <summary>Adds the next transaction that has ended in this partition. Null is ignored.</summary>
    public void Add(TransactionPart? part)
    {
        if (part is not { Marker: { } marker })
        {
            return;
        }

        if (isAfter(part))
        {
            List<TransactionPart> after = PartsOf(_after, part.Producer);
            if (after.Count < PartsOnEachSide || (marker.IsCommit && !after.Exists(one => one.Marker!.IsCommit)))
            {
                after.Add(part);
            }
        }
        else if (!part.IsBumped)
        {
            List<TransactionPart> before = PartsOf(_before, part.Producer);
            before.Add(part);
            before.RemoveRange(0, Math.Max(before.Count - PartsOnEachSide, 0));
            SweepIfDue(marker.Time);
        }
    }

    private static List<TransactionPart> PartsOf(Dictionary<long, List<TransactionPart>> side, long producer) =>
        side.TryGetValue(producer, out List<TransactionPart>? parts) ? parts : side[producer] = [];

    // A long log can have any number of producers. So those are forgotten whose last marker is too old to share a
    // transaction with a marker after the boundary.
    private void SweepIfDue(long nowMs)
    {
        if (_before.Count < _sweepCount)
        {
            return;
        }

        foreach ((long producer, List<TransactionPart> parts) in _before)
        {
            if (parts[^1].Marker!.Time < nowMs - MarkerMatching.MaxSpreadMs)
            {
                _before.Remove(producer);
            }
        }

        _sweepCount = Math.Max(MinSweepCount, 2 * _before.Count);
    }
}
