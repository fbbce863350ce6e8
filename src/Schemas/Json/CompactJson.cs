using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Copies a document without its spaces, comments and needless escapes. Numbers keep their digits.</summary>
internal static class CompactJson
{
    /// <exception cref="FormatException">The text is not JSON in UTF-8.</exception>
    public static void Copy(ReadOnlySpan<byte> utf8, JsonOutput output, WorkLimit limit)
    {
        Utf8JsonReader reader = new(utf8[JsonInput.StartOf(utf8)..], JsonInput.Options);
        try
        {
            while (reader.Read())
            {
                limit.Scan(reader.ValueSpan.Length);
                CopyToken(ref reader, output);
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException($"invalid JSON: {error.Message}", error);
        }

        if (reader.TokenType == JsonTokenType.None)
        {
            throw new FormatException("invalid JSON: the text has no value");
        }
    }

    private static void CopyToken(ref Utf8JsonReader reader, JsonOutput output)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.EndObject:
                output.EndObject();
                break;
            case JsonTokenType.EndArray:
                output.EndArray();
                break;
            case JsonTokenType.PropertyName:
                output.Name(Unescaped(ref reader));
                break;
            case JsonTokenType.String:
                output.String(Unescaped(ref reader));
                break;
            default:
                output.Raw(reader.ValueSpan);
                break;
        }
    }

    private static ReadOnlySpan<byte> Unescaped(scoped ref Utf8JsonReader reader)
    {
        if (!reader.ValueIsEscaped)
        {
            return reader.ValueSpan;
        }

        byte[] text = new byte[reader.ValueSpan.Length];
        return text.AsSpan(0, reader.CopyString(text));
    }
}
