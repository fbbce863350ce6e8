using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The follower side of an incremental fetch session (KIP-227). Sends only changes.</summary>
internal sealed class FollowerSession
{
    private readonly List<(Uuid TopicId, int Index)> _forgotten = [];
    private readonly FetchRequest _request = new();
    private readonly Dictionary<Uuid, FetchRequest.FetchTopic> _topics = [];
    private readonly Spares<FetchRequest.FetchTopic> _spareTopics = new();
    private readonly Spares<FetchRequest.FetchPartition> _sparePartitions = new();
    private int _id;
    private int _epoch;

    public bool IsFull => _epoch == 0;

    /// <summary>Removes a partition from the leader's session with the next request.</summary>
    public void Forget(FetchedPartition partition)
    {
        if (partition.IsInSession)
        {
            partition.IsInSession = false;
            _forgotten.Add(partition.Key);
        }
    }

    /// <summary>Makes the next request a full fetch, which replaces the session.</summary>
    public void Reset(IEnumerable<FetchedPartition> all)
    {
        _epoch = 0;
        _forgotten.Clear();
        foreach (FetchedPartition partition in all)
        {
            partition.IsInSession = false;
        }
    }

    /// <summary>Returns the next request, and marks its partitions as in the session. The next call overwrites it.
    /// </summary>
    public FetchRequest NextRequest(List<FetchedPartition> listed, ReplicationOptions options, long brokerEpoch)
    {
        ClearRequest();
        (_request.ReplicaState.ReplicaId, _request.ReplicaState.ReplicaEpoch) = (options.BrokerId, brokerEpoch);
        (_request.SessionId, _request.SessionEpoch) = (_id, _epoch);
        _request.MaxWaitMs = options.ReplicaFetchWaitMaxMs;
        _request.MinBytes = options.ReplicaFetchMinBytes;
        _request.MaxBytes = options.ReplicaFetchResponseMaxBytes;
        foreach (FetchedPartition partition in listed)
        {
            partition.IsListed = false;
            if (partition.IsRemoved || partition.IsPaused)
            {
                Forget(partition);
            }
            else if (partition.TryRefresh())
            {
                partition.IsInSession = true;
                Add(partition, options.ReplicaFetchMaxBytes);
            }
        }

        if (_forgotten.Count > 0)
        {
            AddForgotten(listed);
        }

        return _request;
    }

    /// <summary>Advances the session epoch after a successful response.</summary>
    public void Accepted(int sessionId)
    {
        if (_epoch == 0)
        {
            _id = sessionId;
            _epoch = sessionId == 0 ? 0 : 1;
        }
        else
        {
            _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
        }
    }

    private void ClearRequest()
    {
        foreach (FetchRequest.FetchTopic topic in _request.Topics)
        {
            _topics.Remove(topic.TopicId); // Clear would take as long as after the largest request.
            _sparePartitions.Collect(topic.Partitions);
        }

        _spareTopics.Collect(_request.Topics);
        _request.ForgottenTopicsData.Clear();
    }

    private void Add(FetchedPartition partition, int maxBytes)
    {
        if (!_topics.TryGetValue(partition.Key.TopicId, out FetchRequest.FetchTopic? topic))
        {
            topic = _spareTopics.Take() ?? new();
            topic.TopicId = partition.Key.TopicId;
            _topics.Add(topic.TopicId, topic);
            _request.Topics.Add(topic);
        }

        FetchRequest.FetchPartition wanted = _sparePartitions.Take() ?? new();
        wanted.Partition = partition.Key.Index;
        wanted.CurrentLeaderEpoch = partition.LeaderEpoch;
        wanted.FetchOffset = partition.SentOffset;
        wanted.LastFetchedEpoch = partition.SentLastEpoch;
        wanted.LogStartOffset = partition.SentLogStart;
        wanted.PartitionMaxBytes = maxBytes;
        topic.Partitions.Add(wanted);
    }

    /// <summary>Adds the forgotten partitions, except those that are listed again.</summary>
    private void AddForgotten(List<FetchedPartition> listed)
    {
        HashSet<(Uuid, int)> wanted =
        [
            .. listed.Where(partition => !partition.IsRemoved && !partition.IsPaused)
                .Select(partition => partition.Key),
        ];
        foreach (IGrouping<Uuid, (Uuid TopicId, int Index)> group in _forgotten
            .Where(key => _epoch != 0 && !wanted.Contains(key)).GroupBy(key => key.TopicId))
        {
            _request.ForgottenTopicsData.Add(new FetchRequest.ForgottenTopic
            {
                TopicId = group.Key,
                Partitions = [.. group.Select(key => key.Index).Distinct()],
            });
        }

        _forgotten.Clear();
    }
}
