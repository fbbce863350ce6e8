using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A text or regular expression that matches a key, value or header as it is stored, and as the console shows
/// it: JSON is shown without its escapes, and with spaces between its tokens. Thread-safe.</summary>
internal sealed partial class ShownText
{
    // The layers of JSON within JSON strings that are searched, as in an envelope around an envelope.
    private const int MaxNesting = 3;

    private readonly TextPattern[] _spellings;

    // A fast scan for the text and for escapes of its characters. Null if any escape in a record could hide a part of
    // the text.
    private readonly WordScan? _word;

    // True if the scan of _word finds each spelling of the text by itself, so that _spellings need not be searched.
    private readonly bool _isExact;

    // Set if the text is a piece of JSON with a field name in it, such as "id": 7. Normal is the text without spaces.
    // Quoted has quotes around its last number, as Protobuf's integers of 64 bits are shown. Word is a word that
    // occurs in each spelling of it, and rules out most records quickly.
    private readonly (TextPattern Normal, TextPattern Quoted, ShownText Word)? _fragment;

    /// <exception cref="FormatException">The regular expression is invalid.</exception>
    public ShownText(string text, bool isRegex, bool ignoresCase)
    {
        string[] spellings = isRegex ? [text] : [text, JsonEscapes.Unescape(text)];
        _spellings = [.. spellings.Distinct().Select(one => new TextPattern(one, isRegex, ignoresCase))];

        // An escape matters only if it stands for a character of the text. So for a plain word, look only for those
        // escapes, and most records need not be unescaped.
        if (!isRegex && text.Length > 0 && !text.Any(letter => letter is < ' ' or '"' or '\\' or '/')
            && (!ignoresCase || Ascii.IsValid(text)))
        {
            _word = new(text, ignoresCase ? text.ToLowerInvariant() + text.ToUpperInvariant() : text);
            _isExact = !ignoresCase;
        }

        if (!isRegex && text.IndexOf("\":", StringComparison.Ordinal) is >= 0 and int nameEnd)
        {
            // The text can begin inside a JSON string, as id": 7 does, and then needs an opening quote before it is
            // normalized. The quote at nameEnd closes a name, so this is the case if an even number of quotes precede
            // it.
            string before = text[..nameEnd].Replace(@"\\", "", StringComparison.Ordinal);
            string opening = (before.AsSpan().Count('"') - before.AsSpan().Count("\\\"")) % 2 == 0 ? "\"" : "";
            string normal = Encoding.UTF8.GetString(JsonEscapes.Normalize(Encoding.UTF8.GetBytes(opening + text)));
            string piece = normal[opening.Length..];
            _fragment = (
                new(piece, isRegex: false, ignoresCase),
                new(LastNumber().Replace(piece, "\"$0\""), isRegex: false, ignoresCase),
                LastWordOf(normal, ignoresCase));
        }

        MayBeDate = isRegex || text.Any(char.IsAsciiDigit);
        Forms = new(isRegex ? "" : text, isWhole: false);
        Value = isRegex ? null : WholeValue.Of(text);
    }

    public string Text => _spellings[0].Text;

    public bool IsRegex => _spellings[0].IsRegex;

    /// <summary>True if a match can depend on whether dates are shown as numbers or as text.</summary>
    public bool MayBeDate { get; }

    /// <summary>Set if the text is a whole time or UUID.</summary>
    public WholeValue? Value { get; }

    public BinaryForms Forms { get; }

    /// <summary>Returns the last word of some JSON. That is mostly a value which few other records have, so it rules
    /// out batches quickly.</summary>
    public static ShownText LastWordOf(string json, bool ignoresCase) =>
        new(LastWord().Match(json).Value, isRegex: false, ignoresCase);

    /// <summary>Returns false if no part of the bytes can match. They can be a whole batch.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> bytes)
    {
        foreach (TextPattern spelling in _isExact ? [] : _spellings)
        {
            if (spelling.MayOccurIn(bytes))
            {
                return true;
            }
        }

        return MayBeEscapedIn(bytes) || _fragment?.Word.MayOccurIn(bytes) == true;
    }

    /// <param name="mayHoldJson">True if JSON can begin anywhere in the bytes, as in a field of a binary format.
    /// </param>
    /// <exception cref="RegexMatchTimeoutException">The regular expression is too slow.</exception>
    public bool IsIn(ReadOnlySpan<byte> bytes, bool mayHoldJson = false) => IsIn(bytes, mayHoldJson, MaxNesting);

    private bool IsIn(ReadOnlySpan<byte> bytes, bool mayHoldJson, int nesting)
    {
        if (IsSpeltIn(bytes) || HasFragment(bytes))
        {
            return true;
        }

        if (!bytes.Contains((byte)'\\') || !MayBeEscapedIn(bytes) || !(mayHoldJson || JsonEscapes.LooksLikeJson(bytes)))
        {
            return false;
        }

        byte[] buffer = BytePool.Rent(bytes.Length);
        bool isMatch = IsSpeltIn(buffer.AsSpan(0, JsonEscapes.Unescape(bytes, buffer)));
        while (!isMatch && nesting > 0 && !bytes.IsEmpty)
        {
            ReadOnlySpan<byte> escaped = JsonEscapes.TakeString(ref bytes);
            ReadOnlySpan<byte> content = buffer.AsSpan(0, JsonEscapes.Unescape(escaped, buffer));
            isMatch = JsonEscapes.LooksLikeJson(content) && IsIn(content, mayHoldJson: false, nesting - 1);
        }

        BytePool.Return(buffer);
        return isMatch;
    }

    private bool HasFragment(ReadOnlySpan<byte> bytes)
    {
        if (_fragment is not var (normal, quoted, word) || !JsonEscapes.LooksLikeJson(bytes) || !word.IsIn(bytes))
        {
            return false;
        }

        byte[] json = JsonEscapes.Normalize(bytes);
        return normal.IsIn(json) || quoted.IsIn(json);
    }

    private bool IsSpeltIn(ReadOnlySpan<byte> bytes)
    {
        foreach (TextPattern spelling in _spellings)
        {
            if (spelling.IsIn(bytes))
            {
                return true;
            }
        }

        return Value?.IsIn(bytes) == true;
    }

    private bool MayBeEscapedIn(ReadOnlySpan<byte> bytes) =>
        (_word?.IsInOrEscaped(bytes) ?? bytes.Contains((byte)'\\')) || Value?.MayOccurIn(bytes) == true;

    [GeneratedRegex("[A-Za-z0-9]+", RegexOptions.RightToLeft)]
    private static partial Regex LastWord();

    [GeneratedRegex(@"(?<="":)-?[0-9]+\z")]
    private static partial Regex LastNumber();
}
