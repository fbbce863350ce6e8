using System.Text;
using System.Text.Json;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A key or a header's value as a person gives it, to find records or to delete them. Thread-safe.
/// </summary>
/// <remarks>A key in JSON names all its spellings: <c>{"id":7}</c> also names Python's <c>{"id": 7}</c>, because the
/// console shows both alike. A key that a schema decodes to a string can be given without its quotes.</remarks>
internal sealed class ShownKey
{
    private readonly TextPattern _text;
    private readonly TextPattern? _json;
    private readonly ShownText? _anchor;

    /// <param name="format">The form that the user has chosen for the keys.</param>
    public ShownKey(string text, bool ignoresCase = false, PlainFormat? format = null)
    {
        Forms = new(text, isWhole: true);
        Value = WholeValue.Of(text);
        Formatted = format?.ToBytes(text) is { } value ? format.ToText(value) : null;
        _text = new(text, isRegex: false, ignoresCase);
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        if (IsJson(bytes))
        {
            string normal = Encoding.UTF8.GetString(JsonEscapes.Normalize(bytes));
            _json = new(normal, isRegex: false, ignoresCase);
            _anchor = ShownText.LastWordOf(normal, ignoresCase);
        }
    }

    public string Text => _text.Text;

    public BinaryForms Forms { get; }

    /// <summary>Set if the text is a whole time or UUID. A search finds its other spellings too. A tombstone does not,
    /// because they are other keys.</summary>
    public WholeValue? Value { get; }

    /// <summary>The text as the chosen form shows it, such as 1.5 for 1.50. Null if it is no such value.</summary>
    public string? Formatted { get; }

    /// <summary>Returns false if the bytes, which can be a whole batch, cannot contain this key as it is stored. A key
    /// that a schema decodes can still match.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> bytes) =>
        (_anchor?.MayOccurIn(bytes) ?? _text.MayOccurIn(bytes)) || Value?.MayOccurIn(bytes) == true;

    /// <summary>Returns true if a record's key is this key, in any of its spellings.</summary>
    /// <param name="isDecoded">True if the key is the JSON that a decoder has made of the stored bytes.</param>
    public bool Names(ReadOnlySpan<byte> key, bool isDecoded)
    {
        if (_text.IsEqualTo(key))
        {
            return true;
        }

        if (isDecoded && key is [(byte)'"', .. var content, _]
            && (_text.IsEqualTo(content) || (content.Contains((byte)'\\') && IsEscapedAs(content))))
        {
            return true;
        }

        return _json is not null && _anchor!.IsIn(key) && JsonEscapes.LooksLikeJson(key)
            && _json.IsEqualTo(JsonEscapes.Normalize(key));
    }

    /// <summary>Returns true if a key in JSON has this text as the value of a field, as <c>{"id":42}</c> has 42.
    /// </summary>
    public bool IsFieldOf(ReadOnlySpan<byte> key)
    {
        if (!JsonEscapes.LooksLikeJson(key) || !_text.IsIn(key) || !IsJson(key))
        {
            return false;
        }

        Utf8JsonReader reader = new(key);
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.Number && _text.IsEqualTo(reader.ValueSpan))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>True for exactly one object, array or string of JSON.</summary>
    public static bool IsJson(ReadOnlySpan<byte> text)
    {
        try
        {
            Utf8JsonReader reader = new(text);
            return JsonEscapes.LooksLikeJson(text) && reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private bool IsEscapedAs(ReadOnlySpan<byte> content)
    {
        byte[] plain = new byte[content.Length];
        return _text.IsEqualTo(plain.AsSpan(0, JsonEscapes.Unescape(content, plain)));
    }
}
