using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Schemas.Avro;
using KRaftSharp.Schemas.Tables;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>Writes the cells with dates and times for <see cref="CellWriter"/>. <see cref="AvroTime"/> reads them for
/// all three schema languages.</summary>
internal sealed partial class CellTimes(JsonOutput json, CsvLayout layout)
{
    private const int NanosecondDigits = 9;

    /// <summary>Returns the reason if the text does not fit, or else null.</summary>
    public string? Write(CellType type, string text)
    {
        AvroTime time = type.Time!;
        string iso = layout.DateFormat is { } format && time.HasDate ? ToIso(text, format) : text;
        if (type.Kind == CellKind.TimeText && time.IsTooPrecise(iso))
        {
            time = time with { Digits = NanosecondDigits };
        }

        long? unixTime = UnixTimeOf(type, text);
        if (unixTime is { } given && time.Mistake(given) is { } mistake)
        {
            return mistake;
        }

        if ((unixTime ?? time.ToNumber(iso) ?? InZone(time, iso)) is not { } value)
        {
            return Explain(time, iso);
        }

        bool staysText = type.Kind == CellKind.TimeText && Rfc3339().IsMatch(iso);
        if (unixTime is null && !staysText && time.Excess(value) is { } excess)
        {
            return excess;
        }

        switch (type.Kind)
        {
            case CellKind.Time when type.Branch is { } branch:
                json.StartObject();
                json.Name(branch);
                json.Integer(value);
                json.EndObject();
                break;
            case CellKind.Time:
                json.Integer(value);
                break;
            case CellKind.DateMessage:
                WriteDateMessage(DateTime.UnixEpoch.AddDays(value));
                break;
            default:
                json.String(staysText ? iso : time.ToText(value)!.Replace(".000000Z", "Z"));
                break;
        }

        return null;
    }

    [GeneratedRegex(@"\A[-0-9]{10}T[:0-9]{8}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})\z")]
    private static partial Regex Rfc3339();

    [GeneratedRegex(@"\A(19|20)[0-9]{2}[01][0-9][0-3][0-9][0-2][0-9]([0-5][0-9]){2}([0-9]{3})?\z")]
    private static partial Regex CompactTime();

    // A number in a column of dates may be 20260131, or Excel's count of days since 1900. So only a timestamp can be
    // given as a number, unless its digits spell a date and a time, as in 20260131103000.
    private static long? UnixTimeOf(CellType type, string text) =>
        type is { Kind: CellKind.Time, Time: { HasDate: true, HasTime: true } } && text.Length >= 10
        && !CompactTime().IsMatch(text)
        && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : null;

    // The date is the whole text, or the part before the time of day.
    private static string ToIso(string text, string format)
    {
        int end = text.IndexOf(':') is > 0 and int colon ? text.AsSpan(0, colon).LastIndexOfAny(' ', 'T') : text.Length;
        if (end < 0 || !DateOnly.TryParseExact(
            text.AsSpan(0, end), format, CultureInfo.InvariantCulture, DateTimeStyles.None, out DateOnly date))
        {
            return text;
        }

        // Spreadsheets write 9:30 for 09:30.
        string rest = text[end..] is [_, _, ':', ..] ? $" 0{text[(end + 1)..]}" : text[end..];
        return date.ToString("O", CultureInfo.InvariantCulture) + rest;
    }

    private long? InZone(AvroTime time, string iso)
    {
        if (!time.HasZone || layout.Zone is not { } zone
            || (time with { HasZone = false }).ToNumber(iso) is not { } local)
        {
            return null;
        }

        long unitsPerSecond = (long)Math.Pow(10, time.Digits);
        DateTime clock = new(DateTime.UnixEpoch.Ticks + (local / unitsPerSecond * TimeSpan.TicksPerSecond));
        return zone.IsAmbiguousTime(clock) || zone.IsInvalidTime(clock)
            ? null
            : local - ((long)zone.GetUtcOffset(clock).TotalSeconds * unitsPerSecond);
    }

    private string Explain(AvroTime time, string iso)
    {
        if (time.HasZone && (time with { HasZone = false }).ToNumber(iso) is not null)
        {
            return layout.Zone is { } zone
                ? $"occurs twice or never in {zone.Id}, because the clocks change; add its offset, such as +01:00"
                : "has no time zone; give it with --time-zone, such as UTC or Europe/Berlin";
        }

        if (time.IsTooPrecise(iso))
        {
            return $"has more digits after the seconds than the {time.Digits} that its field holds";
        }

        string hint = layout.DateFormat is { } format
            ? $", or with the date as {format}"
            : "; --date-format gives another form of the date, such as dd.MM.yyyy";
        return $"is not of the form {time.Example}{(time.HasDate ? hint : "")}";
    }

    private void WriteDateMessage(DateTime date)
    {
        json.StartObject();
        json.Name("year");
        json.Integer(date.Year);
        json.Name("month");
        json.Integer(date.Month);
        json.Name("day");
        json.Integer(date.Day);
        json.EndObject();
    }
}
