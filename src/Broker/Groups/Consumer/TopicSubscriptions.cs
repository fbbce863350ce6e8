using System.Collections.Immutable;
using System.Text.RegularExpressions;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Resolves subscriptions against the existing topics.</summary>
internal static class TopicSubscriptions
{
    /// <summary>Returns the syntax error of an RE2 expression, or null if it is valid.</summary>
    public static string? CheckRegex(string regex)
    {
        if (Re2Syntax.Translate(regex, out string? error) is not { } translated)
        {
            return error;
        }

        try
        {
            _ = Compile(translated);
            return null;
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return exception.Message;
        }
    }

    public static ImmutableSortedSet<string> Match(string regex, TopicsImage topics)
    {
        if (Re2Syntax.Translate(regex, out _) is not { } translated)
        {
            // This node rejects a heartbeat with a pattern that it cannot translate. So Apache Kafka or another release
            // has stored this pattern, and here it matches no topic.
            return ImmutableSortedSet<string>.Empty;
        }

        Regex compiled = Compile(translated);
        return topics.ByName.Keys.Where(name => compiled.IsMatch(name)).ToImmutableSortedSet(StringComparer.Ordinal);
    }

    /// <summary>Returns the sorted ids of the existing topics that a member subscribes to.</summary>
    public static IReadOnlyList<Uuid> Of(ConsumerMember member, ConsumerGroup group, TopicsImage topics) =>
        IdsOf(member.Topics.Union(group.Regexes.GetValueOrDefault(member.Regex) ?? []), topics);

    public static IReadOnlyList<Uuid> IdsOf(IEnumerable<string> names, TopicsImage topics)
    {
        SortedSet<Uuid> ids = [];
        foreach (string name in names)
        {
            if (topics.TryGet(name, out TopicImage? topic))
            {
                ids.Add(topic.Id);
            }
        }

        return [.. ids];
    }

    /// <summary>Returns all topics that the group's assignment depends on, with duplicates.</summary>
    public static IEnumerable<string> NamesOf(ConsumerGroup group) =>
        group.Members.Values.SelectMany(member => member.Topics)
            .Concat(group.Regexes.Values.SelectMany(topics => topics));

    /// <summary>Compiles an expression that matches whole names in linear time.</summary>
    private static Regex Compile(string regex) =>
        new($"^(?:{regex})$", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
}
