using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A condition on a field of a JSON document, such as <c>$.items[*].price > 100</c>. Thread-safe.</summary>
internal sealed partial class JsonCondition
{
    private const int MaxDepth = 256;
    private const int MaxShownLength = 1000;
    private const int Any = -1;
    private static readonly string[] Operators = ["==", "!=", "<=", ">=", "=", "<", ">", "~"];
    private static readonly SearchValues<char> NameEnds = SearchValues.Create(".[]=!<>~ \t");

    private readonly List<(byte[]? Name, int Index)> _path = [];
    private readonly string? _operator;
    private readonly JsonTokenType _type;
    private readonly byte[] _literal = [];
    private readonly TextPattern? _literalText;
    private readonly ShownText? _contained;
    private readonly JsonTime? _time;
    private readonly decimal? _seconds;

    /// <param name="ignoresCase">Applies to the value. The names in the path are always exact.</param>
    /// <exception cref="FormatException">The text is not a condition.</exception>
    public JsonCondition(string text, bool ignoresCase = false)
    {
        Text = text = text.Trim();
        ReadOnlySpan<char> rest = text switch
        {
            ['$', .. var path] => path,
            ['.' or '[', ..] => text,
            _ => "." + text,
        };
        ReadOnlySpan<char> whole = rest;
        while (rest is ['.' or '[', ..])
        {
            _path.Add(ReadStep(ref rest));
        }

        Path = $"${whole[..^rest.Length]}";
        string tail = rest.TrimStart().ToString();
        if (tail.Length == 0)
        {
            return;
        }

        _operator = Array.Find(Operators, one => tail.StartsWith(one, StringComparison.Ordinal))
            ?? throw new FormatException($"expected one of {string.Join(' ', Operators)} before '{tail}'");
        rest = tail.AsSpan(_operator.Length).TrimStart();
        if (rest is ['=' or '<' or '>' or '~', ..])
        {
            throw new FormatException($"{_operator}{rest[0]} is no operator; use one of {string.Join(' ', Operators)}");
        }

        if (rest is ['"' or '\'', ..])
        {
            (_type, _literal) = (JsonTokenType.String, ReadQuoted(ref rest));
        }
        else
        {
            _literal = ReadWord(ref rest, rest.IndexOfAny(" =<>~"), "a value");
            _type = Encoding.UTF8.GetString(_literal) switch
            {
                "true" => JsonTokenType.True,
                "false" => JsonTokenType.False,
                "null" => JsonTokenType.Null,
                _ => new JsonNumber(_literal).IsValid ? JsonTokenType.Number : JsonTokenType.String,
            };
            HasAmbiguousValue = _type == JsonTokenType.String && Ambiguous().IsMatch(Encoding.UTF8.GetString(_literal));
        }

        _literalText = new TextPattern(Encoding.UTF8.GetString(_literal), isRegex: false, ignoresCase);
        _contained = _operator is "~" ? new(_literalText.Text, isRegex: false, ignoresCase) : null;
        Uuid = _type == JsonTokenType.String && WholeValue.Of(_literalText.Text) is { IsTime: false } id ? id : null;

        _seconds = SecondsOf(_literal);

        // A date is ordered to a timestamp as text, so it stands for the start of its day.
        _time = JsonTime.Parse(_literal);
        _time = _time is { HasTime: false } && _operator is ">" or ">=" or "<" or "<=" ? null : _time;
        if (!rest.IsEmpty)
        {
            throw new FormatException($"unexpected '{rest}': quote the value, and join conditions with and/or");
        }
    }

    public string Text { get; }

    /// <summary>The position among the JSON conditions of the search, for its <see cref="Evidence"/>.</summary>
    public int Index { get; init; }

    /// <summary>True for unquoted text that looks like something else, such as <c>1,000</c>, <c>a|b</c>, <c>a*</c>
    /// or <c>15.03.2026</c>. Only a record with that very text shows that it was meant literally.</summary>
    public bool HasAmbiguousValue { get; }

