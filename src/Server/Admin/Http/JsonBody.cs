using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Http;

/// <summary>Parses the JSON of a request.</summary>
internal static class JsonBody
{
    private const int BytesPerByte = 4;
    private const int BytesPerItem = 32;
    private const int BytesPerContainer = 128;

    /// <summary>Estimates the memory of the objects that a body becomes, and of the Kafka request for them.</summary>
    public static long MemoryFor(ReadOnlySpan<byte> json) => (BytesPerByte * (long)json.Length)
        + (BytesPerItem * (long)json.Count((byte)','))
        + (BytesPerContainer * ((long)json.Count((byte)'{') + json.Count((byte)'[')));

    /// <exception cref="AdminHttpException">The JSON is malformed, too deep, or of another shape.</exception>
    public static T Parse<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type)
    {
        json = json[ByteOrderMark.LengthIn(json)..];
        try
        {
            T body = JsonSerializer.Deserialize(json, type)
                ?? throw AdminHttpException.BadRequest("The body must not be null");
            return json.IndexOf("null"u8) >= 0 && HasNullItem(json)
                ? throw AdminHttpException.BadRequest("Invalid request body: a list must not contain null")
                : body;
        }
        catch (JsonException error)
        {
            string path = error.Path is { Length: > 0 } ? $" at {error.Path}" : "";
            string position = $"{path}, line {error.LineNumber + 1}, byte {error.BytePositionInLine}";
            throw AdminHttpException.BadRequest(IsTooDeep(json)
                ? $"The JSON is nested deeper than the maximum depth of {AdminJson.MaxDepth}{position}. "
                    + "Send such a record with the type STRING or BINARY."
                : $"Invalid request body: malformed or unexpected JSON{position}{Expectation(error, type)}");
        }
    }

    /// <summary>Returns a sentence on the type that belongs at the place of an error, or nothing for a syntax error.
    /// </summary>
    private static string Expectation(JsonException error, JsonTypeInfo body)
    {
        JsonTypeInfo? type = error.InnerException is JsonException ? null : body;
        foreach (string step in (error.Path ?? "").Split(['$', '.', '['], StringSplitOptions.RemoveEmptyEntries))
        {
            Type? inner = type?.ElementType ?? type?.Properties.FirstOrDefault(one => one.Name == step)?.PropertyType;
            type = inner is null ? null : body.Options.GetTypeInfo(Nullable.GetUnderlyingType(inner) ?? inner);
        }

        string? expected = type switch
        {
            { Kind: JsonTypeInfoKind.Enumerable } => "a list in [ ]",
            { Kind: JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary } => "an object in { }",
            _ when type?.Type == typeof(DateTimeOffset) => "a time as a string, such as \"2026-01-31T10:00:00Z\"",
            _ => Type.GetTypeCode(type?.Type) switch
            {
                TypeCode.String => "a string in quotes",
                TypeCode.Boolean => "true or false",
                TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64 => "a whole number that is not too large",
                TypeCode.Double => "a number",
                _ => null,
            },
        };
        return expected is null ? "" : $". This must be {expected}";
    }

    // True if a list contains null, which the serializer does not check. The key and the value of a record are skipped,
    // because they may hold any JSON.
    private static bool HasNullItem(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = AdminJson.MaxDepth });
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.Null)
            {
                return true;
            }

            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                bool isData = reader.ValueTextEquals("key"u8) || reader.ValueTextEquals("value"u8);
                if (reader.Read() && isData)
                {
                    reader.Skip();
                }
            }
        }

        return false;
    }

    private static bool IsTooDeep(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = AdminJson.MaxDepth + 1 });
        try
        {
            while (reader.Read())
            {
                if (reader.CurrentDepth == AdminJson.MaxDepth
                    && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject)
                {
                    return true;
                }
            }
        }
        catch (JsonException)
        {
            // It is malformed before it reaches the limit.
        }

        return false;
    }
}
