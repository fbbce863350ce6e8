using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace KRaftSharp.Schemas.Text;

/// <summary>Reads the JSON of a key or value in place, as a <c>JsonDocument</c>. That needs only an index of 12 bytes
/// for each token, instead of a tree of objects.</summary>
internal static class JsonInput
{
    private const int MaxQuotedLength = 40;

    public static JsonReaderOptions Options =>
        new() { MaxDepth = JsonText.MaxDepth, CommentHandling = JsonCommentHandling.Skip };

    /// <summary>Returns the length of the byte order mark that a text starts with, or 0.</summary>
    public static int StartOf(ReadOnlySpan<byte> utf8) => utf8.StartsWith(Encoding.UTF8.Preamble) ? 3 : 0;

    /// <summary>Converts a text. Half of a surrogate pair becomes a byte that <see cref="Open"/> refuses.</summary>
    public static byte[] ToUtf8(string text)
    {
        byte[] utf8 = new byte[Encoding.UTF8.GetByteCount(text)];
        if (Utf8.FromUtf16(text, utf8, out _, out int valid, replaceInvalidSequences: false) != OperationStatus.Done)
        {
            Encoding.UTF8.GetBytes(text, utf8);
            utf8[valid] = byte.MaxValue;
        }

        return utf8;
    }

    /// <summary>Returns an upper bound for the number of tokens in a JSON text.</summary>
    public static long MaxTokens(ReadOnlySpan<byte> utf8) =>
        1L + utf8.Count((byte)',') + utf8.Count((byte)':') + (2L * (utf8.Count((byte)'[') + utf8.Count((byte)'{')));

    /// <summary>Opens a text. Every name and string of the result can be read without an error.</summary>
    /// <exception cref="FormatException">The text is not JSON in UTF-8, or is nested too deeply.</exception>
    public static JsonDocument Open(ReadOnlyMemory<byte> utf8)
    {
        try
        {
            JsonDocument document = JsonDocument.Parse(
                utf8[StartOf(utf8.Span)..],
                new JsonDocumentOptions { MaxDepth = Options.MaxDepth, CommentHandling = Options.CommentHandling });
            ReadOnlySpan<byte> text = utf8.Span;
            bool isPlain = Utf8.IsValid(text) && text.IndexOf("\\ud"u8) < 0 && text.IndexOf("\\uD"u8) < 0;
            if (!isPlain && FindBrokenText(document.RootElement) is { } error)
            {
                document.Dispose();
                throw new FormatException(error);
            }

            return document;
        }
        catch (JsonException error)
        {
            throw new FormatException($"invalid JSON: {error.Message}", error);
        }
    }

    /// <summary>Converts a tree, such as a part of a schema.</summary>
    public static JsonElement Of(object? tree) =>
        JsonElement.Parse(JsonText.ToBytes(tree), new JsonDocumentOptions { MaxDepth = JsonText.MaxDepth });

    /// <summary>Returns the bytes of a value as the text has them.</summary>
    public static ReadOnlySpan<byte> Raw(this JsonElement value) => JsonMarshal.GetRawUtf8Value(value);

    /// <summary>Returns the content of a string in UTF-8. It is copied only if it has escapes.</summary>
    public static ReadOnlySpan<byte> Utf8Text(this JsonElement text) =>
        text.Raw().Contains((byte)'\\') ? Encoding.UTF8.GetBytes(text.GetString()!) : text.Raw()[1..^1];

    public static ExactNumber Exact(this JsonElement number) => ExactNumber.Parse(number.GetRawText());

    /// <summary>Describes a value briefly, for an error message.</summary>
    public static string Describe(this JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        _ when value.Raw().Length <= MaxQuotedLength + 2 => value.GetRawText(),
        var kind => Encoding.UTF8.GetString(value.Raw()[..(MaxQuotedLength + 1)]).TrimEnd('\uFFFD')
            + (kind == JsonValueKind.String ? "...\"" : "..."),
    };

    /// <summary>Shortens a name from the input, for an error message.</summary>
    public static string Brief(string name) => name.Length <= 200 ? name : name[..200] + "...";

    private static string? FindBrokenText(JsonElement value)
    {
        try
        {
            switch (value.ValueKind)
            {
                case JsonValueKind.Object:
                    return value.EnumerateObject()
                        .Select(member => (member.Name, Error: FindBrokenText(member.Value)))
                        .Where(member => member.Error is not null)
                        .Select(member => $"field {Brief(member.Name)}: {member.Error}").FirstOrDefault();
                case JsonValueKind.Array:
                    return value.EnumerateArray().Select(FindBrokenText).Index().Where(one => one.Item is not null)
                        .Select(one => $"item {one.Index}: {one.Item}").FirstOrDefault();
                case JsonValueKind.String:
                    _ = value.GetString();
                    return null;
                default:
                    return null;
            }
        }
        catch (InvalidOperationException)
        {
            return "the text is not valid UTF-8, or has half of a surrogate pair";
        }
    }
}
