using System.Text.RegularExpressions;

namespace KRaftSharp.Schemas.Json;

/// <summary>Translates the common constructs that Java's regular expressions have and .NET's lack.</summary>
/// <remarks>A possessive quantifier becomes a greedy one, which can only match more.</remarks>
internal static partial class JavaPatterns
{
    private static readonly (string Escape, string Characters)[] Classes =
    [
        (@"\_", "_"), (@"\h", @" \t"), (@"\p{Alpha}", "a-zA-Z"), (@"\p{Digit}", "0-9"), (@"\p{Alnum}", "a-zA-Z0-9"),
        (@"\p{Lower}", "a-z"), (@"\p{Upper}", "A-Z"), (@"\p{XDigit}", "0-9a-fA-F"), (@"\p{ASCII}", @"\x00-\x7F"),
        (@"\p{Space}", @"\s"), (@"\p{Blank}", @" \t"), (@"\p{Print}", " -~"), (@"\p{Graph}", "!-~"),
        (@"\p{Punct}", @"!-/:-@\[-`{-~"), (@"\p{Cntrl}", @"\x00-\x1F\x7F"),
        (@"\p{IsAlphabetic}", @"\p{L}\p{Nl}"), (@"\p{IsLetter}", @"\p{L}"), (@"\p{IsDigit}", @"\d"),
        (@"\p{IsLatin}", @"a-zA-Z\xAA\xBA\xC0-\xD6\xD8-\xF6\xF8-\u02B8\u1E00-\u1EFF"),
    ];

    public static string Translate(string pattern)
    {
        (bool isInClass, bool followsQuantifier) = (false, false);
        return Token().Replace(pattern, match =>
        {
            string token = match.Value;
            bool isPossessive = followsQuantifier && token == "+";
            followsQuantifier = !isInClass && !isPossessive && token is "*" or "+" or "?";
            isInClass = token == "[" || (isInClass && token != "]");
            return isPossessive ? "" : TranslateToken(match, isInClass);
        });
    }

    public static bool Matches(Regex pattern, string text)
    {
        try
        {
            return pattern.IsMatch(text);
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new FormatException($"the pattern {pattern} takes too long to match", error);
        }
    }

    private static string TranslateToken(Match match, bool isInClass) => match.Value switch
    {
        not ['\\', _, ..] => match.Value,
        var token when Array.Find(Classes, one => one.Escape == token).Characters is { } range =>
            isInClass ? range : $"[{range}]",
        _ when match.Groups["quoted"] is { Success: true } quoted =>
            string.Concat(quoted.Value.Select(letter => $@"\u{(int)letter:X4}")),
        [_, 'x', '{', .. var digits, '}'] => @"\u" + digits.PadLeft(4, '0'),
        [_, 'p' or 'P', var category] => $"{match.Value[..2]}{{{category}}}",
        @"\R" => @"(?:\r\n|[\n-\r\u0085\u2028\u2029])",
        [_, > '\x7F' and var letter] => $"{letter}",
        var other => other,
    };

    // A quotation, an escape with its argument, or one character.
    [GeneratedRegex(
        @"\\Q(?<quoted>.*?)(\\E|\z)|\\[pP](\{\w+\}|[A-Z])|\\x\{[0-9A-Fa-f]{1,4}\}|\\?.", RegexOptions.Singleline)]
    private static partial Regex Token();
}
