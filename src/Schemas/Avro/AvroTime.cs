using System.Globalization;
using System.Text.RegularExpressions;

namespace KRaftSharp.Schemas.Avro;

/// <summary>A logical type for a date, a time of day or a timestamp. Avro stores it as a number, and people read and
/// type it in the form of ISO 8601.</summary>
/// <param name="Digits">The digits after the seconds: 3 for milliseconds. Unused for a date.</param>
internal sealed partial record AvroTime(bool HasDate, bool HasTime, bool HasZone, int Digits)
{
    private const string DateLayout = "yyyy-MM-dd";
    private const int SecondsPerDay = 86_400;
    private const long FirstLikelySecond = 978_307_200;
    private const long LastLikelySecond = 4_102_444_800;

    private static readonly string[] UnitNames = ["seconds", "milliseconds", "microseconds", "nanoseconds"];
    private static readonly int EpochDay = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    private static readonly Dictionary<(string, AvroKind), AvroTime> Known = new()
    {
        [("date", AvroKind.Int)] = new(true, false, false, 0),
        [("time-millis", AvroKind.Int)] = new(false, true, false, 3),
        [("time-micros", AvroKind.Long)] = new(false, true, false, 6),
        [("timestamp-millis", AvroKind.Long)] = new(true, true, true, 3),
        [("timestamp-micros", AvroKind.Long)] = new(true, true, true, 6),
        [("timestamp-nanos", AvroKind.Long)] = new(true, true, true, 9),
        [("local-timestamp-millis", AvroKind.Long)] = new(true, true, false, 3),
        [("local-timestamp-micros", AvroKind.Long)] = new(true, true, false, 6),
        [("local-timestamp-nanos", AvroKind.Long)] = new(true, true, false, 9),
    };

    /// <summary>A valid text, for error messages.</summary>
    public string Example => ToText(0)!;

    /// <summary>The start of the year 1, or of the day. The dates of .NET and Python have no earlier one.</summary>
    public long Min => long.CreateSaturating((HasDate ? -EpochDay : 0) * (Int128)UnitsPerDay);

    /// <summary>The end of the year 9999, or of the day.</summary>
    public long Max => long.CreateSaturating(
        ((HasDate ? DateOnly.MaxValue.DayNumber - EpochDay + 1 : 1) * (Int128)UnitsPerDay) - 1);

    private long UnitsPerSecond => (long)Math.Pow(10, Digits);

    private long UnitsPerDay => HasTime ? SecondsPerDay * UnitsPerSecond : 1;

    public static bool IsName(string name) =>
        Known.ContainsKey((name, AvroKind.Int)) || Known.ContainsKey((name, AvroKind.Long));

    /// <summary>Returns null for any other type.</summary>
    public static AvroTime? Of(AvroType type) =>
        type.Properties.Get("logicalType") is string name ? Known.GetValueOrDefault((name, type.Kind)) : null;

    /// <summary>Returns a text of fixed length, so that texts sort as their times do. Returns null for a number outside
    /// the years 1 to 9999, or for a time of day outside the day.</summary>
    public string? ToText(long number)
    {
        (long day, long units) = Math.DivRem(number, UnitsPerDay);
        (day, units) = units < 0 ? (day - 1, units + UnitsPerDay) : (day, units);
        if (number < Min || number > Max)
        {
            return null;
        }

        string date = DateOnly.FromDayNumber((int)day + EpochDay).ToString(DateLayout, CultureInfo.InvariantCulture);
        (long seconds, long fraction) = Math.DivRem(units, UnitsPerSecond);
        string time = $"{TimeSpan.FromSeconds(seconds):c}.{$"{fraction}".PadLeft(Digits, '0')}";
        return (HasDate, HasTime) switch
        {
            (_, false) => date,
            (false, _) => time,
            _ => $"{date}T{time}{(HasZone ? "Z" : "")}",
        };
    }

