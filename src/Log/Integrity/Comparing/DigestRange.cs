namespace KRaftSharp.Log.Integrity.Comparing;

/// <summary>A range of offsets that is divided into equal parts. Two replicas compute a hash for each part
/// (<c>LogDigest</c>), so a difference shows where their records differ.</summary>
/// <param name="To">The first offset after the range.</param>
public sealed record DigestRange(long From, long To, int Parts)
{
    public const int MaxParts = 1024;

    private long Width => Math.Max(1, ((To - From - 1) / Parts) + 1);

    public bool Contains(long offset) => offset >= From && offset < To;

    public int PartOf(long offset) => (int)((offset - From) / Width);

    /// <summary>Returns the first offset of a part, or the end of the range.</summary>
    public long StartOf(int part) => Math.Min(To, From + (part * Width));

    /// <summary>Returns the offsets from the first to the last part in which two digests differ, or null.</summary>
    public (long First, long End)? Difference(ReadOnlySpan<long> one, ReadOnlySpan<long> other)
    {
        (int first, int last) = (one.CommonPrefixLength(other), Parts - 1);
        while (last > first && one[last] == other[last])
        {
            last--;
        }

        return first == Parts ? null : (StartOf(first), StartOf(last + 1));
    }
}
