using System.Globalization;
using KRaftSharp.Client.Configuration;
using Microsoft.Extensions.Configuration;

namespace KRaftSharp.Client.Hosting.Sections;

/// <summary>Reads single values of a configuration. An error names the path of the value.</summary>
internal static class SectionValues
{
    // Only these formats are accepted. TimeSpan.Parse would read "20" as 20 days, "00:05" as five minutes and
    // "24:00:00" as 24 days.
    private static readonly string[] DurationFormats =
        [@"h\:mm\:ss", @"h\:mm\:ss\.FFFFFFF", @"d\.h\:mm\:ss", @"d\.h\:mm\:ss\.FFFFFFF"];

    public static TimeSpan Duration(IConfigurationSection entry, string? text) =>
        TimeSpan.TryParseExact(text?.Trim(), DurationFormats, CultureInfo.InvariantCulture, out TimeSpan duration)
            ? duration
            : throw Error(
                entry, $"'{text}' is not a duration such as 00:00:20 (20 seconds), 00:00:00.250 or 1.00:00:00 (a day)");

    public static long Number(IConfigurationSection entry, long min, long max = int.MaxValue) =>
        long.TryParse(entry.Value, CultureInfo.InvariantCulture, out long number) && number >= min && number <= max
            ? number
            : throw Error(entry, $"'{entry.Value}' is not a whole number from {min} to {max}");

    public static bool Bool(IConfigurationSection entry) => bool.TryParse(entry.Value, out bool value)
        ? value
        : throw Error(entry, $"'{entry.Value}' is neither true nor false");

    /// <summary>Reads an array, or a value with commas. The value wins, so that one environment variable can replace
    /// the array of a file.</summary>
    public static string[] List(IConfigurationSection entry) => entry.Value is { Length: > 0 } text
        ? text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        : [.. entry.GetChildren().Select(item => item.Value?.Trim() ?? throw Error(item, "a value is expected"))];

    public static string PathOf(IConfiguration section) =>
        (section as IConfigurationSection)?.Path ?? "the configuration";

    public static KafkaConfigException Error(IConfiguration section, string message) =>
        new($"{PathOf(section)}: {message}");
}
