using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>The current failures of <c>__remote_log_metadata</c>, the topic of the <c>RemoteCatalog</c>. It reports
/// only those that last for ten seconds, so that a leader election raises no alarm. Thread-safe.</summary>
internal sealed class CatalogFailures(CatalogServices services)
{
    private const int LastingMs = 10_000;

    private readonly Lock _lock = new();

    // The oldest is first.
    private readonly List<Failure> _failures = [];

    /// <summary>The reason of the oldest lasting failure, or null.</summary>
    public string? Lasting
    {
        get
        {
            lock (_lock)
            {
                return _failures is [var first, ..] && services.Time.MonotonicMs() - first.SinceMs >= LastingMs
                    ? first.Reason
                    : null;
            }
        }
    }

    /// <summary>The reason of the oldest failure, or null.</summary>
    public string? Oldest
    {
        get
        {
            lock (_lock)
            {
                return _failures.FirstOrDefault()?.Reason;
            }
        }
    }

    /// <summary>Records the latest result of an activity on a partition.</summary>
    /// <param name="activity">A verb, such as "read".</param>
    public void Set(string activity, int partition, ErrorCode error) => Set(
        activity, partition,
        error == ErrorCode.None
            ? null
            : $"cannot {activity} {TopicNames.RemoteLogMetadata}-{partition}: {Word(error)}");

    /// <summary>Records the reason why the whole topic cannot be used, or null.</summary>
    public void SetTopicError(string? reason) => Set("", -1, reason);

    private static string Word(ErrorCode error) => error switch
    {
        ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed =>
            "this node may not use the topic. Add its principal to super.users",
        ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend =>
            "it has fewer replicas in sync than its min.insync.replicas",
        ErrorCode.LeaderNotAvailable => "it has no leader",
        ErrorCode.NetworkException => "its leader cannot be reached",
        _ => ErrorCodes.KafkaName(error),
    };

    private void Set(string activity, int partition, string? reason)
    {
        lock (_lock)
        {
            int index = _failures.FindIndex(one => one.Activity == activity && one.Partition == partition);
            if (index >= 0 && reason is not null)
            {
                _failures[index] = _failures[index] with { Reason = reason };
            }
            else if (index >= 0)
            {
                _failures.RemoveAt(index);
            }
            else if (reason is not null)
            {
                _failures.Add(new Failure(activity, partition, services.Time.MonotonicMs(), reason));
            }

            services.Conditions.Report(
                FailureCodes.RemoteMetadata, TopicNames.RemoteLogMetadata,
                Lasting is { } lasting ? new($"Tiered storage waits: {lasting}") : null);
        }
    }

    private sealed record Failure(string Activity, int Partition, long SinceMs, string Reason);
}
