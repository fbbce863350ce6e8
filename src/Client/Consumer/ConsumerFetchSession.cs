using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer;

/// <summary>The incremental fetch session with one broker (KIP-227). Later requests carry only changes.</summary>
internal sealed class ConsumerFetchSession : FetchSessionState
{
    private readonly Dictionary<TopicPartition, AssignedPartitionState> _wanted = [];
    private readonly Dictionary<TopicPartition, FetchTarget> _known = [];
    private readonly Dictionary<Uuid, (string Name, int Partitions)> _topics = [];

    // The partitions that were put or removed since the last request. The broker's view of all others is current.
    private readonly HashSet<AssignedPartitionState> _touched = [];
    private int _partitionBytes;

    /// <summary>True if no partition is to be fetched.</summary>
    public bool IsEmpty => _wanted.Count == 0;

    /// <summary>The partitions of the last request, including those that it did not have to name.</summary>
    public IReadOnlyDictionary<TopicPartition, FetchTarget> Targets => _known;

    /// <summary>True if all of those partitions have a topic id.</summary>
    public bool HasTopicIds => !_topics.ContainsKey(Uuid.Zero);

    public string? NameOf(Uuid topicId) => _topics.GetValueOrDefault(topicId).Name;

    /// <summary>Adds a partition, or notes that its offset or leader epoch may have changed.</summary>
    public void Put(AssignedPartitionState state)
    {
        _wanted[state.Partition] = state;
        _touched.Add(state);
    }

    public void Remove(AssignedPartitionState state)
    {
        _wanted.Remove(state.Partition);
        _touched.Add(state);
    }

    /// <summary>Adds the session fields and the changed partitions to a request.</summary>
    public void Fill(FetchRequest request, int partitionBytes)
    {
        Stamp(request);
        if (IsFull)
        {
            _known.Clear();
            _topics.Clear();
        }

        if (IsFull || partitionBytes != _partitionBytes)
        {
            _partitionBytes = partitionBytes;
            _touched.UnionWith(_wanted.Values);
        }

        List<(string Topic, Uuid Id, int Index)> forgotten = [];
        List<(TopicPartition Partition, FetchTarget Target, long LastFill)> changed = [];
        foreach (TopicPartition partition in _touched.Select(static state => state.Partition))
        {
            AssignedPartitionState? state = _wanted.GetValueOrDefault(partition);
            if (_known.TryGetValue(partition, out FetchTarget last) && last.TopicId != state?.Route.TopicId)
            {
                Forget(partition, last.TopicId);
                forgotten.Add((partition.Topic, last.TopicId, partition.Partition));
            }

            if (state is not null && Renew(state) is { } target)
            {
                changed.Add((partition, target, state.Buffer.LastFill));
            }
        }

        _touched.Clear();
        AddForgotten(request, forgotten);

        // The response may have no room for all partitions, so the one that has waited longest for records comes first.
        foreach ((TopicPartition partition, FetchTarget target, _) in changed.OrderBy(static one => one.LastFill))
        {
            // A broker fills its response in this order (KIP-74), so a topic can appear several times.
            if (request.Topics.Count == 0 || request.Topics[^1].Topic != partition.Topic)
            {
                request.Topics.Add(new FetchRequest.FetchTopic { Topic = partition.Topic, TopicId = target.TopicId });
            }

            request.Topics[^1].Partitions.Add(new FetchRequest.FetchPartition
            {
                Partition = partition.Partition,
                CurrentLeaderEpoch = target.LeaderEpoch,
                FetchOffset = target.Offset,
                PartitionMaxBytes = target.MaxBytes,
            });
        }
    }

    /// <summary>Updates the session from a response.</summary>
    /// <returns>False if the session is lost. The next request starts a new one.</returns>
    public bool Accept(FetchResponse response)
    {
        if (response.ErrorCode is ErrorCode.None or ErrorCode.FetchSessionIdNotFound)
        {
            Accepted(response.ErrorCode == ErrorCode.None ? response.SessionId : 0);
        }
        else
        {
            Restart();
        }

        return response.ErrorCode == ErrorCode.None;
    }

    /// <returns>The partition's target if the broker does not have it yet; otherwise null.</returns>
    private FetchTarget? Renew(AssignedPartitionState state)
    {
        FetchTarget now = new(state.Route.TopicId, state.FetchOffset, state.Route.Leader!.LeaderEpoch, _partitionBytes);
        if (!_known.TryGetValue(state.Partition, out FetchTarget last))
        {
            _topics[now.TopicId] = (state.Partition.Topic, _topics.GetValueOrDefault(now.TopicId).Partitions + 1);
        }
        else if (last == now)
        {
            return null;
        }

        return _known[state.Partition] = now;
    }

    private void Forget(TopicPartition partition, Uuid topicId)
    {
        _known.Remove(partition);
        _topics.Remove(topicId, out (string Name, int Partitions) topic);
        if (topic.Partitions > 1)
        {
            _topics[topicId] = (topic.Name, topic.Partitions - 1);
        }
    }
}
