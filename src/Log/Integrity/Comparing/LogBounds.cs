namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>The offsets of a replica that decide over which range it can be compared.</summary>
/// <param name="StartOffset">The first offset that it can compare.</param>
/// <param name="CompactedEnd">The offset below which later records may have replaced earlier ones.</param>
/// <param name="CompactedWith">The high watermark up to which that compaction knew the ends of transactions.</param>
public sealed record LogBounds(
    long StartOffset, long StableOffset, long HighWatermark, long CompactedEnd = 0, long CompactedWith = 0)
{
    /// <summary>Returns the range in which intact replicas must agree, however they have rolled, compacted and
    /// uploaded. Returns null while one replica lacks records that the compaction of another has already
    /// used.</summary>
    public static (long From, long To)? Common(IReadOnlyCollection<LogBounds> replicas)
    {
        long from = replicas.Max(static one => one.StartOffset);
        long to = Math.Max(replicas.Min(static one => one.StableOffset), replicas.Max(static one => one.CompactedEnd));
        return replicas.Min(static one => one.HighWatermark) >= replicas.Max(static one => one.CompactedWith)
            ? (from, Math.Max(from, to))
            : null;
    }
}
