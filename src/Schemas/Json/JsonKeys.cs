using System.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>The equality of JSON Schema: the spelling of numbers and the order of names do not count.</summary>
internal static class JsonKeys
{
    private const int StepsPerValue = 2;
    private const int BytesPerKey = 64;

    /// <summary>Returns a text that only equal values share. The limit holds its memory afterwards.</summary>
    /// <param name="maxLength">A longer key may lack its end. A caller that has only shorter keys needs no more.
    /// </param>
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

    public static bool AreUnique(JsonElement items, WorkLimit limit)
    {
        long held = limit.HeldBytes;
        HashSet<string> keys = [];
        bool areUnique = items.EnumerateArray().All(item => keys.Add(Of(item, limit)));
        limit.ReleaseTo(held);
        return areUnique;
    }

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

    // The length replaces escapes.
    private static void AppendText(StringBuilder key, char mark, string text, WorkLimit limit)
    {
        limit.Hold(2L * sizeof(char) * (limit.Charge(text).Length + 4));
        key.Append(mark).Append(text.Length).Append(':').Append(text);
    }
}
