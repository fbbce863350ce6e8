using System.Security.Cryptography;
using System.Text;

namespace KRaftSharp.Client.Hosting;

/// <summary>The names and delays of a service's retry and dead letter topics. Thread-safe.</summary>
internal sealed class RetryTopics(ResilientConsumerOptions options)
{
    public ResilientConsumerOptions Options => options;

    /// <summary>The source topics and their retry topics.</summary>
    public IReadOnlyDictionary<string, RetryStage> Stages { get; } = StagesOf(options);

    private static Dictionary<string, RetryStage> StagesOf(ResilientConsumerOptions options)
    {
        string id = options.Consumer.GroupId!;
        string group = string.Concat(id.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' ? c : '-'));
        if (group != id)
        {
            group += "-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 4);
        }

        Dictionary<string, RetryStage> stages = [];
        foreach (string source in options.Topics)
        {
            string[] chain =
            [
                source, .. options.RetryDelays.Select((_, i) => $"{source}.{group}.retry-{i + 1}"),
                options.DeadLetterTopic ?? $"{source}.{group}.dlq",
            ];
            for (int i = 0; i < chain.Length - 1; i++)
            {
                stages[chain[i]] = new(source, i == 0 ? null : options.RetryDelays[i - 1], chain[i + 1], chain[^1]);
            }
        }

        return stages;
    }
}
