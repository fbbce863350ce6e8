using KRaftSharp.Backup.Format;

namespace KRaftSharp.Backup.Transactions;

/// <summary>The ended parts of one partition around a line, such as the end of a point: of each producer the last few
/// before it and the first few after it. They are all that <see cref="AbortRule"/> needs.</summary>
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

    /// <summary>Takes the next part. Null is no part.</summary>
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

    // A long log can have any number of producers.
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
