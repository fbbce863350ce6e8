using System.Globalization;

namespace KRaftSharp.Operations;

/// <summary>Checks a number that is given as a time in Unix milliseconds. The output of <c>date +%s</c>, or a date such
/// as 20260101, would be a day in January 1970, so a reset to it would repeat the whole topic.</summary>
internal static class UnixTime
{
    /// <summary>Returns the reason why a number is probably no such time, or null.</summary>
    public static string? Mistake(long ms) => Mistake(ms, ms.ToString(CultureInfo.InvariantCulture));

    /// <param name="digits">The number as it was written, with its leading zeros.</param>
    public static string? Mistake(long ms, string digits) => ms switch
    {
        < 0 => null,
        >= 100_000_000 and < 10_000_000_000 => $"it looks like Unix seconds; in milliseconds it is {ms}000",
        _ when ms > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() =>
            "it is after the year 9999; a number must be in milliseconds, which have 13 digits",

        // Only the form counts, because a mistyped date such as 20261301 is no time in milliseconds either.
        _ when digits is { Length: >= 6 and <= 11 } or (['2', '0', ..] and { Length: 4 or 12 or 14 }) =>
            "it can be a date or Unix milliseconds, which have 13 digits today",
        _ => null,
    };
}
