using System.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Turns JSON values into texts, called keys, that are equal if JSON Schema counts the values as equal: the
/// spelling of numbers and the order of names do not matter. "enum", "const" and "uniqueItems" compare these
/// keys.</summary>
internal static class JsonKeys
{
    private const int StepsPerValue = 2;
    private const int BytesPerKey = 64;

    /// <summary>Returns the key of a value. The key's memory stays charged to the limit until the caller releases
    /// it.</summary>
    /// <param name="maxLength">The length of the longest key with which the caller compares the result. A longer key
    /// cannot match, so it may be returned without its end.</param>
    public static string Of(JsonElement value, WorkLimit limit, int maxLength = int.MaxValue)
    {
        StringBuilder key = new();
        Append(key, value, limit, maxLength);
        limit.Hold(BytesPerKey);
        return key.ToString();
    }

    /// <summary>Returns the key of true, false or null.</summary>
    public static string OfLiteral(JsonTokenType type) => type switch
    {
        JsonTokenType.True => "#4:true",
        JsonTokenType.False => "#5:false",
        _ => "#4:null",
    };

    /// <summary>Returns the string for which a key stands, or null for another value.</summary>
    public static string? TextIn(string key) => key[0] == '"' ? ContentOf(key) : null;

    /// <summary>Returns the number for which a key stands, or null for another value.</summary>
    public static ExactNumber? NumberIn(string key) =>
        key[0] == '#' && char.IsAsciiDigit(key[^1]) ? ExactNumber.Parse(ContentOf(key)) : null;

    private static string ContentOf(string key) => key[(key.IndexOf(':') + 1)..];

    private static void Append(StringBuilder key, JsonElement value, WorkLimit limit, int maxLength)
    {
        limit.Step(StepsPerValue);
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                limit.Step(value.GetPropertyCount());
                limit.Hold((long)BytesPerKey * value.GetPropertyCount());
                key.Append('{');
                foreach ((string name, JsonElement content) in value.EnumerateObject()
                    .Select(member => (member.Name, member.Value)).OrderBy(one => one.Name, StringComparer.Ordinal))
                {
                    AppendText(key, '"', name, limit);
                    Append(key, content, limit, maxLength);
                    if (key.Length > maxLength)
                    {
                        return;
                    }
                }

                key.Append('}');
                break;
            case JsonValueKind.Array:
                key.Append('[');
                foreach (JsonElement item in value.EnumerateArray())
                {
                    Append(key, item, limit, maxLength);
                    if (key.Length > maxLength)
                    {
                        return;
                    }
                }

                key.Append(']');
                break;
            case JsonValueKind.String:
                AppendText(key, '"', value.GetString()!, limit);
                break;
            default:
                limit.Scan(value.Raw().Length);
                bool isNumber = value.ValueKind == JsonValueKind.Number;
                AppendText(key, '#', isNumber ? value.Exact().ToString() : value.GetRawText(), limit);
                break;
        }
    }

    // The length in front of the text shows where the text ends, so no character needs an escape.
    private static void AppendText(StringBuilder key, char mark, string text, WorkLimit limit)
    {
        limit.Hold(2L * sizeof(char) * (limit.Charge(text).Length + 4));
        key.Append(mark).Append(text.Length).Append(':').Append(text);
    }
}
