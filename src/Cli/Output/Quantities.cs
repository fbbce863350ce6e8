using System.Globalization;
using KRaftSharp.Operations;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.Output;

/// <summary>Formats and parses rounded counts and durations.</summary>
internal static class Quantities
{
    public static string Count(double count) => count switch
    {
        >= 1e9 => string.Create(CultureInfo.InvariantCulture, $"{count / 1e9:0.##}G"),
        >= 1e6 => string.Create(CultureInfo.InvariantCulture, $"{count / 1e6:0.##}M"),
        >= 1e4 => string.Create(CultureInfo.InvariantCulture, $"{count / 1e3:0.#}k"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{count:0}"),
    };

    public static string Duration(TimeSpan time) => time.TotalSeconds switch
    {
        < 60 => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0} s"),
        < 3600 => string.Create(CultureInfo.InvariantCulture, $"{time.Minutes} min {time.Seconds} s"),
        < 86400 => string.Create(CultureInfo.InvariantCulture, $"{time.Hours} h {time.Minutes} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.Days} d {time.Hours} h"),
    };

    /// <summary>Parses <c>90s</c>, <c>15m</c>, <c>2h</c>, <c>7d</c>, <c>250ms</c>, or ISO 8601 such as
    /// <c>PT15M</c>. The result is limited to the range of <see cref="TimeSpan"/>.</summary>
    /// <exception cref="FormatException">The text is not a duration.</exception>
    public static TimeSpan ParseDuration(string text)
    {
        if (text.StartsWith('P') || text.StartsWith("-P", StringComparison.Ordinal))
        {
            return JavaDuration.TryParse(text, out TimeSpan duration) ? duration : ParseCalendarDuration(text);
        }

        return Amounts.ParseDuration(text) is { } ms
            ? new TimeSpan(long.CreateSaturating(ms * TimeSpan.TicksPerMillisecond))
            : throw Invalid(text);
    }

    private static FormatException Invalid(string text) =>
        new($"invalid duration '{text}': use a value like 30s, 15m, 2h, 7d or PT15M");

    // Java's format has no years and months.
    private static TimeSpan ParseCalendarDuration(string text)
    {
        try
        {
            return System.Xml.XmlConvert.ToTimeSpan(text);
        }
        catch (FormatException)
        {
            throw Invalid(text);
        }
        catch (OverflowException)
        {
            return text[0] == '-' ? -TimeSpan.MaxValue : TimeSpan.MaxValue;
        }
    }
}