    /// <summary>True if the condition compares with text, as which the dates of a schema are shown. A comparison with a
    /// number takes them as numbers.</summary>
    public bool MayCompareDates => _type == JsonTokenType.String || _operator is "~";

    /// <summary>Set if the condition compares with a whole UUID.</summary>
    public WholeValue? Uuid { get; }

    /// <summary>True for <c>$ = null</c>, which a record without a value meets too.</summary>
    public bool FindsTombstones => _path is [] && _type == JsonTokenType.Null && _operator is "=" or "==";

    /// <summary>The type that the comparison needs, in words.</summary>
    public string ComparedType => _type switch
    {
        _ when _operator is "~" => "a string or number",
        _ when _time is not null => "a date or time with the same parts",
        JsonTokenType.String => "a string",
        JsonTokenType.Number => "a number",
        _ => "a boolean",
    };

    /// <summary>The path as it was written, with a leading <c>$</c>.</summary>
    public string Path { get; }

    /// <summary>Parses a path without a comparison.</summary>
    /// <exception cref="FormatException">The text is not a path.</exception>
    public static JsonCondition ParsePath(string text) => new JsonCondition(text) is { _operator: null } path
        ? path
        : throw new FormatException("give only the path, without a comparison");

    /// <summary>Returns the start of the values at the path as text, or null if the document has none.</summary>
    public string? Select(ReadOnlySpan<byte> json)
    {
        Selection found = new();
        long seen = 0;
        Visit(json, found, ref seen);
        return found.Text is { Length: > MaxShownLength } text
            ? text[..(MaxShownLength - (char.IsLowSurrogate(text[MaxShownLength]) ? 1 : 0))] + "..."
            : found.Text;
    }

    /// <summary>Checks a document. A missing field, and bytes that are not JSON, never match.</summary>
    /// <param name="seen">Gains the <see cref="Evidence"/> of the document.</param>
    /// <param name="dated">The document with its dates as text and with Protobuf's short forms, if it has any.</param>
    public bool IsMatch(ReadOnlySpan<byte> json, ref long seen, byte[]? dated = null)
    {
        if (dated is null)
        {
            return Visit(json, null, ref seen);
        }

        long inDated = 0;
        bool isMatch = Visit(dated, null, ref inDated);
        seen |= inDated;

        // Only the other document has a date of Avro as a number, and the inner fields of a short form, such as
        // $.at.seconds or $.coupon.value.
        bool isNumber = _type == JsonTokenType.Number;
        bool isCompared = Evidence.Has(inDated, isNumber ? Evidence.Comparable(Index) : Evidence.Field(Index));
        bool mayMatchPlain = !isMatch && (isNumber || _operator is "~");
        if (isCompared && !mayMatchPlain)
        {
            return isMatch;
        }

        long inPlain = 0;
        bool isPlainMatch = Visit(json, null, ref inPlain);
        seen |= inPlain;
        return Evidence.Has(inPlain, isCompared ? Evidence.Comparable(Index) : Evidence.Field(Index))
            ? isPlainMatch
            : isMatch;
    }

    /// <summary>Collects missing evidence from a document whose result other conditions have decided.</summary>
    public void Observe(ReadOnlySpan<byte> json, ref long seen)
    {
        // Looking for the name is much faster than parsing. An escape could hide the name.
        if (!Evidence.Has(seen, Evidence.Comparable(Index))
            && (_path is not [.., ({ } name, _)] || json.IndexOf(name) >= 0 || json.Contains((byte)'\\')))
        {
            long found = 0;
            Visit(json, null, ref found);
            seen |= found & ~Evidence.Unreadable;
        }
    }