    /// <summary>Returns a clause if a timestamp would be between 2001 and 2100 in another unit. In its own, it is then
    /// in the first 48 days of 1970, which can be written as text, or after the year 30000.</summary>
    public string? Mistake(long number)
    {
        for (int digits = 0; HasDate && HasTime && digits / 3 < UnitNames.Length; digits += 3)
        {
            if (digits != Digits && number / (long)Math.Pow(10, digits) is >= FirstLikelySecond and < LastLikelySecond)
            {
                return $"looks like Unix {UnitNames[digits / 3]}, but its field has {UnitNames[Digits / 3]}; convert "
                    + $"it, or write the time as text, as in {Example}";
            }
        }

        return null;
    }

    /// <summary>Returns a clause if its zone has moved a time out of the years that .NET and Python can read.</summary>
    public string? Excess(long number) => number < Min || number > Max
        ? "is outside the years 1 to 9999 in UTC, so many consumers could not read it; write it with the zone Z"
        : null;

    /// <summary>True if the text has more digits after the seconds than this type holds.</summary>
    public bool IsTooPrecise(string text) =>
        HasTime && Iso().Match(text).Groups["fraction"].Value.TrimEnd('0').Length > Digits;

    /// <summary>Returns null unless the text has exactly the parts of this type, and the type holds it without loss.
    /// The seconds may be left out.</summary>
    public long? ToNumber(string text)
    {
        // The groups of a match are too slow for each row of a large table. So the expression only checks the form,
        // after which each part has a fixed place.
        if (!Iso().IsMatch(text))
        {
            return null;
        }

        bool hasDate = text is [_, _, _, _, '-', ..];
        ReadOnlySpan<char> rest = text.AsSpan(hasDate ? DateLayout.Length : 0).TrimStart("T ");
        ReadOnlySpan<char> clock = rest.IndexOfAny("Z+-") is >= 0 and int end ? rest[..end] : rest;
        ReadOnlySpan<char> zone = rest[clock.Length..];
        ReadOnlySpan<char> fraction = clock.IndexOf('.') is >= 0 and int point ? clock[(point + 1)..].TrimEnd('0') : [];
        DateOnly date = DateOnly.FromDayNumber(EpochDay);
        if ((hasDate, !clock.IsEmpty, !zone.IsEmpty) != (HasDate, HasTime, HasZone) || fraction.Length > Digits
            || (HasDate && !DateOnly.TryParseExact(
                text.AsSpan(0, DateLayout.Length), "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out date)))
        {
            return null;
        }

        long zoneMinutes = (60 * Pair(zone, 1)) + (zone.Length > 3 ? Pair(zone, zone.Length - 2) : 0);
        long minutes = (60 * Pair(clock, 0)) + Pair(clock, 3) + (zone is ['-', ..] ? zoneMinutes : -zoneMinutes);
        Int128 number = ((Int128)(date.DayNumber - EpochDay) * UnitsPerDay)
            + (((60 * minutes) + Pair(clock, 6)) * UnitsPerSecond)
            + (Number(fraction) * (long)Math.Pow(10, Digits - fraction.Length));
        return number == (long)number ? (long)number : null;

        static long Pair(ReadOnlySpan<char> part, int at) => at < part.Length ? Number(part.Slice(at, 2)) : 0;

        static long Number(ReadOnlySpan<char> digits) =>
            digits.IsEmpty ? 0 : long.Parse(digits, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"\A(?:[0-9]{4}-[0-9]{2}-[0-9]{2})?(?:(?:\A|(?!\A)[T ])(?:[01][0-9]|2[0-3]):"
        + @"(?:[0-5][0-9])(?::(?:[0-5][0-9])(?:\.(?<fraction>[0-9]+))?)?"
        + @"(?:Z|[+-](?:[01][0-9])(?::?(?:[0-5][0-9]))?)?)?\z")]
    private static partial Regex Iso();
}
