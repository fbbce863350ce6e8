namespace KRaftSharp.Operations.Search.Matching;

/// <summary>The facts that show that the parts of a search apply to the scanned records.</summary>
/// <remarks>A search for <c>$.totl > 5</c> has no hits, just as if no total were above 5. To tell these cases apart,
/// a scan notes whether any record has the field. One record proves a fact, so the scan then stops looking for it, and
/// the facts of all rounds and leaders are simply joined. Nodes exchange the bits, so their positions must stay.
/// </remarks>
internal static class Evidence
{
    /// <summary>The limit for the headers of a search, and for its JSON conditions.</summary>
    public const int MaxParts = 16;

    public const long All = long.MaxValue;

    /// <summary>A record lies within the offsets and times.</summary>
    public const long Record = 1;

    /// <summary>Such a record has a key.</summary>
    public const long Key = 2;

    /// <summary>A record has met all other conditions, so the JSON conditions were applied to it.</summary>
    public const long Candidate = 4;

    /// <summary>A JSON condition could not read a value.</summary>
    public const long Unreadable = 8;

    /// <summary>A key or value has a schema id, but could not be decoded.</summary>
    public const long Undecoded = 1L << (4 + (3 * MaxParts));

    /// <summary>A key is no hit, but has the searched key as a field, or its text has the bytes of that number.
    /// </summary>
    public const long SimilarKey = Undecoded << 1;

    /// <summary>A record has a header with the name of this header condition.</summary>
    public static long Header(int index) => 1L << (4 + index);

    /// <summary>A candidate has the field of this JSON condition.</summary>
    public static long Field(int index) => Header(MaxParts + index);

    /// <summary>That field has a value that the condition can be compared with.</summary>
    public static long Comparable(int index) => Field(MaxParts + index);

    public static bool Has(long seen, long facts) => (seen & facts) == facts;
}
