using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Client.Hosting;

/// <summary>The names and delays of a service's retry and dead letter topics. Thread-safe.</summary>
internal sealed class RetryTopics
{
    private readonly Dictionary<string, RetryStage> _stages = [];
    private readonly string _groupInNames;

    /// <param name="group">The group whose records fail. For a queue worker, another group reads the retries.</param>
    public RetryTopics(ResilientConsumerOptions options, string? group = null)
    {
        (Options, Group) = (options, group ?? options.Consumer.GroupId!);
        _groupInNames = string.Concat(Group.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' ? c : '-'));
        if (_groupInNames != Group)
        {
            _groupInNames += "-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Group)), 0, 4);
        }

        foreach (string source in options.Topics)
        {
            string[] chain =
            [
                source, .. options.RetryDelays.Select((_, i) => $"{PrefixOf(source)}retry-{i + 1}"),
                options.DeadLetterTopic ?? $"{PrefixOf(source)}dlq",
            ];
            for (int i = 0; i < chain.Length - 1; i++)
            {
                _stages[chain[i]] = new(source, i == 0 ? null : options.RetryDelays[i - 1], chain[i + 1], chain[^1]);
            }
        }
    }

    public ResilientConsumerOptions Options { get; }

    public string Group { get; }

    /// <summary>The source topics and their retry topics.</summary>
    public IReadOnlyDictionary<string, RetryStage> Stages => _stages;

    /// <summary>Returns the common beginning of the names of a source's retry and dead letter topics.</summary>
    public string PrefixOf(string source) => $"{source}.{_groupInNames}.";

    /// <param name="topic">A source topic, or one of its retry topics.</param>
    /// <param name="number">1 for the first retry topic.</param>
    public string RetryTopicOf(string topic, int number) => $"{PrefixOf(_stages[topic].Source)}retry-{number}";
}
