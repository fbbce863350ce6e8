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

    /// <summary>Returns the first name that an object has twice, with its place. Readers differ on its value.</summary>
    public static string? FindRepeatedName(JsonElement value, WorkLimit limit)
    {
        limit.Step();
        if (value.ValueKind == JsonValueKind.Array)
        {
            return value.EnumerateArray().Select(item => FindRepeatedName(item, limit)).Index()
                .Where(one => one.Item is not null).Select(one => $"item {one.Index}: {one.Item}").FirstOrDefault();
        }

        if (value.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        long held = limit.HeldBytes;
        limit.Hold((long)BytesPerKey * value.GetPropertyCount());
        HashSet<string> names = [];
        foreach (JsonProperty member in value.EnumerateObject())
        {
            if ((names.Add(member.Name) ? FindRepeatedName(member.Value, limit) : "it occurs twice") is { } error)
            {
                return $"property {JsonInput.Brief(member.Name)}: {error}";
            }
        }

        limit.ReleaseTo(held);
        return null;
    }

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