    /// <param name="found">If set, it takes the values at the path, and nothing is compared.</param>
    private bool Visit(ReadOnlySpan<byte> json, Selection? found, ref long seen)
    {
        json = json[ByteOrderMark.LengthIn(json)..].TrimStart(" \t\r\n"u8);
        if (FindsTombstones && !json.StartsWith("null"u8))
        {
            // Any other value answers this condition, also one that is no JSON.
            seen |= Evidence.Field(Index) | Evidence.Comparable(Index);
            return false;
        }

        if (json.IsEmpty || (_path.Count > 0 && json is not [(byte)'{' or (byte)'[', ..]))
        {
            seen |= json.IsEmpty || json.SequenceEqual("null"u8) ? 0 : Evidence.Unreadable;
            return false;
        }

        try
        {
            Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = MaxDepth });
            return reader.Read() && Visit(ref reader, json, found, 0, isOnlyCandidate: true, ref seen);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            seen |= Evidence.Unreadable;
            return false;
        }
    }

    /// <param name="isOnlyCandidate">True if no wildcard precedes, so that the rest need not be read.</param>
    private bool Visit(
        ref Utf8JsonReader reader, ReadOnlySpan<byte> json, Selection? found, int depth, bool isOnlyCandidate,
        ref long seen)
    {
        if (depth == _path.Count && found is not null)
        {
            found.Add(ref reader, json);
            return found.Text?.Length > MaxShownLength;
        }

        if (depth == _path.Count)
        {
            seen |= Evidence.Field(Index) | (_operator is null ? Evidence.Comparable(Index) : 0);
            return _operator is null || (reader.ValueIsEscaped && reader.TokenType == JsonTokenType.String
                ? CompareEscaped(ref reader, ref seen)
                : Compare(reader.TokenType, reader.ValueSpan, ref seen));
        }

        (byte[]? name, int index) = _path[depth];
        bool isObject = reader.TokenType == JsonTokenType.StartObject;
        if (!(isObject || reader.TokenType == JsonTokenType.StartArray) || (index != Any && isObject == name is null))
        {
            return false;
        }

        isOnlyCandidate &= index != Any;
        for (int i = 0; reader.Read() && reader.CurrentDepth > depth; i++)
        {
            if (index == Any || (isObject ? reader.ValueTextEquals(name) : i == index))
            {
                bool isMatch = (!isObject || reader.Read())
                    && Visit(ref reader, json, found, depth + 1, isOnlyCandidate, ref seen);
                if (isMatch || isOnlyCandidate)
                {
                    return isMatch;
                }
            }

            reader.Skip();
        }

        return false;
    }

    private bool CompareEscaped(ref Utf8JsonReader reader, ref long seen)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
        bool isMatch = Compare(JsonTokenType.String, buffer.AsSpan(0, reader.CopyString(buffer)), ref seen);
        ArrayPool<byte>.Shared.Return(buffer);
        return isMatch;
    }

    private bool Compare(JsonTokenType type, ReadOnlySpan<byte> value, ref long seen)
    {
        if (_operator is "~")
        {
            bool hasText = type is JsonTokenType.String or JsonTokenType.Number;
            bool contains = hasText && _contained!.IsIn(value);
            seen |= (HasAmbiguousValue ? contains : hasText) ? Evidence.Comparable(Index) : 0;
            return contains;
        }

        JsonTime? time = _time is null ? null : JsonTime.Parse(value);
        int? timeOrder = time?.OrderTo(_time!.Value);

        // A string of digits counts as a number, because Protobuf's JSON quotes 64-bit integers.
        int? order = timeOrder ?? _type switch
        {
            _ when Uuid?.IsEqualTo(value) == true => 0,
            _ when _seconds is { } wanted && SecondsOf(value) is { } seconds => seconds.CompareTo(wanted),
            not JsonTokenType.Number => type == _type ? _literalText!.OrderOf(value) : null,
            _ when new JsonNumber(value) is { IsValid: true } number => number.CompareTo(new JsonNumber(_literal)),
            _ => null,
        };
        bool isComparable = _type switch
        {
            JsonTokenType.Null => true,
            JsonTokenType.True or JsonTokenType.False => type is JsonTokenType.True or JsonTokenType.False,
            _ => HasAmbiguousValue ? order == 0 : order is not null,
        };
        bool isMatch = _operator switch
        {
            "!=" => order != 0,
            "<" => order < 0,
            "<=" => order <= 0,
            ">" => order > 0,
            ">=" => order >= 0,
            _ => order == 0,
        };

        // No timestamp equals a date or a time of day. The search says so, unless the comparison as text has a hit.
        seen |= isComparable && (isMatch || time is null || timeOrder is not null) ? Evidence.Comparable(Index) : 0;
        return isMatch;
    }

    /// <summary>Reads a Duration of Protobuf. As text, 90s would sort after 100s, and 1.5s would differ from 1.500s.
    /// </summary>
    private static decimal? SecondsOf(ReadOnlySpan<byte> text) =>
        text is [.. var number, (byte)'s'] && decimal.TryParse(
            number, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture,
            out decimal seconds)
            ? seconds
            : null;

    private static (byte[]? Name, int Index) ReadStep(ref ReadOnlySpan<char> rest)
    {
        bool isBracket = rest[0] == '[';
        rest = rest[1..];
        if (isBracket && rest is [']', ..])
        {
            throw new FormatException("the brackets are empty; write [*] for any element of the array");
        }

        bool isQuoted = rest is ['"' or '\'', ..];
        byte[] word = isQuoted ? ReadQuoted(ref rest) : ReadWord(ref rest, rest.IndexOfAny(NameEnds), "a field name");
        if (isBracket)
        {
            rest = rest is [']', ..] ? rest[1..] : throw new FormatException("a closing ] is missing");
        }

        return word switch
        {
            [(byte)'*'] when !isQuoted => (null, Any),
            _ when isQuoted || !isBracket => (word, 0),
            _ when int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int index) => (null, index),
            _ => throw new FormatException("brackets must hold an index, * or a quoted name"),
        };
    }

    private static byte[] ReadWord(ref ReadOnlySpan<char> rest, int end, string expected)
    {
        string word = (end < 0 ? rest : rest[..end]).ToString();
        rest = rest[word.Length..];
        return word.Length > 0 ? Encoding.UTF8.GetBytes(word) : throw new FormatException($"{expected} is missing");
    }

    /// <summary>Reads a JSON string, or a string in single quotes, which has no escapes.</summary>
    private static byte[] ReadQuoted(ref ReadOnlySpan<char> rest)
    {
        int end = 1;
        while (end < rest.Length && rest[end] != rest[0])
        {
            end += rest[0] == '"' && rest[end] == '\\' ? 2 : 1;
        }

        byte[] quoted = ReadWord(ref rest, end < rest.Length ? end + 1 : 0, "a closing quote");
        try
        {
            Utf8JsonReader reader = new(quoted);
            return quoted[0] == '"' && reader.Read() ? Encoding.UTF8.GetBytes(reader.GetString()!) : quoted[1..^1];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new FormatException("a string has an invalid escape; use single quotes for literal text", error);
        }
    }

    [GeneratedRegex(@"[,|*]|^[$\[(^%“‘]|%$|^\d{1,2}[./-]\d{1,2}[./-]\d{4}")]
    private static partial Regex Ambiguous();

    private sealed class Selection
    {
        // Enough for the shown characters, even if each is an escape.
        private const int MaxBytes = 8 * MaxShownLength;

        public string? Text { get; private set; }

        public void Add(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
        {
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            bool isString = reader.TokenType == JsonTokenType.String;
            ReadOnlySpan<byte> value = isString ? reader.ValueSpan : json[start..(int)reader.BytesConsumed];
            string shown = isString && value.Length <= MaxBytes
                ? reader.GetString()!
                : Encoding.UTF8.GetString(value[..Math.Min(value.Length, MaxBytes)]);
            Text = Text is null ? shown : $"{Text}, {shown}";
        }
    }
}
