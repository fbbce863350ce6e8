using System.Globalization;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns.Translation;

namespace KRaftSharp.Protocol.Patterns;

/// <summary>A regular expression with the syntax and the meaning of Java's, as Kafka reads it from configs and
/// commands. Thread-safe.</summary>
public sealed partial class JavaPattern
{
    private readonly JavaTranslator _translation;

    /// <param name="timeout">The limit for one match. Null for none.</param>
    /// <exception cref="ArgumentException">The pattern is invalid, or has a construct that .NET lacks.</exception>
    public JavaPattern(string text, TimeSpan? timeout = null)
    {
        _translation = new JavaTranslator(text);
        try
        {
            TimeSpan limit = timeout ?? Regex.InfiniteMatchTimeout;
            Anywhere = new Regex(_translation.Result, RegexOptions.CultureInvariant, limit);
            Whole = new Regex($@"\A(?:{_translation.Result})\z", RegexOptions.CultureInvariant, limit);
        }
        catch (RegexParseException error)
        {
            // Report only the kind of the error. .NET's message would quote the translated pattern, which the user has
            // never seen.
            throw new ArgumentException($"{error.Error}", error);
        }
    }

    /// <summary>Matches a part of a text, like Java's find.</summary>
    public Regex Anywhere { get; }

    /// <summary>Matches all of a text, like Java's matches.</summary>
    public Regex Whole { get; }

    /// <summary>Returns the parts between the matches. Unlike .NET's method, it adds no captured groups.</summary>
    public string[] Split(string text)
    {
        List<string> parts = [];
        foreach (Range part in Anywhere.EnumerateSplits(text))
        {
            parts.Add(text[part]);
        }

        return [.. parts];
    }

    /// <summary>Rewrites a replacement in Java's syntax for <see cref="Anywhere"/>. As in Kafka's mapping rules, the
    /// number of a group that does not exist stays text.</summary>
    /// <exception cref="ArgumentException">It names a group that does not exist.</exception>
    public string Substitution(string replacement) => ReplacementPart().Replace(replacement, part => part.Value switch
    {
        "$" or @"\$" => "$$",
        ['\\', var literal] => $"{literal}",
        [_, '{', .. var name, _] => _translation.Names.TryGetValue(name, out int group)
            ? $"${{{group}}}"
            : throw new ArgumentException($"No group with name {{{name}}}"),
        var reference => Numbered(reference[1..]),
    });

    // Java reads $12 as group 1 and a digit if there is no group 12.
    private string Numbered(string digits)
    {
        for (int length = Math.Min(digits.Length, 9); length > 0; length--)
        {
            int group = int.Parse(digits.AsSpan(0, length), CultureInfo.InvariantCulture);
            if (group <= _translation.GroupCount)
            {
                return $"${{{group}}}{digits[length..]}";
            }
        }

        return "$$" + digits;
    }

    [GeneratedRegex(@"\\.|\$([0-9]+|\{\w+\})?")]
    private static partial Regex ReplacementPart();
}
