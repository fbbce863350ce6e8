using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>The names and delays of a service's retry and dead letter topics. Thread-safe.</summary>
internal sealed class RetryTopics
{
    // After the list of RetryDelays was shortened, records can still wait in the retry topics beyond its end.
    private const int SpareTopics = 16;

    private readonly Dictionary<string, RetryStage> _stages = [];
    private readonly List<string> _inUse = [];
    private readonly List<string> _spare = [];

    /// <param name="group">The group whose records fail. For a queue worker, another group reads the retries.</param>
    public RetryTopics(ResilientConsumerOptions options, string? group = null)
    {
        Options = options;
        Group = group ?? options.Consumer.GroupId!;
        foreach (string source in options.Topics)
        {
            AddStagesOf(source);
        }
    }

    public ResilientConsumerOptions Options { get; }

    public string Group { get; }

    /// <summary>The source topics and their retry topics, including the <see cref="Spare"/> ones.</summary>
    public IReadOnlyDictionary<string, RetryStage> Stages => _stages;

    /// <summary>The retry topics beyond the last delay. They are only read, and only if they exist.</summary>
    public IReadOnlyList<string> Spare => _spare;

    /// <summary>The source topics and the retry topics of the delays.</summary>
    public IEnumerable<string> InUse => _inUse.Distinct();

    public bool IsRetryTopic(string topic) => _stages.GetValueOrDefault(topic) is { Delay: not null };

    /// <summary>Returns the common beginning of the names of a source's retry and dead letter topics.</summary>
    public string PrefixOf(string source) => RetryNames.TopicPrefix(source, Group);

    private void AddStagesOf(string source)
    {
        IReadOnlyList<TimeSpan> delays = Options.Delays;
        string deadLetters = Options.DeadLetterTopic ?? $"{PrefixOf(source)}dlq";
        string[] chain = [source, .. delays.Select((_, i) => RetryNames.RetryTopic(source, Group, i + 1)), deadLetters];
        RetryStage? following = null;
        for (int i = delays.Count; i >= 0; i--)
        {
            following = new(source, i == 0 ? null : delays[i - 1], chain[i + 1], deadLetters) { Following = following };
            _stages[chain[i]] = following;
        }

        _inUse.AddRange(chain[..^1]);
        for (int number = delays.Count + 1; number <= delays.Count + SpareTopics; number++)
        {
            _spare.Add(RetryNames.RetryTopic(source, Group, number));
            _stages[_spare[^1]] = new(source, delays is [.., var last] ? last : default, deadLetters, deadLetters);
        }
    }
}
