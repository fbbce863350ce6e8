namespace KRaftSharp.Client.Sharing;

/// <summary>The assigned partitions of a share consumer and their retry backoffs.</summary>
internal sealed class ShareAssignment
{
    private readonly Dictionary<TopicPartition, Pause> _pauses = [];

    public IReadOnlyCollection<TopicPartition> Partitions { get; private set; } = [];

    /// <summary>A number that changes with the partitions, and when one of them begins a backoff.</summary>
    public int Version { get; private set; }

    public void Assign(IReadOnlyCollection<TopicPartition> partitions)
    {
        Version++;
        Partitions = partitions;
        foreach (TopicPartition gone in _pauses.Keys.Except(partitions).ToList())
        {
            _pauses.Remove(gone);
        }
    }

    /// <summary>Returns the end of a partition's backoff; 0 if there is none.</summary>
    public long RetryAtMs(TopicPartition partition) => _pauses.GetValueOrDefault(partition)?.UntilMs ?? 0;

    public void Succeeded(TopicPartition partition) => _pauses.Remove(partition);

    /// <param name="backoffMs">Returns the backoff for a number of failures.</param>
    public void Failed(TopicPartition partition, Func<int, long> backoffMs, long nowMs)
    {
        Version++;
        int failures = (_pauses.GetValueOrDefault(partition)?.Failures ?? 0) + 1;
        _pauses[partition] = new Pause(failures, nowMs + backoffMs(failures));
    }

    private sealed record Pause(int Failures, long UntilMs);
}
