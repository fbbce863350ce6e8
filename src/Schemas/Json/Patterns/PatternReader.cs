using System.Globalization;
using System.Text;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json.Patterns;

/// <summary>Reads the characters, escapes, classes and counts of a pattern.</summary>
/// <remarks>As in Annex B of ECMA-262, any punctuation may be escaped, and a brace or bracket that starts nothing is
/// itself. Syntax of other dialects throws <see cref="NotSupportedException"/>.</remarks>
internal sealed class PatternReader(string text)
{
    private int _position;
    private bool _isQuoting;
    private bool _hasReadClass;

    /// <summary>True if a <c>]</c> that closes nothing follows a class, as in Java's <c>[a-z&amp;&amp;[^x]]</c>.
    /// </summary>
    public bool HasStrayBracket { get; private set; }

    public bool IsAtEnd => _position == text.Length;

    // Between \Q and \E nothing is syntax.
    private ReadOnlySpan<char> Rest => _isQuoting ? [] : text.AsSpan(_position);

    public bool IsAt(string start) => Rest.StartsWith(start, StringComparison.Ordinal);

    public bool Skip(string start)
    {
        bool isThere = IsAt(start);
        _position += isThere ? start.Length : 0;
        return isThere;
    }

    public FormatException Invalid(string reason) =>
        new($"the pattern {JsonInput.Brief(text)} is invalid at offset {_position}: {reason}");

    public NotSupportedException Unsupported() =>
        new($"the syntax before offset {_position} is not that of ECMA-262, or is a Unicode property that .NET lacks");

    /// <summary>Reads the longest run of the given characters.</summary>
    public string ReadAny(string allowed)
    {
        int length = Rest.IndexOfAnyExcept(allowed) is >= 0 and int end ? end : Rest.Length;
        _position += length;
        return text.Substring(_position - length, length);
    }

    /// <summary>Reads up to a character, and skips it.</summary>
    public string ReadTo(char end)
    {
        int length = Rest.IndexOf(end) is >= 0 and int at ? at : throw Invalid($"{end} is missing");
        _position += length + 1;
        return text.Substring(_position - length - 1, length);
    }

    /// <summary>Reads the number of a back reference, if one follows.</summary>
    public string? ReadGroupNumber() =>
        Rest is ['\\', >= '1' and <= '9', ..] && Skip("\\") ? ReadAny("0123456789") : null;

    /// <summary>Reads a quantifier, if one follows.</summary>
    public (int Min, int Max)? ReadCount()
    {
        if (Rest is ['*' or '+' or '?', ..])
        {
            char sign = text[_position++];
            return (sign == '+' ? 1 : 0, sign == '?' ? 1 : int.MaxValue);
        }

        int start = _position;
        if (Skip("{") && ReadNumber() is { } min)
        {
            int max = Skip(",") ? ReadNumber() ?? int.MaxValue : min;
            if (Skip("}"))
            {
                return min <= max ? (min, max) : throw Invalid("the counts are out of order");
            }
        }

        _position = start;
        return null;
    }

    /// <summary>Reads the members of a class and its closing bracket.</summary>
    public CodePointSet ReadClass()
    {
        List<CodePointSet> members = [];
        while (!Skip("]"))
        {
            CodePointSet first = ReadMember();
            if (IsAt("-]") || !Skip("-"))
            {
                members.Add(first);
                continue;
            }

            CodePointSet last = ReadMember();
            if (first.Single is { } low && last.Single is { } high)
            {
                members.Add(low <= high ? new CodePointSet([(low, high)]) : throw Invalid("the range is out of order"));
            }
            else
            {
                members.AddRange(first, CodePointSet.Of('-'), last);
            }
        }

        _hasReadClass = true;
        return CodePointSet.Union(members);
    }

    /// <summary>Reads one character or escape.</summary>
    public CodePointSet ReadSet()
    {
        _isQuoting |= Skip("\\Q");
        HasStrayBracket |= _hasReadClass && IsAt("]");
        if (!Skip("\\"))
        {
            return CodePointSet.Of(_isQuoting ? ReadQuoted() : ReadCodePoint());
        }

        int letter = ReadCodePoint();
        CodePointSet? set = letter switch
        {
            'd' or 'D' => CodePointSet.Digits,
            'w' or 'W' => CodePointSet.WordCharacters,
            's' or 'S' => CodePointSet.Spaces,
            'h' or 'H' => CodePointSet.OfProperty("Blank"),
            'p' or 'P' => CodePointSet.OfProperty(Skip("{") ? ReadTo('}') : char.ConvertFromUtf32(ReadCodePoint()))
                ?? throw Unsupported(),
            _ => null,
        };
        if (set is null)
        {
            return CodePointSet.Of(ReadEscape(letter));
        }

        return letter < 'a' ? set.Complement() : set;
    }

    private CodePointSet ReadMember()
    {
        if (IsAtEnd)
        {
            throw Invalid("] is missing");
        }

        return Skip("\\b") ? CodePointSet.Of('\b') : ReadSet();
    }

    private int ReadEscape(int letter) => letter switch
    {
        't' => '\t',
        'n' => '\n',
        'v' => '\v',
        'f' => '\f',
        'r' => '\r',
        '0' when Rest is not [>= '0' and <= '9', ..] => 0,
        'c' when !IsAtEnd && char.IsAsciiLetter(Rest[0]) => ReadCodePoint() % 32,
        'u' or 'x' when Skip("{") =>
            HexOf(ReadTo('}')) is >= 0 and <= 0x10FFFF and int code ? code : throw Unsupported(),
        'u' => ReadUtf16(),
        'x' => ReadHex(2),
        < 128 when char.IsAsciiLetterOrDigit((char)letter) => throw Unsupported(),
        _ => letter,
    };

    private int ReadUtf16()
    {
        char high = (char)ReadHex(4);
        if (char.IsHighSurrogate(high) && Rest is ['\\', 'u', _, _, _, _, ..]
            && HexOf(Rest[2..6]) is { } low && char.IsLowSurrogate((char)low))
        {
            _position += 6;
            return char.ConvertToUtf32(high, (char)low);
        }

        return high;
    }

    private int ReadHex(int length)
    {
        int code = (Rest.Length < length ? null : HexOf(Rest[..length])) ?? throw Invalid("hex digits are missing");
        _position += length;
        return code;
    }

    private static int? HexOf(ReadOnlySpan<char> digits) =>
        int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int code) ? code : null;

    private int? ReadNumber() => ReadAny("0123456789") switch
    {
        "" => null,
        var digits => int.TryParse(digits, CultureInfo.InvariantCulture, out int number) ? number : int.MaxValue,
    };

    private int ReadQuoted()
    {
        _isQuoting = false;
        int codePoint = IsAtEnd || IsAt("\\E") ? throw Unsupported() : ReadCodePoint();
        _isQuoting = !Skip("\\E");
        return codePoint;
    }

    private int ReadCodePoint()
    {
        Rune rune = IsAtEnd ? throw Invalid("it ends too early") : Rune.GetRuneAt(text, _position);
        _position += rune.Utf16SequenceLength;
        return rune.Value;
    }
}
