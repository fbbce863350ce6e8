using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A date, a time of day, or both, in the form of ISO 8601. As text, 10:00:00.500Z would sort before
/// 10:00:00Z, and 10:00 would differ from 10:00:00.000.</summary>
/// <param name="Seconds">The time as it is written, without its zone.</param>
/// <param name="Zone">The offset from UTC in seconds, or null if the text has none.</param>
internal readonly partial record struct JsonTime(bool HasDate, bool HasTime, decimal Seconds, int? Zone)
{
    private const int MaxLength = 48;

    /// <summary>Returns null for any other text.</summary>
    public static JsonTime? Parse(ReadOnlySpan<byte> utf8)
    {
        Span<char> buffer = stackalloc char[MaxLength];
        ReadOnlySpan<char> text = buffer[..(Ascii.ToUtf16(utf8, buffer, out int n) == OperationStatus.Done ? n : 0)];
        (bool hasDate, DateOnly date) = (text is [_, _, _, _, '-', ..], default);
        if (text.IsEmpty || !Iso().IsMatch(text)
            || (hasDate && !DateOnly.TryParseExact(text[..10], "O", CultureInfo.InvariantCulture, default, out date)))
        {
            return null;
        }

        // ISO 8601 allows a comma before the fraction, and Python's and Java's logs have one.
        buffer.Replace(',', '.');
        text = hasDate ? text[10..].TrimStart("T ") : text;
        int end = text.IndexOfAny("Z+-") is >= 0 and int sign ? sign : text.Length;
        int direction = text[end..] is ['-', ..] ? -1 : 1;
        int? zone = end == text.Length ? null : direction * (int)SecondsOf(text[(end + 1)..]);
        decimal clock = SecondsOf(text[..end].TrimEnd());
        return new(hasDate, end > 0, (date.DayNumber * TimeSpan.SecondsPerDay) + clock, zone);
    }

    /// <summary>Returns the order of two times, or null if only one has a date or a time of day. Unless both have a
    /// zone, they are compared as they are written.</summary>
    public int? OrderTo(JsonTime other) => (HasDate, HasTime) == (other.HasDate, other.HasTime)
        ? Math.Sign(Seconds - other.Seconds - ((Zone - other.Zone) ?? 0))
        : null;

    /// <summary>Adds up the hours, minutes and seconds that a text has, as in 01, 0130 or 01:30:00.5.</summary>
    private static decimal SecondsOf(ReadOnlySpan<char> clock)
    {
        decimal seconds = 0;
        for (int unit = 3600; !clock.IsEmpty; unit /= 60)
        {
            int length = unit == 1 ? clock.Length : 2;
            seconds += unit * decimal.Parse(clock[..length], CultureInfo.InvariantCulture);
            clock = clock[length..].TrimStart(':');
        }

        return seconds;
    }

    [GeneratedRegex(@"\A(?:[0-9]{4}-[0-9]{2}-[0-9]{2})?(?:(?:\A|(?!\A)[T ])(?:[01][0-9]|2[0-3]):[0-5][0-9]"
        + @"(?::[0-5][0-9](?:[.,][0-9]{1,15})?)?(?:Z| ?[+-][01][0-9](?::?[0-5][0-9])?)?)?\z")]
    private static partial Regex Iso();
}
