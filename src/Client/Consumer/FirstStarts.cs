using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Metadata;

namespace KRaftSharp.Client.Consumer;

/// <summary>Keeps the offsets at which a new group has started, until they are stored. Thread-safe.</summary>
/// <remarks>Once a group has an offset in a topic, a partition without one is read from its beginning, because it was
/// added later. But a new group that starts at the end may commit partition 0 first, and another member would then read
/// all old records of partition 1. So the consumer notes where each partition was at the group's start, and stores
/// those offsets before its first commit in the topic, also if a transaction makes that commit.</remarks>
internal sealed class FirstStarts(ClusterClient cluster, GroupOffsetClient commits)
{
    private readonly ConcurrentDictionary<string, Start> _starts = [];

    public bool AreAllStored => _starts.IsEmpty;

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

    /// <summary>Returns the start offsets that the group lacks in the topics of some partitions.</summary>
    /// <exception cref="KafkaException">The group's offsets cannot be read.</exception>
    public async ValueTask<Dictionary<TopicPartition, OffsetAndMetadata>> MissingAsync(
        IEnumerable<TopicPartition> partitions, long deadlineMs, CancellationToken cancellation)
    {
        Dictionary<TopicPartition, OffsetAndMetadata> missing = [];
        foreach (Start start in partitions.Select(it => it.Topic).Distinct().Select(Find).OfType<Start>())
        {
            var offsets = await start.Offsets.WaitAsync(cancellation).NoContext();

            // Another member may have committed since the start, and its progress must stay.
            var stored = await commits.FetchStoredAsync(offsets.Keys, deadlineMs, cancellation).NoContext();
            foreach (TopicPartition partition in offsets.Keys.Except(stored.Keys))
            {
                missing[partition] = new(offsets[partition].Offset, LeaderEpoch: offsets[partition].LeaderEpoch);
            }
        }

        return missing;
    }

    public void OnStored(IEnumerable<TopicPartition> partitions)
    {
        foreach (TopicPartition partition in partitions)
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
