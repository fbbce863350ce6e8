namespace KRaftSharp.Client.Admin;

/// <summary>The target of an offset lookup.</summary>
public readonly record struct OffsetSpec
{
    private OffsetSpec(long timestamp, short lowestVersion) => (Timestamp, LowestVersion) = (timestamp, lowestVersion);

    /// <summary>The log start offset.</summary>
    public static OffsetSpec Earliest => new(-2, 1);

    /// <summary>The offset after the last readable record.</summary>
    public static OffsetSpec Latest => new(-1, 1);

    /// <summary>The record with the largest timestamp (KIP-734).</summary>
    public static OffsetSpec MaxTimestamp => new(-3, 7);

    /// <summary>The first record on the leader's own disk (KIP-405).</summary>
    public static OffsetSpec EarliestLocal => new(-4, 8);

    /// <summary>The latest offset in tiered storage (KIP-1005).</summary>
    public static OffsetSpec LatestTiered => new(-5, 9);

    /// <summary>The first offset that tiered storage does not have yet (KIP-1023).</summary>
    internal static OffsetSpec EarliestPendingUpload => new(-6, 11);

    internal long Timestamp { get; }

    internal short LowestVersion { get; }

    /// <summary>The first record with a timestamp at or after the given time.</summary>
    public static OffsetSpec At(DateTimeOffset time) => new(Math.Max(time.ToUnixTimeMilliseconds(), 0), 1);

    /// <summary>An unchecked timestamp. The broker rejects a negative one that it does not know.</summary>
    internal static OffsetSpec Raw(long timestamp) => new(timestamp, 1);
}
