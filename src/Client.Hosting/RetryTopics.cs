using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Client.Consumer;

namespace KRaftSharp.Client.Hosting;

/// <summary>A topic that a service consumes, and the topics to which its failed records move.</summary>
/// <param name="Delay">Null for a source topic.</param>
internal sealed record RetryStage(string Source, TimeSpan? Delay, string Next, string DeadLetters);

/// <summary>The names and delays of a service's retry and dead letter topics. Thread-safe.</summary>
internal sealed class RetryTopics(ResilientConsumerOptions options)
{
    // A timer of the system can fire early by one tick of its clock.
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(16);

    private readonly Dictionary<string, RetryStage> _stages = StagesOf(options);

    public ResilientConsumerOptions Options => options;

    /// <summary>The source topics and their retry topics.</summary>
    public IReadOnlyDictionary<string, RetryStage> Stages => _stages;

    /// <summary>Returns the time until a record is due. A timestamp in the future cannot extend the delay.</summary>
    public TimeSpan RemainingDelay(ConsumerRecord record, TimeProvider time)
    {
        if (_stages[record.Topic].Delay is not { } delay)
        {
            return TimeSpan.Zero;
        }

        TimeSpan left = delay - TimeSpan.FromMilliseconds(
            Math.Clamp(time.GetUtcNow().ToUnixTimeMilliseconds() - record.TimestampMs, 0, int.MaxValue));
        return left > TimeSpan.Zero && time == TimeProvider.System ? left + TimerResolution : left;
    }

    public int EarlierAttempts(ConsumerRecord record) =>
        ushort.TryParse(Inherited(record, DeadLetterHeaders.DeliveryCount), out ushort count) ? count : 0;

    /// <summary>Returns a header of an earlier failure. In a source topic, it belongs to another application.</summary>
    public string? Inherited(ConsumerRecord record, string name) =>
        _stages[record.Topic].Delay is null ? null : DeadLetterHeaders.Read(record, name);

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
