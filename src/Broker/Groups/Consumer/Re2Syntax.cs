using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Translates RE2 regular expressions, which Kafka's coordinator uses (KIP-848), for .NET's linear-time
/// engine. Syntax that RE2 lacks is rejected even if .NET supports it.</summary>
public sealed class Re2Syntax(string regex)
{
    private const int MaxRepeats = 1_000;
    private const string EscapedInClasses = "aftnrvdDsSwW";
    private const string PassThroughEscapes = EscapedInClasses + "bBAz";
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private readonly StringBuilder _out = new(regex.Length + 16);
    private int _at;
    private int _depth;
    private bool _mayRepeat;

    /// <summary>Returns the unanchored .NET expression, or null if the input is not valid RE2.</summary>
    /// <param name="error">The syntax error, if any.</param>
    public static string? Translate(string regex, out string? error)
    {
        Re2Syntax syntax = new(regex);
        error = syntax.Run();
        return error is null ? syntax._out.ToString() : null;
    }

    private char Current => regex[_at];

    private bool IsAtEnd => _at >= regex.Length;

    private string? Run()
    {
        while (!IsAtEnd)
        {
            string? error = Current switch
            {
                '(' => Open(),
                ')' => Close(),
                '[' => Class(),
                '\\' => Escape(inClass: false),
                '*' or '+' or '?' => Repeat(Current.ToString()),
                '{' when Bounds() is { } bounds => Repeat(bounds),
                '{' => Take(@"\{", true),
                '|' => Take("|", false),
                '^' or '$' => Take(Current.ToString(), true),
                '.' => Take(".", true),
                _ => Take(Current.ToString(), true),
            };
            if (error is not null)
            {
                return error;
            }
        }

        return _depth == 0 ? null : "missing closing ): " + regex;
    }

    private string? Take(string written, bool mayRepeat)
    {
        _out.Append(written);
        _at++;
        _mayRepeat = mayRepeat;
        return null;
    }

