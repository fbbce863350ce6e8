using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Patterns.Translation;

/// <summary>Rewrites one of Java's regular expressions in .NET's syntax. The result needs no options, and its groups
/// have Java's numbers.</summary>
/// <remarks>The Schemas project compiles this folder too, because it may not refer to Protocol.</remarks>
internal sealed partial class JavaTranslator
{
    private const string Any = @"[\s\S]";

    private readonly string _text;
    private readonly StringBuilder _out = new();
    private readonly Stack<(int Start, string Flags)> _open = new();
    private string _flags = "";
    private int _at;

    // The start in the output of the item that a quantifier would repeat, or -1.
    private int _item = -1;
    private bool _isRepeated;

    /// <exception cref="ArgumentException">The pattern is invalid, or has a construct that .NET lacks.</exception>
    public JavaTranslator(string pattern)
    {
        _text = Quotation().Replace(pattern, static match => match.Groups["quoted"] is { Success: true } quoted
            ? string.Concat(quoted.Value.Select(static letter => $@"\u{(int)letter:X4}"))
            : match.Value);
        while (HasMore())
        {
            Step(_text[_at++]);
        }

        Result = _open.Count == 0 ? _out.ToString() : throw Error("Unclosed group", _at);
    }

    public string Result { get; }

    public int GroupCount { get; private set; }

    /// <summary>The number of each named group.</summary>
    public Dictionary<string, int> Names { get; } = [];

    private void Step(char next)
    {
        switch (next)
        {
            case '(':
                Open();
                break;
            case ')':
                (_item, _flags) = _open.Count > 0 ? _open.Pop() : throw Error("Unmatched closing ')'", _at - 1);
                _out.Append(')');
                _isRepeated = false;
                break;
            case '|':
                _out.Append('|');
                _item = -1;
                break;
            case '*' or '+' or '?':
                Repeat($"{next}");
                break;
            case '{' when Take(Bounds()) is { } bounds:
                Repeat("{" + bounds.Value);
                break;
            default:
                string item = Item(next);
                (_item, _isRepeated) = (_out.Length, false);
                _out.Append(Has('i') && (Has('u') || Has('U')) ? $"(?i:{item})" : item);
                break;
        }
    }

    private string Item(char first) => first switch
    {
        '[' => ReadClass(depth: 0),
        '.' when Has('s') => Any,
        '.' => Has('d') ? "." : @"[^\n\r\u0085\u2028\u2029]",
        '^' or '$' => Has('m') ? $"(?m:{first})" : $"{first}",
        '\\' => ReadEscape(),
        _ => Literal(first),
    };

    private void Open()
    {
        if (Take(Flags()) is { } flags)
        {
            if (flags.Value[^1] == ':')
            {
                Begin("(?:");
            }

            _flags = string.Concat(_flags.Union(flags.Groups["on"].Value).Except(flags.Groups["off"].Value));
            _item = -1;
        }
        else if (Take(Lookaround()) is { } kind)
        {
            Begin("(" + kind.Value);
        }
        else
        {
            // Emit every group without a name, because .NET would number the named groups after all others.
            GroupCount++;
            if (Take(GroupName()) is { } named && !Names.TryAdd(named.Groups["name"].Value, GroupCount))
            {
                throw Error($"Named capturing group <{named.Groups["name"].Value}> is already defined", _at - 1);
            }

            Begin("(");
        }

        void Begin(string start)
        {
            _open.Push((_out.Length, _flags));
            _out.Append(start);
            _item = -1;
        }
    }

    private void Repeat(string quantifier)
    {
        if (quantifier.Length == 1 && (_item < 0 || _isRepeated))
        {
            throw Error($"Dangling meta character '{quantifier}'", _at - 1);
        }

        // In Java, bounds without an item of their own repeat the empty text.
        if (_item < 0 || _isRepeated)
        {
            _item = _out.Length;
            _out.Append("(?:)");
        }

        _out.Append(quantifier);
        _isRepeated = true;
        if (HasMore() && Take("?"))
        {
            _out.Append('?');
        }
        else if (Take("+"))
        {
            _out.Insert(_item, "(?>").Append(')');
        }
    }

    /// <summary>Reads what follows a backslash outside a character class.</summary>
    private string ReadEscape()
    {
        if (ReadNamedSet() is var (members, isComplement))
        {
            return Bracket(members, isComplement);
        }

        if (Take(Boundary()) is { } boundary)
        {
            return @"\" + boundary.Value;
        }

        if (ReadReference() is { } group)
        {
            return Has('i') ? $@"(?i:\k<{group}>)" : $@"\k<{group}>";
        }

        if (Take("R"))
        {
            return $@"(?:\r\n|[{JavaClasses.Vertical}])";
        }

        int code = ReadEscapedCharacter();
        return code > char.MaxValue ? $"(?:{char.ConvertFromUtf32(code)})" : Literal((char)code);
    }

