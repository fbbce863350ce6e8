using System.Globalization;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Operations;

/// <summary>Converts between the numbers of Kafka's configs and values with units. A key's name gives its unit, so
/// <c>retention.ms=7d</c> becomes 604800000, and that is shown as "7 days".</summary>
public static class ConfigUnits
{
    private const string NoLimit = "no limit";
    private const string Never = "never";
    private const string PerSecond = "/s";

    private static readonly Unit Size = new("bytes", Ms: 0);
    private static readonly Unit Rate = new("bytes per second", Ms: 0);

    /// <summary>Converts a value with a unit into the plain number that brokers take. A plain number, or a value that
    /// does not begin with a number, is returned unchanged, and the broker validates it.</summary>
    /// <exception cref="FormatException">The unit is unknown or does not fit the key.</exception>
    public static string Resolve(string key, string value)
    {
        string text = value.Trim();
        if (IsFlushInterval(key) && text.Equals(Never, StringComparison.OrdinalIgnoreCase))
        {
            return long.MaxValue.ToString(CultureInfo.InvariantCulture);
        }

        if (UnitOf(key) is not { } unit || text.All(char.IsAsciiDigit))
        {
            return value;
        }

        if (IsRetention(key) && text.ToLowerInvariant() is "forever" or "unlimited" or NoLimit)
        {
            return "-1";
        }

        if (!char.IsAsciiDigit(text[0]) && text[0] != '.')
        {
            return value;
        }

        decimal? number = unit.Ms > 0 ? Amounts.ParseDuration(text) / unit.Ms : ParseSize(text, unit);
        return number switch
        {
            null => throw Invalid(unit.Advice),
            > long.MaxValue => throw Invalid("it is too large"),
            _ when number % 1 != 0 => throw Invalid($"it is not a whole number of {unit.Name}"),
            _ => ((long)number.Value).ToString(CultureInfo.InvariantCulture),
        };

        FormatException Invalid(string reason) => new($"Invalid value {text} for {key}: {reason}");
    }

    /// <summary>Works like <see cref="Resolve"/> for a field of a form, and also rejects words such as "two days". The
    /// broker's message for them would name a type of Java, and none of the units.</summary>
    /// <exception cref="FormatException">The value is no amount of the key's unit.</exception>
    internal static string ResolveTyped(string key, string value)
    {
        string resolved = Resolve(key, value);
        return UnitOf(key) is { } unit && resolved.Any(char.IsLetter)
            ? throw new FormatException($"Invalid value {value.Trim()} for {key}: {unit.Advice}")
            : resolved;
    }

    /// <summary>Returns a value such as "30 days" or "1 GiB"; null if it is no duration or size.</summary>
    public static string? InWords(string key, string? value)
    {
        if (IsFlushInterval(key) && JavaNumbers.TryParseInteger(value?.Trim() ?? "", out long interval)
            && interval == long.MaxValue)
        {
            return Never;
        }

        if (UnitOf(key) is not { } unit || !JavaNumbers.TryParseInteger(value?.Trim() ?? "", out long number))
        {
            return null;
        }

        return number switch
        {
            -1 when IsRetention(key) => NoLimit,
            < 0 => null,
            _ when number >= long.MaxValue / Math.Max(unit.Ms, 1) => NoLimit,
            _ when unit.Ms > 0 => Amounts.DurationInWords(number * unit.Ms),
            _ => Amounts.SizeInWords(number) + (unit == Rate ? PerSecond : ""),
        };
    }

    /// <summary>For a key that ends with a larger unit, returns the key in milliseconds or bytes, and that unit as a
    /// value takes it: <c>retention.ms</c> and <c>h</c> for <c>retention.hours</c>.</summary>
    internal static (string Key, string Unit)? InBaseUnit(string key)
    {
        string stem = key[..(key.LastIndexOf('.') + 1)], unit = key[stem.Length..].ToLowerInvariant();
        return unit.TrimEnd('s') switch
        {
            "sec" or "second" or "min" or "minute" or "h" or "hr" or "hour" or "d" or "day" or "week" or "year" =>
                ($"{stem}ms", unit[..1]),
            "kb" or "mb" or "gb" or "tb" => ($"{stem}bytes", unit[..2].ToUpperInvariant()),
            "kib" or "mib" or "gib" or "tib" => ($"{stem}bytes", $"{char.ToUpperInvariant(unit[0])}iB"),
            _ => null,
        };
    }

    // Sizes above 1,000 bytes are rounded. 1.1 GiB is no whole number of bytes, but a fraction of a byte cannot matter
    // there.
    private static decimal? ParseSize(string text, Unit unit) =>
        Amounts.ParseSize(unit == Rate && text.EndsWith(PerSecond, StringComparison.Ordinal) ? text[..^2] : text) switch
        {
            > 1000 and { } large => Math.Round(large),
            var small => small,
        };

    // These are the keys for which -1 means no limit.
    private static bool IsRetention(string key) => key.Split('.') is ["retention", _] or ["log", "retention", _]
        or [.., "local", "retention", _];

    private static bool IsFlushInterval(string key) =>
        key.Split('.') is ["flush", "messages" or "ms"] or ["log", "flush", "interval", "messages" or "ms"];

    private static Unit? UnitOf(string key) => key.Split('.', '_', '-') switch
    {
        [.., "ms" or "millis"] => new("milliseconds", 1),
        [.., "seconds"] => new("seconds", 1000),
        [.., "minutes"] => new("minutes", 60_000),
        [.., "hours"] => new("hours", 3_600_000),
        [.., "bytes", "per", "second"] or [.., "byte" or "throttled", "rate"] => Rate,
        [.., "bytes"] or [.., "bytes", "between", _] or [.., "buffer" or "receive" or "batch", "size"] => Size,
        _ => null,
    };

    /// <param name="Ms">The length of a unit of time; 0 for bytes.</param>
    private sealed record Unit(string Name, long Ms)
    {
        public string Advice =>
            $"write {(Ms > 0 ? "a duration such as 90s, 15m, 12h or 30d" : "a size such as 500MB or 10GiB")}, "
            + $"or a whole number of {Name}";
    }
}
