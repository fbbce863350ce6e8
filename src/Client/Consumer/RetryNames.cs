using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Client.Consumer;

/// <summary>The names under which the workers of KRaftSharp.Client.Hosting keep the records that have failed.</summary>
internal static class RetryNames
{
    /// <summary>Returns <c>TOPIC.GROUP.</c>, with which the names of the retry and dead letter topics begin. If the
    /// group has characters that a topic cannot have, they become dashes, and a hash of the group follows.</summary>
    public static string TopicPrefix(string topic, string group)
    {
        string legal = string.Concat(group.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' ? c : '-'));
        if (legal == group)
        {
            return $"{topic}.{group}.";
        }

        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(group)), 0, 4);
        return $"{topic}.{legal}-{hash}.";
    }

    /// <summary>Returns <c>TOPIC.GROUP.retry-NUMBER</c>. The first retry topic has the number 1.</summary>
    public static string RetryTopic(string topic, string group, int number) =>
        $"{TopicPrefix(topic, group)}retry-{number}";

    /// <summary>Returns the consumer group that reads the retry topics of a queue worker.</summary>
    public static string RetryGroup(string shareGroup) => $"{shareGroup}.retries";
}
