using System.Collections.Immutable;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Quorum.Metadata;

/// <summary>The topic changes between two images.</summary>
public sealed class TopicsDelta
{
    private readonly SortedDictionary<Uuid, TopicDelta> _changed = [];
    private readonly SortedDictionary<Uuid, TopicImage> _deleted = [];
    private readonly Dictionary<int, int> _replicaChanges = [];

    // The topic whose partitions are being changed. Consecutive records of one topic all change this builder, so that
    // the immutable maps of partitions and topics are updated once, in Close, and not for each record.
    private (TopicDelta Delta, ImmutableSortedDictionary<int, PartitionRegistration>.Builder Partitions)? _open;
    private TopicsImage _after;

    internal TopicsDelta(TopicsImage before) => Before = _after = before;

    public TopicsImage Before { get; }

    public TopicsImage After => Close()._after;

    /// <summary>New and changed topics that exist after the delta.</summary>
    public IReadOnlyDictionary<Uuid, TopicDelta> Changed => Close()._changed;

    /// <summary>The deleted topics, in their state before the delta.</summary>
    public IReadOnlyDictionary<Uuid, TopicImage> Deleted => _deleted;

    internal void Create(Uuid id, string name)
    {
        TopicImage topic = new(id, name);
        _after = After.With(topic);
        DeltaOf(id).After = topic;
    }

    internal TopicImage? Delete(Uuid id)
    {
        if (!After.TryGet(id, out TopicImage? topic))
        {
            return null;
        }

        _after = After.Without(topic);
        foreach (PartitionRegistration partition in topic.Partitions.Values)
        {
            CountReplicas(partition.Replicas, -1);
        }

        _changed.Remove(id);
        if (Before.TryGet(id, out TopicImage? old))
        {
            _deleted[id] = old;
        }

        return topic;
    }

    /// <summary>Returns a partition that is about to be set, or null.</summary>
    internal PartitionRegistration? PartitionToChange(Uuid topicId, int partition) =>
        Open(topicId).GetValueOrDefault(partition);

    internal void SetPartition(Uuid topicId, int partition, PartitionRegistration registration)
    {
        int[] before = PartitionToChange(topicId, partition)?.Replicas ?? [];
        if (before != registration.Replicas)
        {
            CountReplicas(before, -1);
            CountReplicas(registration.Replicas, 1);
        }

        Open(topicId)[partition] = registration;
        _open!.Value.Delta.NoteChanged(partition);
    }

    /// <summary>Sets this delta to the difference between the old image and <paramref name="after"/>.</summary>
    internal void SetToDifference(TopicsImage after)
    {
        foreach (TopicImage topic in Before.ById.Values)
        {
            if (!after.ById.ContainsKey(topic.Id))
            {
                _deleted[topic.Id] = topic;
            }
        }

        foreach (TopicImage topic in after.ById.Values)
        {
            Before.TryGet(topic.Id, out TopicImage? old);
            if (topic.Equals(old))
            {
                continue;
            }

            TopicDelta delta = new(old) { After = topic };
            foreach ((int partition, PartitionRegistration registration) in topic.Partitions)
            {
                if (!registration.Equals(old?.Partitions.GetValueOrDefault(partition)))
                {
                    delta.NoteChanged(partition);
                }
            }

            _changed[topic.Id] = delta;
        }

        _after = after;
    }

    private ImmutableSortedDictionary<int, PartitionRegistration>.Builder Open(Uuid id)
    {
        if (_open?.Delta.Id != id)
        {
            Invariant.Require(After.TryGet(id, out TopicImage? topic), "the topic of a partition exists", id, "");
            TopicDelta delta = DeltaOf(id);
            delta.After = topic!;
            _open = (delta, topic!.Partitions.ToBuilder());
        }

        return _open!.Value.Partitions;
    }

    private TopicsDelta Close()
    {
        if (_open is var (delta, partitions))
        {
            _open = null;
            delta.After = delta.After with { Partitions = partitions.ToImmutable() };
            _after = _after.With(delta.After);
        }

        if (_replicaChanges.Count > 0)
        {
            _after = _after.WithReplicaChanges(_replicaChanges);
            _replicaChanges.Clear();
        }

        return this;
    }

    private void CountReplicas(int[] brokers, int change)
    {
        foreach (int id in brokers)
        {
            _replicaChanges[id] = _replicaChanges.GetValueOrDefault(id) + change;
        }
    }

    private TopicDelta DeltaOf(Uuid id)
    {
        if (!_changed.TryGetValue(id, out TopicDelta? delta))
        {
            Before.TryGet(id, out TopicImage? old);
            _changed[id] = delta = new TopicDelta(old);
        }

        return delta;
    }
}
