using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>The partitions that take no writes, such as one without a leader or with too few replicas in sync.
/// </summary>
/// <remarks>A transaction with a row for such a partition would stay open, and hold back the readers of all its other
/// partitions. So the relay leaves those rows out. It tries them again in a transaction of their own when the
/// partition's leader or replicas have changed, or after a backoff.</remarks>
internal sealed class PausedPartitions(TimeSpan retryInterval, string name, ILogger logger)
{
    private const int MaxBackoffFactor = 6;

    private readonly ConcurrentDictionary<TopicPartition, Pause> _pauses = [];

    public bool IsEmpty => _pauses.IsEmpty;

    public string? Reason => _pauses.Where(one => !one.Value.IsDue)
        .Select(one => $"partition {one.Key} takes no writes: {one.Value.Cause}").Min(StringComparer.Ordinal);

    public IEnumerable<string> Topics => _pauses.Keys.Select(partition => partition.Topic).Distinct();

    /// <summary>The tags of the rows that the next round must not read. A tag is a number that stands for one paused
    /// partition, and that the relay writes into the rows which wait for it (see
    /// <c>OutboxTable.TagAsync</c>).</summary>
    public List<long> SkippedTags => [.. from pause in _pauses.Values where !pause.IsDue select pause.Tag];

    /// <summary>Decides which partitions are tried again. Call it only between rounds, because a row could otherwise
    /// overtake one that its round has skipped.</summary>
    public void Update(ClusterView cluster)
    {
        foreach ((TopicPartition partition, Pause pause) in _pauses)
        {
            TopicView? topic = cluster.Topics.GetValueOrDefault(partition.Topic);
            if (topic is not null && topic.Partitions.Count != pause.PartitionCount)
            {
                // The topic's number of partitions has changed, so the keys belong to other partitions now, or the
                // topic is gone. In both cases the pause ends.
                _pauses.TryRemove(partition, out _);
            }
            else if (topic?.Find(partition.Partition) is { } now)
            {
                TimeSpan backoff = Math.Min(pause.Count, MaxBackoffFactor) * retryInterval;
                pause.IsDue = now.LeaderId >= 0
                    && (pause.IsDue || StateOf(now) != pause.State || Stopwatch.GetElapsedTime(pause.Since) >= backoff);
            }
        }
    }

    public void Add(TopicView topic, int partition, string cause)
    {
        TopicPartition key = new(topic.Name, partition);
        int count = 1 + (_pauses.GetValueOrDefault(key)?.Count ?? 0);
        if (count == 1)
        {
            DatabaseLogMessages.PartitionPaused(logger, name, $"{key}", cause);
        }

        // A tag is stored in the column RetryAtMs. It is negative, so that it cannot be mistaken for the time of a
        // retry.
        long tag = long.MinValue | BinaryPrimitives.ReadInt64LittleEndian(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{key} of {topic.Partitions.Count}")));
        _pauses[key] = new(tag, topic.Partitions.Count, StateOf(topic.Find(partition)), cause, count);
    }

    public void Resume(TopicPartition partition)
    {
        if (_pauses.TryRemove(partition, out _))
        {
            DatabaseLogMessages.Recovered(logger, name, $"write to partition {partition}");
        }
    }

    public void RetryAll() => _pauses.Values.ToList().ForEach(pause => pause.IsDue = true);

    /// <summary>Chooses the partition of a row as the producer would.</summary>
    public int Route(KafkaOutboxRow row, TopicView topic, IPartitioner? partitioner)
    {
        if ((partitioner?.Choose(OutboxRecords.ToRecord(row, tenant: null), topic)
            ?? (row.Key is { } key && partitioner is not Crc32Partitioner
                ? Murmur2.PartitionOf(key, topic.Partitions.Count)
                : null)) is { } chosen)
        {
            return chosen;
        }

        // A row without a key avoids the paused partitions.
        PartitionView[] open = [.. topic.Partitions.Where(one => one.LeaderId >= 0 && TagOf(topic, one.Index) is null)];
        return open is [] ? 0 : open[(ulong)row.KeyHash % (ulong)open.Length].Index;
    }

    public bool Affects(TopicView topic) =>
        topic.Partitions.Any(partition => partition.LeaderId < 0) || Topics.Contains(topic.Name);

    /// <summary>Returns the tag for the rows of a partition that must wait, or null if they can be sent.</summary>
    public long? TagOf(TopicView topic, int partition) =>
        _pauses.GetValueOrDefault(new(topic.Name, partition)) is { IsDue: false } pause ? pause.Tag : null;

    public bool IsOnTrial(TopicPartition partition) => _pauses.GetValueOrDefault(partition) is { IsDue: true };

    private static string StateOf(PartitionView? partition) =>
        $"{partition?.LeaderId} {partition?.LeaderEpoch} {string.Join(',', partition?.Isr ?? [])}";

    /// <param name="Count">How often in a row the partition was paused.</param>
    private sealed record Pause(long Tag, int PartitionCount, string State, string Cause, int Count)
    {
        public long Since { get; } = Stopwatch.GetTimestamp();

        public bool IsDue { get; set; }
    }
}
