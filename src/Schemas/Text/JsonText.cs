using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace KRaftSharp.Schemas.Text;

/// <summary>Reads JSON, and writes it with the same escapes as Java's Jackson library. A schema's guid is a hash of its
/// text, so other escapes would give another guid than Confluent's registry does.</summary>
internal static class JsonText
{
    public const int MaxDepth = 256;

    /// <param name="fraction">Converts each number that is not an integer.</param>
    /// <param name="charge">Runs before each value and each name is built.</param>
    /// <exception cref="FormatException">The text is not JSON, or is nested too deeply.</exception>
    public static object? Parse(
        ReadOnlySpan<byte> utf8, Func<JsonNumber, object>? fraction = null, Action? charge = null)
    {
        try
        {
            Utf8JsonReader reader = new(utf8[JsonInput.StartOf(utf8)..], JsonInput.Options);
            reader.Read();
            object? value = Read(ref reader, fraction, charge);
            reader.Read(); // throws if more text follows
            return value;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"invalid JSON: {error.Message}", error);
        }
    }

    public static string Print(object? value) => Write(new StringBuilder(), value, false).ToString();

    /// <summary>Prints as UTF-8. Jackson escapes surrogate pairs in bytes, but not in strings.</summary>
    public static byte[] ToBytes(object? value) =>
        Encoding.UTF8.GetBytes(Write(new StringBuilder(), value, true).ToString());

    /// <summary>Returns a copy with the keys of all objects in order.</summary>
    public static object? Sorted(object? value) => value switch
    {
        JsonMap map => new JsonMap(map.OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .Select(entry => KeyValuePair.Create(entry.Key, Sorted(entry.Value)))),
        List<object?> list => list.ConvertAll(Sorted),
        _ => value,
    };

    /// <summary>Returns the unquoted text of a scalar, or null for any other value.</summary>
    public static string? ScalarText(object? value) => value switch
    {
        string text => text,
        JsonNumber number => number.Text,
        BareWord word => word.Text,
        bool flag => flag ? "true" : "false",
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => null,
    };

    /// <summary>Describes a value briefly, for an error message.</summary>
    public static string Describe(object? value) => value switch
    {
        JsonMap => "an object",
        List<object?> => "an array",
        string { Length: > 40 } text => Print(text[..40] + "..."),
        _ => Print(value),
    };

    private static object? Read(ref Utf8JsonReader reader, Func<JsonNumber, object>? fraction, Action? charge)
    {
        charge?.Invoke();
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                JsonMap map = [];
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    charge?.Invoke();
                    string key = reader.GetString()!;
                    reader.Read();
                    map[key] = Read(ref reader, fraction, charge);
                }

                return map;
            case JsonTokenType.StartArray:
                List<object?> list = [];
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    list.Add(Read(ref reader, fraction, charge));
                }

                return list;
            case JsonTokenType.Number:
                JsonNumber number = JsonNumber.Read(reader.ValueSpan);
                return fraction is null || number.IsInteger ? number : fraction(number);
            case JsonTokenType.True or JsonTokenType.False:
                return reader.GetBoolean();
            default:
                return reader.GetString();
        }
    }

    private static StringBuilder Write(StringBuilder output, object? value, bool escapesPairs)
    {
        string separator = "";
        switch (value)
        {
            case string or BareWord or Guid:
                return Quote(output, ScalarText(value)!, escapesPairs);
            case JsonMap map:
                output.Append('{');
                foreach ((string key, object? item) in map)
                {
                    Write(Quote(output.Append(separator), key, escapesPairs).Append(':'), item, escapesPairs);
                    separator = ",";
                }

                return output.Append('}');
            case IEnumerable items:
                output.Append('[');
                foreach (object? item in items)
                {
                    Write(output.Append(separator), item, escapesPairs);
                    separator = ",";
                }

                return output.Append(']');
            default:
                return output.Append(ScalarText(value) ?? "null");
        }
    }

    private static StringBuilder Quote(StringBuilder output, string text, bool escapesPairs)
    {
        output.Append('"');
        foreach (char letter in text)
        {
            if (letter is >= ' ' and not ('"' or '\\') && !(escapesPairs && char.IsSurrogate(letter)))
            {
                output.Append(letter);
            }
            else if ("\"\\\b\t\n\f\r".IndexOf(letter) is >= 0 and int index)
            {
                output.Append('\\').Append("\"\\btnfr"[index]);
            }
            else
            {
                output.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:X4}");
            }
        }

        return output.Append('"');
    }
}
