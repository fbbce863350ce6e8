using System.Text.RegularExpressions;

namespace KRaftSharp.Protocol.Patterns;

/// <summary>Bounds the cost of compiling a client's regular expression, in RE2 or .NET syntax.</summary>
/// <remarks>.NET's linear-time engine needs up to a megabyte and several milliseconds for each different set of
/// characters. The count errs on the high side, so it needs no parser.</remarks>
public static partial class PatternCost
{
    public const int MaxSets = 64;

    // Alternatives are limited too, because the engine merges them into further sets of characters.
    public const int MaxAlternatives = 256;

    /// <summary>Returns why the expression is too expensive, or null.</summary>
    public static string? Check(string pattern)
    {
        if (pattern.AsSpan().Count('|') >= MaxAlternatives)
        {
            return $"it has more than {MaxAlternatives} alternatives";
        }

        HashSet<string> plain = [];
        int nested = 0;
        for (int at = 0; at < pattern.Length && plain.Count + nested <= MaxSets; at++)
        {
            if (pattern[at] is not ('[' or '\\' or > '\x7F'))
            {
                continue;
            }

            if (PlainSet().Match(pattern, at) is { Success: true } set)
            {
                plain.Add(set.Value);
            }
            else if (pattern[at] == '[')
            {
                nested++;
            }
        }

        return plain.Count + nested > MaxSets
            ? $"it has more than {MaxSets} different character classes, character codes and non-ASCII characters"
            : null;
    }

    // A class that certainly ends at its first bracket, a character code, a category, or a non-ASCII character.
    [GeneratedRegex(
        @"\G(?:\[(?!\^?\])[^\[\]]+(?<!\\)\]|\\(?:[xpP]\{[^}]{0,40}\}|u.{4}|x..|[pPc].|[0-7]{1,3})|[^\x00-\x7F])")]
    private static partial Regex PlainSet();
}
