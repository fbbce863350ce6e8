using System.Text;
using System.Text.Json;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>A field of an object or an item of a list, with its value still as JSON text.</summary>
/// <remarks>Unlike a JsonDocument, it takes no memory for the tokens inside a value, such as a record's data.</remarks>
internal readonly record struct JsonMember(string Name, JsonTokenType Kind, ReadOnlyMemory<byte> Json)
{
    // FieldCheck skips a body that it cannot parse, so these options accept all that any route's parser accepts.
    private static readonly JsonReaderOptions Options =
        new() { MaxDepth = int.MaxValue, CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>The value as plain text: a string loses its quotes and escapes.</summary>
    public string Text
    {
        get
        {
            Utf8JsonReader reader = new(Json.Span, Options);
            reader.Read();
            return TextOf(ref reader);
        }
    }

    /// <summary>The fields of an object, or the items of a list.</summary>
    public IEnumerable<JsonMember> Children
    {
        get
        {
            (int offset, JsonReaderState state) = (0, new JsonReaderState(Options));
            while (Kind is JsonTokenType.StartObject or JsonTokenType.StartArray
                && Next(ref offset, ref state) is { } child)
            {
                yield return child;
            }
        }
    }

    /// <summary>The fields of an object, or those of the first object of a list.</summary>
    public IEnumerable<JsonMember> Fields =>
        (Kind == JsonTokenType.StartArray ? Children.FirstOrDefault() : this) is { Kind: JsonTokenType.StartObject } one
            ? one.Children
            : [];

    /// <summary>Returns the first value of a text, or null if it is malformed.</summary>
    public static JsonMember? Parse(ReadOnlyMemory<byte> json)
    {
        json = json[ByteOrderMark.LengthIn(json.Span)..];
        try
        {
            Utf8JsonReader reader = new(json.Span, Options);
            return reader.Read() ? Take("", ref reader, json) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonMember Take(string name, ref Utf8JsonReader reader, ReadOnlyMemory<byte> json)
    {
        (JsonTokenType kind, int start) = (reader.TokenType, (int)reader.TokenStartIndex);
        reader.Skip();
        return new JsonMember(name, kind, json[start..(int)reader.BytesConsumed]);
    }

    private static string TextOf(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.ValueIsEscaped ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan);
        }
        catch (InvalidOperationException)
        {
            throw new FieldException("The body has a text that is not valid Unicode");
        }
    }

    private JsonMember? Next(ref int offset, ref JsonReaderState state)
    {
        Utf8JsonReader reader = new(Json.Span[offset..], isFinalBlock: true, state);
        if (offset == 0)
        {
            reader.Read();
        }

        if (!reader.Read() || reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray)
        {
            return null;
        }

        string name = "";
        if (reader.TokenType == JsonTokenType.PropertyName)
        {
            name = TextOf(ref reader);
            reader.Read();
        }

        JsonMember child = Take(name, ref reader, Json[offset..]);
        (offset, state) = (offset + (int)reader.BytesConsumed, reader.CurrentState);
        return child;
    }
}
