using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Operations;

/// <summary>Reads and writes counts, durations and sizes as people write them.</summary>
public static partial class Amounts
{
    private const int MaxTextLength = 100;
    private const long Day = 86_400_000;

    // Parse limits each term to this value. It is above every long, so that a caller sees the number as too large, and
    // far below the limit of a decimal, so that the sum cannot overflow.
    private const decimal Huge = 1e20m;

    private static readonly (string Name, long Ms)[] TimeUnits =
        [("day", Day), ("hour", 3_600_000), ("minute", 60_000), ("second", 1000), ("millisecond", 1)];

    private static readonly (string Name, long Bytes)[] SizeUnits =
    [
        ("PiB", 1L << 50), ("PB", 1_000_000_000_000_000), ("TiB", 1L << 40), ("TB", 1_000_000_000_000),
        ("GiB", 1L << 30), ("GB", 1_000_000_000), ("MiB", 1L << 20), ("MB", 1_000_000), ("KiB", 1L << 10), ("kB", 1000),
    ];

    private static readonly string[] RoundedUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    /// <summary>Returns a count with its noun, such as "1 record" or "60,000 records".</summary>
    public static string Of(long count, string noun) =>
        count.ToString(count < 10_000 ? "D" : "N0", CultureInfo.InvariantCulture) + $" {noun}{(count == 1 ? "" : "s")}";

    /// <summary>Returns a rounded size, such as "1.5 MiB".</summary>
    public static string Bytes(double count)
    {
        int unit = 0;
        while (Math.Abs(count) >= 1024 && unit < RoundedUnits.Length - 1)
        {
            count /= 1024;
            unit++;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{count:0.#} {RoundedUnits[unit]}");
    }

    /// <summary>Returns a size in the unit that gives a small whole number, or says that it is rounded.</summary>
    internal static string SizeInWords(long bytes) =>
        Array.Find(SizeUnits, unit => bytes % unit.Bytes == 0 && bytes / unit.Bytes is > 0 and < 10_000) switch
        {
            ({ } name, long factor) => $"{bytes / factor} {name}",
            _ => bytes < 10_000 ? Of(bytes, "byte") : $"about {Bytes(bytes)}",
        };

    /// <summary>Returns a duration exactly, such as "1 day 12 hours".</summary>
    internal static string DurationInWords(long ms)
    {
        List<string> parts = [];
        foreach ((string name, long factor) in TimeUnits)
        {
            (long count, ms) = Math.DivRem(ms, factor);
            if (count > 0)
            {
                parts.Add(Of(count, name));
            }
        }

        return parts.Count == 0 ? "0 seconds" : string.Join(' ', parts);
    }

    /// <summary>Reads <c>30d</c>, <c>1.5 hours</c> or <c>1h30m</c> as milliseconds. Returns null for other text.
    /// </summary>
    internal static decimal? ParseDuration(string text) => Parse(text, unit => unit.ToLowerInvariant() switch
    {
        _ when unit == "M" => 0, // could mean months
        "ms" or "millisecond" or "milliseconds" => 1,
        "s" or "sec" or "secs" or "second" or "seconds" => 1000,
        "m" or "min" or "mins" or "minute" or "minutes" => 60_000,
        "h" or "hr" or "hrs" or "hour" or "hours" => 3_600_000,
        "d" or "day" or "days" => Day,
        "w" or "week" or "weeks" => 7 * Day,
        "y" or "year" or "years" => 365 * Day,
        _ => 0,
    });

    /// <summary>Reads <c>10GB</c> (powers of 1000) or <c>1.5 GiB</c> (powers of 1024) as bytes. Returns null for other
    /// text.</summary>
    internal static decimal? ParseSize(string text) => Parse(
        text,
        unit => unit.ToLowerInvariant() is "b" or "byte" or "bytes"
            ? 1
            : Array.Find(SizeUnits, known => known.Name.Equals(unit, StringComparison.OrdinalIgnoreCase)).Bytes);

    /// <param name="factorOf">Returns 0 for an unknown unit.</param>
    private static decimal? Parse(string text, Func<string, long> factorOf)
    {
        if (text.Length > MaxTextLength || Terms().Match(text) is not { Success: true } terms)
        {
            return null;
        }

        decimal total = 0;
        foreach ((Capture digits, Capture unit) in terms.Groups["number"].Captures.Zip(terms.Groups["unit"].Captures))
        {
            long factor = factorOf(unit.Value);
            if (factor == 0)
            {
                return null;
            }

            bool isInRange = decimal.TryParse(
                digits.ValueSpan, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal number);
            total += Math.Min(isInRange ? number : Huge, Huge / factor) * factor;
        }

        return total;
    }

    [GeneratedRegex(@"^\s*(?:(?<number>[0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*(?<unit>[A-Za-z]+)\s*)+$")]
    private static partial Regex Terms();
}
