namespace KRaftSharp.Operations;

/// <summary>The new offsets of a group. There are none if any partition is leaderless or uncommitted.</summary>
/// <param name="Offsets">The new offsets, and those that were wanted before they were limited to the log.</param>
/// <param name="Uncommitted">The partitions to shift that have no committed offset.</param>
public sealed record ResetPlan<TKey>(
    IReadOnlyDictionary<TKey, (long Offset, long Wanted)> Offsets, IReadOnlyList<TKey> Leaderless,
    IReadOnlyList<TKey> Uncommitted);

/// <summary>The rule of an offset reset, for groups of all types: all partitions or none, and inside the log.</summary>
public static class OffsetReset
{
    /// <summary>Plans a reset. A partition that a lookup lacks counts as one without a leader.</summary>
    /// <param name="atTime">The offsets at <see cref="ResetTarget.Timestamp"/>; -1 after the last record.</param>
    public static ResetPlan<TKey> Plan<TKey>(
        IReadOnlyDictionary<TKey, ResetTarget> targets, IReadOnlyDictionary<TKey, long> committed,
        IReadOnlyDictionary<TKey, long> starts, IReadOnlyDictionary<TKey, long> ends,
        IReadOnlyDictionary<TKey, long>? atTime)
        where TKey : notnull
    {
        TKey[] leaderless = [.. targets.Keys.Where(
            one => !starts.ContainsKey(one) || !ends.ContainsKey(one) || atTime?.ContainsKey(one) == false)];
        TKey[] uncommitted = [.. targets.Keys.Where(
            one => targets[one].Kind == ResetKind.Shift && !committed.ContainsKey(one))];
        Dictionary<TKey, (long, long)> offsets = [];
        foreach ((TKey one, ResetTarget target) in targets.Where(_ => leaderless is [] && uncommitted is []))
        {
            long wanted = target.Kind switch
            {
                ResetKind.Earliest => starts[one],
                ResetKind.Latest => ends[one],
                ResetKind.Offset => target.Value,
                ResetKind.Shift => long.CreateSaturating((Int128)committed[one] + target.Value),
                _ => atTime![one] < 0 ? long.MaxValue : atTime[one],
            };
            offsets[one] = (Math.Min(Math.Max(wanted, starts[one]), ends[one]), wanted);
        }

        return new(offsets, leaderless, uncommitted);
    }
}
