using System.Globalization;

namespace KRaftSharp.Quorum.Configs;

/// <summary>Reads config values as Kafka does, with its error messages.</summary>
public static class ConfigValue
{
    // The characters that Java's String.trim removes.
    private static readonly char[] Blanks = [.. Enumerable.Range(0, ' ' + 1).Select(c => (char)c)];

    /// <summary>Removes blanks at both ends as Java does, which keeps a no-break space.</summary>
    public static string Trim(string text) => text.Trim(Blanks);

    /// <summary>Splits a comma-separated list and trims its items.</summary>
    public static IReadOnlyList<string> ParseList(string text)
    {
        string trimmed = text.Trim(Blanks);
        return trimmed.Length == 0 ? [] : [.. trimmed.Split(',').Select(item => item.Trim(Blanks))];
    }

    /// <summary>Returns Kafka's canonical form of a value: 5 for " +05", 0.5 for .5, "a,b" for "a , b".</summary>
    public static string? Normalize(ConfigKey key, string? text) =>
        text is null || text == key.Default || Read(key, text, out object? value) is not null ? text : Write(value);

    /// <summary>Normalizes all values.</summary>
    /// <param name="keys">A table that declares all of their keys.</param>
    public static IReadOnlyDictionary<string, string> Normalize(
        ConfigTable keys, IReadOnlyDictionary<string, string> values) =>
        values.ToDictionary(
            entry => entry.Key, entry => Normalize(keys[entry.Key], entry.Value)!, StringComparer.Ordinal);

    /// <summary>Parses and validates a value.</summary>
    /// <param name="value">The parsed value: a bool, long (for all integer types), double, string, list of strings, or
    /// null.</param>
    /// <param name="error">A message of the form "Invalid value x for configuration y: reason".</param>
    public static bool TryParse(ConfigKey key, string? text, out object? value, out string? error)
    {
        ConfigValueError? violation = Read(key, text, out value) is { } reason
            ? new ConfigValueError(reason, text?.Trim(Blanks))
            : key.Validator?.Check(key.Name, value);
        error = violation is { } found ? Describe(key, value, found) : null;
        return error is null;
    }

    /// <summary>Returns advice if an error names a key or value of a properties file that stands in quotes.</summary>
    public static string? AdviceOnQuotes(string error, IEnumerable<KeyValuePair<string, string>> properties) => (
        from property in properties
        let value = Trim(property.Value)
        where value is ['"', .., '"'] or ['\'', .., '\'']
            && value.Split(',').Append(property.Key).Any(part => part.Length > 2 && error.Contains(part))
        select $"remove the quotes around the value of {property.Key}: in a properties file they are part of it")
        .FirstOrDefault();

    private static string Describe(ConfigKey key, object? value, ConfigValueError violation)
    {
        if (violation.IsWhole)
        {
            return violation.Message;
        }

        string shown = key.IsSensitive ? "[hidden]"
            : violation.Shown ?? (value is IReadOnlyList<string> items ? $"[{string.Join(", ", items)}]" : Write(value))
            ?? "null";
        return $"Invalid value {shown} for configuration {key.Name}: {violation.Message}";
    }

    private static string? Write(object? value) => value switch
    {
        null => null,
        bool flag => flag ? "true" : "false",
        double number => JavaNumbers.Write(number),
        IReadOnlyList<string> items => string.Join(',', items),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture),
    };

    /// <returns>The parse error, or null.</returns>
    private static string? Read(ConfigKey key, string? text, out object? value)
    {
        string? error = Parse(key.Type, text?.Trim(Blanks), out value);

        // Duplicates are dropped (KIP-1161).
        if (key.HasUniqueItems && value is IReadOnlyList<string> items)
        {
            value = items.Distinct(StringComparer.Ordinal).ToArray();
        }

        return error;
    }

    private static string? Parse(ConfigType type, string? text, out object? value)
    {
        value = null;
        if (text is null)
        {
            return null;
        }

        switch (type)
        {
            case ConfigType.Boolean:
                bool isBool = bool.TryParse(text, out bool flag);
                value = flag;
                return isBool ? null : "Expected value to be either true or false";
            case ConfigType.Int:
                return ParseInteger(text, int.MinValue, int.MaxValue, "INT", out value);
            case ConfigType.Short:
                return ParseInteger(text, short.MinValue, short.MaxValue, "SHORT", out value);
            case ConfigType.Long:
                return ParseInteger(text, long.MinValue, long.MaxValue, "LONG", out value);
            case ConfigType.Double:
                bool isNumber = JavaNumbers.TryParseDouble(text, out double d);
                value = d;
                return isNumber ? null : "Not a number of type DOUBLE";
            case ConfigType.List:
                value = ParseList(text);
                return null;
            default:
                value = text;
                return null;
        }
    }

    private static string? ParseInteger(string text, long min, long max, string type, out object? value)
    {
        bool isNumber = JavaNumbers.TryParseInteger(text, out long n);
        value = n;
        return isNumber && n >= min && n <= max ? null : $"Not a number of type {type}";
    }
}