    private string? Open()
    {
        if (_at + 1 >= regex.Length || regex[_at + 1] != '?')
        {
            _depth++;
            return Take("(", false);
        }

        string rest = regex[(_at + 2)..];
        int named = rest is ['P', '<', ..] or ['<', ..] ? rest.IndexOf('<', Ordinal) + 1 : 0;
        if (named > 0)
        {
            int end = rest.IndexOf('>', Ordinal);
            string name = end < 0 ? "" : rest[named..end];
            if (name.Length == 0 || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
            {
                return "invalid named capture: " + rest;
            }

            _depth++;
            _out.Append('(');
            _at += 2 + end + 1;
            _mayRepeat = false;
            return null;
        }

        return Flags(rest);
    }

    /// <summary>Parses (?flags) or (?flags:re). Drops U (ungreedy), which does not affect full matches.</summary>
    private string? Flags(string rest)
    {
        int end = rest.IndexOfAny([':', ')']);
        string flags = end < 0 ? rest : rest[..end];
        if (end < 0 || flags.Any(flag => !"imsU-".Contains(flag, Ordinal))
            || flags.Count(flag => flag == '-') > 1 || flags.EndsWith('-') || (rest[end] == ')' && flags.Length == 0))
        {
            return "invalid or unsupported Perl syntax: (?" + rest;
        }

        string kept = flags.Replace("U", "", Ordinal).TrimEnd('-');
        bool isGroup = rest[end] == ':';
        _depth += isGroup ? 1 : 0;
        string setting = kept.Length == 0 ? "" : $"(?{kept})";
        _out.Append(isGroup ? $"(?{kept}:" : setting);
        _at += 2 + end + 1;
        _mayRepeat = false;
        return null;
    }

    private string? Close()
    {
        if (--_depth < 0)
        {
            return "unexpected ): " + regex;
        }

        return Take(")", true);
    }

    /// <summary>Parses {n}, {n,} or {n,m}. Returns null if the brace is a literal.</summary>
    private string? Bounds()
    {
        int end = regex.IndexOf('}', _at);
        if (end < 0)
        {
            return null;
        }

        string[] parts = regex[(_at + 1)..end].Split(',');
        bool isBounds = parts.Length <= 2 && parts[0].Length > 0 && parts.All(part => part.All(char.IsAsciiDigit));
        return isBounds ? regex[_at..(end + 1)] : null;
    }

    private string? Repeat(string quantifier)
    {
        if (!_mayRepeat)
        {
            return $"{(_out.Length == 0 ? "missing argument to" : "invalid nested")} repetition operator: {quantifier}";
        }

        if (quantifier[0] == '{')
        {
            int[] bounds = [.. quantifier[1..^1].Split(',').Where(part => part.Length > 0).Select(
                part => int.TryParse(part, CultureInfo.InvariantCulture, out int count) ? count : int.MaxValue)];
            if (bounds.Any(count => count > MaxRepeats) || (bounds.Length == 2 && bounds[0] > bounds[1]))
            {
                return "invalid repeat count: " + quantifier;
            }
        }

        _out.Append(quantifier);
        _at += quantifier.Length;
        _mayRepeat = false;
        if (!IsAtEnd && Current == '?')
        {
            _at++; // a lazy quantifier does not affect full matches
        }

        return null;
    }

    private string? Class()
    {
        int start = _at++;
        _out.Append('[');
        if (!IsAtEnd && Current == '^')
        {
            _out.Append('^');
            _at++;
        }

        for (bool isFirst = true; ; isFirst = false)
        {
            if (IsAtEnd)
            {
                return "missing closing ]: " + regex[start..];
            }

            string? error = null;
            switch (Current)
            {
                case ']' when !isFirst:
                    return Take("]", true);
                case '[' when regex.AsSpan(_at).StartsWith("[:") && regex.AsSpan(_at).Contains(":]", Ordinal):
                    error = Posix();
                    break;
                case '\\':
                    error = Escape(inClass: true);
                    break;
                case '[' or ']':
                    error = Take("\\" + Current, true);
                    break;
                default:
                    error = Take(Current.ToString(), true);
                    break;
            }

            if (error is not null)
            {
                return error;
            }
        }
    }

    /// <summary>[:name:] or [:^name:] within a class.</summary>
    private string? Posix()
    {
        int end = regex.IndexOf(":]", _at, Ordinal);
        string name = regex[(_at + 2)..end];
        bool isNegated = name.StartsWith('^');
        if (Re2Classes.Posix(isNegated ? name[1..] : name) is not { } members)
        {
            return "invalid character class range: [:" + name + ":]";
        }

        _out.Append(isNegated ? Re2Classes.Complement(members) : members);
        _at = end + 2;
        return null;
    }

    private string? Escape(bool inClass)
    {
        int start = _at++;
        if (IsAtEnd)
        {
            return "trailing backslash at end of expression";
        }

        char letter = Current;
        if (letter == 'Q' && !inClass)
        {
            return Quote();
        }

        if (letter is 'p' or 'P')
        {
            return Unicode(start, letter == 'P', inClass);
        }

        bool isBeforeDigit = _at + 1 < regex.Length && regex[_at + 1] is >= '0' and <= '7';
        if (letter == '0' || (letter is > '0' and <= '7' && isBeforeDigit))
        {
            return Octal();
        }

        if (letter == 'x')
        {
            return Hex(start);
        }

        if (letter == 'C' && !inClass)
        {
            return Take(@"[\s\S]", true);
        }

        if (!char.IsAsciiLetterOrDigit(letter))
        {
            return letter < 0x80 ? Take(Regex.Escape(letter.ToString()), true) : Unknown(letter);
        }

        return (inClass ? EscapedInClasses : PassThroughEscapes).Contains(letter, Ordinal)
            ? Take("\\" + letter, true)
            : Unknown(letter);
    }

    private static string Unknown(char letter) => "invalid escape sequence: \\" + letter;

    /// <summary>\Q...\E, or up to the end.</summary>
    private string? Quote()
    {
        int end = regex.IndexOf(@"\E", _at + 1, Ordinal);
        string text = end < 0 ? regex[(_at + 1)..] : regex[(_at + 1)..end];
        foreach (char letter in text)
        {
            _out.Append(Regex.Escape(letter.ToString()));
        }

        _at = end < 0 ? regex.Length : end + 2;
        _mayRepeat = text.Length > 0;
        return null;
    }

    private string? Octal()
    {
        int value = 0;
        for (int digits = 0; digits < 3 && !IsAtEnd && Current is >= '0' and <= '7'; digits++, _at++)
        {
            value = (value * 8) + (Current - '0');
        }

        return Write(value);
    }

    private string? Hex(int start)
    {
        int begin = _at + 1;
        bool isBraced = begin < regex.Length && regex[begin] == '{';
        int end = isBraced ? regex.IndexOf('}', begin) : begin + 2;
        if (end < 0 || end > regex.Length
            || !int.TryParse(
                regex.AsSpan(isBraced ? begin + 1 : begin, end - (isBraced ? begin + 1 : begin)),
                NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int value)
            || value is < 0 or > 0x10FFFF)
        {
            return "invalid escape sequence: " + regex[start..Math.Min(regex.Length, start + 4)];
        }

        _at = isBraced ? end + 1 : end;
        return Write(value);
    }

    private string? Write(int rune)
    {
        _out.Append(rune <= char.MaxValue
            ? string.Create(CultureInfo.InvariantCulture, $"\\u{rune:X4}")
            : @"\uFFFF"); // cannot occur in a topic name
        _mayRepeat = true;
        return null;
    }

    /// <summary>Parses \pN, \p{Name} and their complements.</summary>
    private string? Unicode(int start, bool isNegated, bool inClass)
    {
        _at++;
        if (IsAtEnd)
        {
            return "invalid character class range: " + regex[start..];
        }

        int end = Current == '{' ? regex.IndexOf('}', _at) : _at;
        if (end < 0)
        {
            return "invalid character class range: " + regex[start..];
        }

        string name = Current == '{' ? regex[(_at + 1)..end] : Current.ToString();
        _at = end + 1;
        if (name.StartsWith('^'))
        {
            isNegated = !isNegated;
            name = name[1..];
        }

        _mayRepeat = true;
        if (Re2Classes.Unicode(name, isNegated, inClass) is not { } members)
        {
            return "invalid character class range: " + regex[start..Math.Min(end + 1, regex.Length)];
        }

        _out.Append(members);
        return null;
    }
}
