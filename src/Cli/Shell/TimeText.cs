using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Output;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli;

/// <summary>Reads the time of an option. It refuses text that can mean two times.</summary>
internal static partial class TimeText
{
    public const string Examples =
        "2026-01-31T10:00Z, '2026-01-31 11:00 +01:00', Unix milliseconds, an age (15m) or yesterday";

    private const int MaxLength = 100;

    /// <summary>
    /// Parses a time. One before 1970 becomes the start of 1970, because a broker takes a negative timestamp as a
    /// request for a special offset, such as the start or the end of the log.
    /// </summary>
    /// <exception cref="FormatException">The text is no time, or is ambiguous.</exception>
    public static DateTimeOffset Parse(string text, DateTimeOffset now, TimeZoneInfo local)
    {
        text = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        string age = text switch
        {
            ['-', >= '0' and <= '9', .., >= 'a' and <= 'z'] => text[1..], // -1h, as for journalctl
            _ when text.EndsWith(" ago", StringComparison.Ordinal) => text[..^4],
            _ => text,
        };
        long ms = text switch
        {
            { Length: 0 or > MaxLength } => throw Invalid(text),
            _ when text.All(char.IsAsciiDigit) => ParseNumber(text),
            _ when text.Equals("now", StringComparison.OrdinalIgnoreCase) => now.ToUnixTimeMilliseconds(),
            _ when ParseNamedDay(text, now, local) is { } time => time.ToUnixTimeMilliseconds(),
            _ when age.StartsWith('P') || Amounts.ParseDuration(age) is not null =>
                now.ToUnixTimeMilliseconds() - (long)Quantities.ParseDuration(age).TotalMilliseconds,
            _ => ParseDate(text, local).ToUnixTimeMilliseconds(),
        };
        return ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(ms, 0))
            : throw Invalid(text, UnixTime.Mistake(ms)!);
    }

    /// <summary>Returns the time in the local zone, and its distance from now.</summary>
    public static string Describe(DateTimeOffset time, DateTimeOffset now, TimeZoneInfo local) =>
        $"{Format(TimeZoneInfo.ConvertTime(time, local))}, {Quantities.Duration((now - time).Duration())} "
        + (time > now ? "in the future" : "ago");

    private static string Format(DateTimeOffset time) => time.ToString(
        "yyyy-MM-dd HH:mm:ss.FFF " + (time.Offset == TimeSpan.Zero ? "'UTC'" : "zzz"), CultureInfo.InvariantCulture);

    private static long ParseNumber(string text)
    {
        long ms = long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : long.MaxValue;
        return UnixTime.Mistake(ms, text) is { } mistake
            ? throw Invalid(text, $"{mistake}; write a time such as 2026-01-31T10:00Z")
            : ms;
    }

    /// <summary>
    /// Reads "today" or "yesterday" in this machine's time zone, with an optional time of day. Without a time it means
    /// the start of that day, as for journalctl. Returns null for any other text.
    /// </summary>
    private static DateTimeOffset? ParseNamedDay(string text, DateTimeOffset now, TimeZoneInfo local)
    {
        string[] words = text.Split(' ', 2);
        int daysAgo = Array.IndexOf(["today", "yesterday"], words[0].ToLowerInvariant());
        if (daysAgo < 0)
        {
            return null;
        }

        DateTime day = new(TimeZoneInfo.ConvertTime(now, local).Date.AddDays(-daysAgo).Ticks, DateTimeKind.Unspecified);
        return words is [_, var clock]
            ? ParseDate(string.Create(CultureInfo.InvariantCulture, $"{day:yyyy-MM-dd} {clock}"), local, isLocal: true)
            : new DateTimeOffset(day, local.GetUtcOffset(day));
    }

    /// <param name="isLocal">True if a time without a zone is known to be in this machine's.</param>
    private static DateTimeOffset ParseDate(string text, TimeZoneInfo local, bool isLocal = false)
    {
        GroupCollection parts = Date().Match(text).Groups;
        if (parts["year"].Captures.Count != 1)
        {
            throw text.Any(char.IsAsciiDigit)
                ? Invalid(text, $"a date must begin with its year; use {Examples}")
                : Invalid(text);
        }

        string clock = parts["clock"].Success ? parts["clock"].Value.Replace(',', '.') : "00:00";
        DateTimeOffset At(string offset) => DateTimeOffset.TryParse(
            $"{parts["date"]}{parts["last"]} {clock} {offset}", CultureInfo.InvariantCulture, out DateTimeOffset time)
            ? time
            : throw Invalid(text, "there is no such day, time of day or offset");

        string zone = parts["zone"].Value.ToUpperInvariant();
        if (parts["offset"].Success || zone is "Z" or "UTC" or "GMT")
        {
            return At(parts["offset"].Success ? parts["offset"].Value : "+00:00");
        }

        DateTimeOffset utc = At("+00:00");
        TimeSpan shift = local.GetUtcOffset(utc.DateTime);
        DateTimeOffset here = At($"{(shift < TimeSpan.Zero ? '-' : '+')}{shift:hh\\:mm}");

        // Names such as CST belong to several zones, so only that of this machine counts.
        bool isClear = zone.Length == 0
            ? isLocal || here == utc
            : zone == (local.IsDaylightSavingTime(here) ? local.DaylightName : local.StandardName);
        if (isClear && !local.IsAmbiguousTime(utc.DateTime) && !local.IsInvalidTime(utc.DateTime))
        {
            return here;
        }

        string other = here == utc ? "an offset such as +01:00" : $"'{Format(here)}' for this machine's zone";
        throw Invalid(text, $"its time zone is not clear; write {other}, or '{Format(utc)}'");
    }

    private static FormatException Invalid(string text, string reason = $"use {Examples}") =>
        new($"invalid time '{TextFile.Excerpt(text)}': {reason}");

    // The year comes first, or the month has a name. The command date puts the year last.
    [GeneratedRegex(
        """
        ^(?<date> (?<year>[0-9]{4}) [-/.] [0-9]{1,2} [-/.] [0-9]{1,2}
          | ([a-z]+,?\ )? ([0-9]{1,2}\ [a-z]{3,} | [a-z]{3,}\ [0-9]{1,2}) (,?\ (?<year>[0-9]{4}))? )
        ( (T|,?\ ) (?<clock> [0-9]{1,2}:[0-9]{2} (:[0-9]{2} ([.,][0-9]+)?)? (\ ?[AP]M)? )
          (\ ?(UTC|GMT)? (?<offset> [+-][0-9]{1,2} (:?[0-9]{2})? ))? )?
        (\ ?(?<zone>[a-z]{1,5}))? (?<last>\ (?<year>[0-9]{4}))?$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Date();
}
