using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Client.Consumer;

/// <summary>Makes a new group's first commit in a topic store an offset for every partition. Thread-safe.</summary>
/// <remarks>Once a group has an offset in a topic, a partition without one is read from its beginning, because it was
/// added later. But a new group that starts at the end may commit partition 0 first, and another member would then read
/// all old records of partition 1. So the consumer notes where each partition was at the group's start.</remarks>
internal sealed class FirstStarts(ClusterClient cluster, GroupOffsetClient commits)
{
    private readonly ConcurrentDictionary<string, Start> _starts = [];

    /// <summary>Looks up the offsets of a topic in which the group has none, unless that was done before.</summary>
    /// <param name="timestamp">The reset policy, as a timestamp of ListOffsets.</param>
    public void Begin(string topic, long timestamp)
    {
        if (Find(topic) is null && cluster.View.Topics.GetValueOrDefault(topic) is { } view)
        {
            _starts[topic] = new(view, LookUpAsync(view, timestamp));
        }
    }

    /// <summary>Returns true if the topic lacked this partition at the group's start.</summary>
    public bool IsAddedLater(TopicPartition partition) =>
        partition.Partition >= Find(partition.Topic)?.Topic.Partitions.Count;

    /// <summary>Returns the offsets of a commit, together with the start offsets that its topics still lack.</summary>
    /// <exception cref="KafkaException">The group's offsets cannot be read.</exception>
    public async ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CompleteAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, string group, long deadlineMs,
        CancellationToken cancellation)
    {
        if (_starts.IsEmpty)
        {
            return offsets;
        }

        Dictionary<TopicPartition, OffsetAndMetadata> all = new(offsets);
        foreach (Start start in offsets.Keys.Select(it => it.Topic).Distinct().Select(Find).OfType<Start>())
        {
            foreach (var (partition, found) in await start.Offsets.WaitAsync(cancellation).NoContext())
            {
                all.TryAdd(partition, new(found.Offset, LeaderEpoch: found.LeaderEpoch));
            }
        }

        // Another member may have committed since the start, and its progress must stay.
        if (all.Keys.Except(offsets.Keys).ToArray() is [_, ..] added)
        {
            var stored = await commits.FetchAsync(added, new(group), deadlineMs, cancellation).NoContext();
            foreach (TopicPartition partition in stored.Keys)
            {
                all.Remove(partition);
            }
        }

        return all;
    }

    public void OnCommitted(IEnumerable<TopicPartition> partitions)
    {
        foreach (TopicPartition partition in _starts.IsEmpty ? [] : partitions)
        {
            _starts.TryRemove(partition.Topic, out _);
        }
    }

    // The offsets of a deleted topic say nothing about a new topic of the same name.
    private Start? Find(string topic) => _starts.TryGetValue(topic, out Start? start)
        && start.Topic.Id == cluster.View.Topics.GetValueOrDefault(topic)?.Id ? start : null;

    private async Task<Dictionary<TopicPartition, OffsetAndTimestamp>> LookUpAsync(TopicView topic, long timestamp)
    {
        TopicPartition[] led =
            [.. topic.Partitions.Where(it => it.LeaderId >= 0).Select(it => new TopicPartition(topic.Name, it.Index))];
        long deadlineMs = cluster.Runtime.NowMs + (long)cluster.Options.RequestTimeout.TotalMilliseconds;
        try
        {
            var found = await RequestAsync(led, timestamp).NoContext();
            TopicPartition[] allOlder = Array.FindAll(led, partition => found[partition].Offset < 0);
            var ends = await RequestAsync(allOlder, OffsetLookups.LatestTimestamp).NoContext();
            return ends.UnionBy(found, entry => entry.Key).ToDictionary();
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            return []; // a partition without a start offset is read from its beginning, which skips nothing
        }

        ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndTimestamp>> RequestAsync(
            TopicPartition[] partitions, long time) =>
            PartitionOffsets.RequestAsync(cluster, partitions, time, deadlineMs, CancellationToken.None);
    }

    private sealed record Start(TopicView Topic, Task<Dictionary<TopicPartition, OffsetAndTimestamp>> Offsets);
}
