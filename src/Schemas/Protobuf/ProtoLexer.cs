using System.Text;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Reads the words, strings and punctuation of a .proto file.</summary>
internal sealed class ProtoLexer(string text, WorkLimit limit)
{
    /// <summary>The memory for a character of a schema: its own, and that of the copies which printing makes.</summary>
    public const int BytesPerCharacter = 8;

    private const int BytesPerWord = 32;

    private int _at;

    public bool IsAtEnd => Peek() == '\0' && _at >= text.Length;

    public bool IsAtString => Peek() is '"' or '\'';

    /// <summary>Parses a decimal, hexadecimal or octal integer.</summary>
    public static Int128? IntegerOf(string word)
    {
        (int radix, string digits) = (word is ['-' or '+', ..] ? word[1..] : word) switch
        {
            ['0', 'x' or 'X', .. var hexadecimal] => (16, hexadecimal),
            ['0', _, ..] octal => (8, octal),
            var other => (10, other),
        };
        if (digits.Length is 0 or > 24 || digits.Any(digit => DigitOf(digit) >= radix))
        {
            return null;
        }

        Int128 value = digits.Aggregate(Int128.Zero, (sum, digit) => (sum * radix) + DigitOf(digit));
        return word[0] == '-' ? -value : value;
    }

    public static int DigitOf(char letter) => letter switch
    {
        >= '0' and <= '9' => letter - '0',
        >= 'a' and <= 'f' => letter - 'a' + 10,
        >= 'A' and <= 'F' => letter - 'A' + 10,
        _ => 16,
    };

    /// <summary>Skips spaces and comments, and returns the next character.</summary>
    public char Peek()
    {
        while (_at < text.Length)
        {
            ReadOnlySpan<char> rest = text.AsSpan(_at);
            if (char.IsWhiteSpace(rest[0]) || rest[0] == '\uFEFF')
            {
                _at++;
            }
            else if (rest is ['/', '/', ..])
            {
                _at += rest.IndexOfAny('\n', '\r') is >= 0 and int end ? end : rest.Length;
            }
            else if (rest is ['/', '*', ..])
            {
                _at += rest[2..].IndexOf("*/") is >= 0 and int end ? end + 4 : throw Error("the comment does not end");
            }
            else
            {
                return rest[0];
            }
        }

        return '\0';
    }

    public bool Accept(char symbol)
    {
        bool isNext = Peek() == symbol;
        _at += isNext ? 1 : 0;
        return isNext;
    }

    public bool Accept(string word)
    {
        bool isNext = PeekWord().SequenceEqual(word);
        _at += isNext ? word.Length : 0;
        return isNext;
    }

    public void Expect(char symbol)
    {
        if (!Accept(symbol))
        {
            throw Error($"expected '{symbol}'");
        }
    }

    /// <summary>Reads a number, or a name that may have dots.</summary>
    public string Word()
    {
        string word = Take(PeekWord().Length).ToString();
        return word.Length > 0 ? word : throw Error("expected a name or a number");
    }

    public string Identifier() => Word() is var word && !char.IsDigit(word[0]) && !word.AsSpan().ContainsAny(".+-")
        ? word
        : throw Error($"'{word}' is not a valid name");

    public int Integer() => IntegerOf(Word()) is { } number && number >= int.MinValue && number <= int.MaxValue
        ? (int)number
        : throw Error("expected a 32-bit integer");

    /// <summary>Reads one or more adjacent string literals.</summary>
    public string String()
    {
        StringBuilder value = IsAtString ? new() : throw Error("expected a string");
        while (IsAtString)
        {
            int end = _at + 1;
            while (end < text.Length && text[end] != text[_at])
            {
                end += text[end] == '\\' ? 2 : 1;
            }

            int length = end < text.Length ? end + 1 - _at : throw Error("the string does not end");
            value.Append(ProtoStrings.Unescape(Take(length)[1..^1]));
        }

        // The bytes of one UTF-8 character may be split over two literals, so decode the joined bytes again.
        return ProtoStrings.FromBytes(ProtoStrings.ToBytes(value.ToString()));
    }

    public FormatException Error(string message)
    {
        ReadOnlySpan<char> before = text.AsSpan(0, _at);
        return new($"line {1 + before.Count('\n') + before.Count('\r') - before.Count("\r\n")}: {message}");
    }

    private ReadOnlySpan<char> Take(int length)
    {
        limit.Scan(length);
        limit.Hold(BytesPerWord + ((long)BytesPerCharacter * length));
        _at += length;
        return text.AsSpan(_at - length, length);
    }

    private ReadOnlySpan<char> PeekWord()
    {
        Peek();
        int end = _at;
        while (end < text.Length && (char.IsAsciiLetterOrDigit(text[end]) || text[end] is '_' or '.' or '-' or '+'))
        {
            end++;
        }

        return text.AsSpan(_at, end - _at);
    }
}
