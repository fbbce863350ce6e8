namespace KRaftSharp.Operations;

/// <summary>Checks a number that is given as a time in Unix milliseconds. The output of <c>date +%s</c> would be a day
/// in January 1970, so a reset to it would repeat the whole topic.</summary>
internal static class UnixTime
{
    /// <summary>Returns the reason why a number is no such time, or null.</summary>
    public static string? Mistake(long ms) => ms switch
    {
        >= 100_000_000 and < 10_000_000_000 => $"it looks like Unix seconds; in milliseconds it is {ms}000",
        _ when ms > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() =>
            "it is after the year 9999; a number must be in milliseconds, which have 13 digits",
        _ => null,
    };
}
