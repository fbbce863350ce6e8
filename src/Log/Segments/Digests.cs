namespace KRaftSharp.Log.Segments;

/// <summary>The hash of a batch or a record, which replicas add up to compare their logs (<c>LogDigest</c>). Brokers of
/// different releases compare these sums, so it must never change.</summary>
internal static class Digests
{
    /// <summary>Spreads an offset and a checksum over 64 bits, so that different sets have different sums.</summary>
    public static long Of(long offset, uint checksum) => Spread(Spread(offset) + checksum);

    // The finalizer of SplitMix64, by Steele, Lea and Flood.
    private static long Spread(long value)
    {
        value = (value ^ (value >>> 30)) * unchecked((long)0xbf58476d1ce4e5b9);
        value = (value ^ (value >>> 27)) * unchecked((long)0x94d049bb133111eb);
        return value ^ (value >>> 31);
    }
}
