using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Server.Admin.Search.Matching;

/// <summary>A date, a time of day, or both, in the form of ISO 8601. As text, 10:00:00.500Z would sort before
/// 10:00:00Z, and 10:00 would differ from 10:00:00.000.</summary>
/// <param name="Seconds">The time as it is written, without its zone.</param>
/// <param name="Zone">The offset from UTC in seconds, or null if the text has none.</param>
internal readonly partial record struct JsonTime(bool HasDate, bool HasTime, decimal Seconds, int? Zone)
{
    private const int MaxLength = 48;

    /// <summary>Returns null for any other text.</summary>
    public static JsonTime? Parse(ReadOnlySpan<byte> text)
    {
        Match match = text.Length is 0 or > MaxLength ? Match.Empty : Iso().Match(Encoding.UTF8.GetString(text));
        if (!match.Success)
        {
            return null;
        }

        (GroupCollection parts, DateOnly date) = (match.Groups, default);
        if (parts["date"].Success
            && !DateOnly.TryParseExact(parts["date"].Value, "O", CultureInfo.InvariantCulture, default, out date))
        {
            return null;
        }

        int zone = (int)(60 * ((60 * Part("zoneHours")) + Part("zoneMinutes")));
        return new(
            parts["date"].Success, parts["hours"].Success,
            (60 * ((60 * ((24m * date.DayNumber) + Part("hours"))) + Part("minutes"))) + Part("seconds"),
            parts["zone"].Value switch { "" => null, ['-', ..] => -zone, _ => zone });

        decimal Part(string name) =>
            parts[name].Success ? decimal.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Returns the order of two times, or null if only one has a date or a time of day. Unless both have a
    /// zone, they are compared as they are written.</summary>
    public int? OrderTo(JsonTime other) => (HasDate, HasTime) == (other.HasDate, other.HasTime)
        ? Math.Sign(Seconds - other.Seconds - ((Zone - other.Zone) ?? 0))
        : null;

    [GeneratedRegex(@"\A(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})?(?:(?:\A|(?!\A)[T ])(?<hours>[01][0-9]|2[0-3]):"
        + @"(?<minutes>[0-5][0-9])(?::(?<seconds>[0-5][0-9](?:\.[0-9]{1,15})?))?"
        + @"(?<zone>Z|[+-](?<zoneHours>[01][0-9])(?::?(?<zoneMinutes>[0-5][0-9]))?)?)?\z")]
    private static partial Regex Iso();
}
