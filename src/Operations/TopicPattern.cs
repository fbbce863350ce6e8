using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Quorum.Controller.Topics;

namespace KRaftSharp.Operations;

/// <summary>The choice of the topics to copy: a regular expression of Java that matches whole names, or a list of them
/// with commas, as for MirrorMaker. The brokers' own topics never match. Thread-safe.</summary>
public sealed partial class TopicPattern
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Regex? _regex;
    private readonly List<string> _parts;

    /// <param name="text">Null for all topics.</param>
    /// <exception cref="ArgumentException">The text is no regular expression.</exception>
    public TopicPattern(string? text)
    {
        (Text, _parts) = (text, text is null ? [] : Split(text));
        try
        {
            _regex = text is null ? null : new JavaPattern(string.Join('|', _parts), MatchTimeout).Whole;
        }
        catch (ArgumentException error)
        {
            throw new ArgumentException(
                $"the topics '{text}' are no regular expression: {error.Message}. An example is 'orders|logs-.*'",
                error);
        }
    }

    public string? Text { get; }

    /// <exception cref="ArgumentException">The expression needs too much time for this name.</exception>
    public bool Matches(string topic)
    {
        try
        {
            return !TopicNameRules.IsBrokersOwn(topic) && _regex?.IsMatch(topic) != false;
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new ArgumentException(
                $"the regular expression '{Text}' takes too long for the topic {topic}; simplify it", error);
        }
    }

    /// <summary>Returns the parts of the list, or the alternatives, that match none of the topics.</summary>
    public List<string> Unmatched(IReadOnlyCollection<string> topics)
    {
        if (Text is not null && FlagOrReference().IsMatch(Text))
        {
            // An inline flag or a backreference makes a part depend on the parts before it. Such parts cannot be tested
            // one by one, so the whole expression counts as one part.
            return topics.Any(Matches) ? [] : [Text];
        }

        return _parts.FindAll(part => part.Length > 0 && !topics.Any(new TopicPattern(part).Matches));
    }

    // Splits the text at each comma or bar outside of brackets. No topic's name has a comma or a space, so a pattern
    // loses no match by this.
    private static List<string> Split(string text)
    {
        List<string> parts = [""];
        (int groups, int classes) = (0, 0);
        foreach (string token in Token().Matches(text).Select(match => match.Value))
        {
            classes = Math.Max(0, classes + Nesting(token, "[", "]"));
            groups += classes == 0 ? Nesting(token, "(", ")") : 0;
            bool separates = classes == 0 && token.Trim() is "," or "|";
            if (separates && groups == 0)
            {
                parts.Add("");
            }
            else
            {
                parts[^1] += separates ? "|" : token;
            }
        }

        return parts;

        static int Nesting(string token, string open, string close) =>
            (token == open ? 1 : 0) - (token == close ? 1 : 0);
    }

    // A quotation, an escape, a count, a separator, a word, or one character.
    [GeneratedRegex(@"\\Q.*?(?:\\E|\z)|\\c?.|\{[0-9,]*\}| *[,|] *|\w+|.", RegexOptions.Singleline)]
    private static partial Regex Token();

    [GeneratedRegex(@"\(\?[a-zA-Z-]|\\[1-9k]|\[\^?\]")]
    private static partial Regex FlagOrReference();
}
