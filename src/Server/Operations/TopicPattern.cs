using System.Text.RegularExpressions;
using KRaftSharp.Protocol.Patterns;

namespace KRaftSharp.Server.Operations;

/// <summary>The choice of the topics to copy: a regular expression of Java that matches whole names. A name that begins
/// with two underscores belongs to its cluster, and never matches. Thread-safe.</summary>
public sealed class TopicPattern
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Regex? _regex;

    /// <param name="text">Null for all topics.</param>
    /// <exception cref="ArgumentException">The text is no regular expression.</exception>
    public TopicPattern(string? text)
    {
        Text = text;
        try
        {
            _regex = text is null ? null : new JavaPattern(text, MatchTimeout).Whole;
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
            return !topic.StartsWith("__", StringComparison.Ordinal) && _regex?.IsMatch(topic) != false;
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new ArgumentException(
                $"the regular expression '{Text}' takes too long for the topic {topic}; simplify it", error);
        }
    }
}
