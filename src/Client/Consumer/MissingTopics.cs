using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>Schedules metadata requests while a subscribed topic does not exist, and logs each such topic once.
/// </summary>
internal sealed class MissingTopics(ClusterClient cluster)
{
    // A subscription by pattern backs off for longer, because it needs the metadata of all topics, which costs the
    // broker more.
    private const int PatternBackoffFactor = 5;

    private readonly ILogger _logger = cluster.Options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
    private readonly Dictionary<string, ErrorCode> _errors = [];
    private (ClusterView View, IReadOnlyList<string> Own, IReadOnlyList<string> Others)? _checked;
    private bool _isAnyMissing;
    private int _attempts;
    private long _refreshAtMs;
    private long _tellAtMs;

    /// <summary>A subscribed topic that is not available, with its error; or null. Any thread can read it.</summary>
    public string? Reason { get; private set; }

    /// <summary>Returns true, once, for a topic that was created after the consumer subscribed to it.</summary>
    public bool TakeCreatedLater(string topic) =>
        _errors.Remove(topic, out ErrorCode error) && error == ErrorCode.UnknownTopicOrPartition;

    /// <param name="own">The subscribed topics; empty for a pattern without a match.</param>
    /// <param name="others">The topics that this member assigns as the leader of a classic group.</param>
    public bool IsRefreshDue(IReadOnlyList<string> own, IReadOnlyList<string> others, long nowMs, ref long nextMs)
    {
        ClusterView view = cluster.View;
        if (_checked is not { } last || !ReferenceEquals(last.View, view) || last.Own != own || last.Others != others)
        {
            Check(view, own, others);
        }

        if (!_isAnyMissing)
        {
            (_attempts, _refreshAtMs) = (0, 0);
            return false;
        }

        if (_attempts == 0)
        {
            // Wait before telling the user, because an application often creates its topic just after it has
            // subscribed.
            _tellAtMs = nowMs + (long)cluster.Waits.LastingMs;
        }
        else if (nowMs >= _tellAtMs && view.ClusterId is not null
            && (own.Count == 0 ? "a topic that matches its pattern" : Reason) is { } subject)
        {
            _tellAtMs = long.MaxValue;
            cluster.Waits.TellWithoutLogger($"the consumer waits for {subject}");
        }

        bool isDue = nowMs >= _refreshAtMs;
        if (isDue)
        {
            TimeSpan max = cluster.Options.RetryBackoffMax * (own.Count == 0 ? PatternBackoffFactor : 1);
            _refreshAtMs =
                nowMs + (long)cluster.Rng.Backoff(cluster.Options.RetryBackoff, max, ++_attempts).TotalMilliseconds;
        }

        nextMs = Math.Min(nextMs, _refreshAtMs);
        return isDue;
    }

    private void Check(ClusterView view, IReadOnlyList<string> own, IReadOnlyList<string> others)
    {
        _checked = (view, own, others);
        _isAnyMissing = own.Count == 0
            || own.Concat(others).Any(name => view.Topics.GetValueOrDefault(name) is not { Partitions.Count: > 0 });
        Reason = own.Select(name => view.Topics.GetValueOrDefault(name)).Where(topic => topic?.Partitions.Count == 0)
            .Select(topic => $"topic '{topic!.Name}': {ErrorCodes.Message(topic.Error).TrimEnd('.')}").FirstOrDefault();
        _errors.Keys.Except(own).ToList().ForEach(name => _errors.Remove(name));
        foreach (string name in own)
        {
            if (view.Topics.GetValueOrDefault(name) is { Partitions.Count: 0 } topic
                && _errors.TryAdd(name, topic.Error))
            {
                ConsumerLogMessages.TopicMissing(_logger, name, topic.Error);
            }
        }
    }
}
