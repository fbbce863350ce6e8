namespace KRaftSharp.Operations;

public enum ResetKind
{
    Earliest,
    Latest,
    Offset,
    Shift,
    Time,
}

/// <summary>The position that an offset reset asks for (KIP-122).</summary>
/// <param name="Value">The offset, the distance from the committed offset, or the time in Unix milliseconds.</param>
public readonly record struct ResetTarget(ResetKind Kind, long Value = 0)
{
    /// <summary>The time to look up, if any. It is never negative, because ListOffsets reads negative times as special
    /// values, such as -1 for the end of the log.</summary>
    public long? Timestamp => Kind == ResetKind.Time ? Math.Max(Value, 0) : null;

    public static ResetTarget At(DateTimeOffset time, TimeSpan minus = default) =>
        new(ResetKind.Time, time.ToUnixTimeMilliseconds() - (long)minus.TotalMilliseconds);
}