    private int? ReadReference()
    {
        if (Take(NamedReference()) is { } named)
        {
            return Names.TryGetValue(named.Groups["name"].Value, out int number)
                ? number
                : throw Error($"Named capturing group <{named.Groups["name"].Value}> does not exist", _at - 1);
        }

        // Further digits belong to the number only while such a group exists.
        int? group = null;
        while (_at < _text.Length && char.IsAsciiDigit(_text[_at])
            && (group is null ? _text[_at] != '0' : (group * 10) + (_text[_at] - '0') <= GroupCount))
        {
            group = ((group ?? 0) * 10) + (_text[_at++] - '0');
        }

        return group;
    }

    private int ReadEscapedCharacter()
    {
        if (Take(CharacterCode()) is { } code)
        {
            return code.Value[0] switch
            {
                '0' => Convert.ToInt32(code.Value, 8),
                'c' => code.Value[1] ^ 0x40,
                _ => int.Parse(code.Groups["hex"].Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            };
        }

        char letter = _at < _text.Length ? _text[_at++] : throw Error("Unescaped trailing backslash", _at);
        return letter switch
        {
            't' => '\t',
            'n' => '\n',
            'r' => '\r',
            'f' => '\f',
            'a' => '\a',
            'e' => '\e',
            _ when char.IsAsciiLetterOrDigit(letter) => throw Error("Illegal/unsupported escape sequence", _at - 1),
            _ => letter,
        };
    }

    // Without the flag u, Java ignores the case of ASCII letters only. .NET's option would match more.
    private string Literal(char letter) =>
        Has('i') && char.IsAsciiLetter(letter) ? $"[{letter}{(char)(letter ^ 0x20)}]" : Escape(letter);

    private static string Escape(char letter) => letter switch
    {
        '-' or < ' ' or > '~' => $@"\u{(int)letter:X4}",
        _ when @"\*+?|{}[]()^$.".Contains(letter) => $@"\{letter}",
        _ => $"{letter}",
    };

    private bool Has(char flag) => _flags.Contains(flag);

    /// <summary>Skips the blanks and comments that the flag x allows. Returns false at the end.</summary>
    private bool HasMore()
    {
        _at += Has('x') ? Comments().Match(_text, _at).Length : 0;
        return _at < _text.Length;
    }

    private bool Take(string expected)
    {
        bool isNext = _text.AsSpan(_at).StartsWith(expected, StringComparison.Ordinal);
        _at += isNext ? expected.Length : 0;
        return isNext;
    }

    private Match? Take(Regex token)
    {
        Match match = token.Match(_text, _at);
        _at += match.Length;
        return match.Success ? match : null;
    }

    private static ArgumentException Error(string cause, int index) => new($"{cause} near index {index}");

    [GeneratedRegex(@"\\Q(?<quoted>.*?)(\\E|\z)|\\.", RegexOptions.Singleline)]
    private static partial Regex Quotation();

    [GeneratedRegex(@"\G([ \t-\r]|#[^\n\r]*)*")]
    private static partial Regex Comments();

    [GeneratedRegex(@"\G[0-9]+(,[0-9]*)?\}")]
    private static partial Regex Bounds();

    [GeneratedRegex(@"\G\?(?<on>[idmsuxU]*)(-(?<off>[idmsuxU]*))?[:)]")]
    private static partial Regex Flags();

    [GeneratedRegex(@"\G\?(>|<?[=!])")]
    private static partial Regex Lookaround();

    [GeneratedRegex(@"\G\?<(?<name>[a-zA-Z]\w*)>")]
    private static partial Regex GroupName();

    [GeneratedRegex(@"\Gk<(?<name>[a-zA-Z]\w*)>")]
    private static partial Regex NamedReference();

    [GeneratedRegex(@"\G[bBAGzZ]")]
    private static partial Regex Boundary();

    [GeneratedRegex("""
        \G( 0([0-3][0-7]{2}|[0-7]{1,2}) | c. | x(?<hex>[0-9a-fA-F]{2}) | u(?<hex>[0-9a-fA-F]{4})
        | x\{(?<hex>0*(10|[0-9a-fA-F])?[0-9a-fA-F]{1,4})\} )
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex CharacterCode();
}
