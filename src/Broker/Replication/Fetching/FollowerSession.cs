using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Fetching;

/// <summary>The follower side of an incremental fetch session (KIP-227). Sends only changes.</summary>
internal sealed class FollowerSession : FetchSessionState
{
    private readonly List<(Uuid TopicId, int Index)> _forgotten = [];

    // The topics of the request that is being filled.
    private readonly Dictionary<Uuid, FetchRequest.FetchTopic> _topics = [];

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
        Restart();
        _forgotten.Clear();
        foreach (FetchedPartition partition in all)
        {
            partition.IsInSession = false;
        }
    }

    /// <summary>Fills the topics, forgotten topics and session fields, and marks the partitions as in the
    /// session.</summary>
    public void Fill(FetchRequest request, List<FetchedPartition> listed, int partitionMaxBytes)
    {
        Stamp(request);
        foreach (FetchedPartition partition in listed)
        {
            partition.IsListed = false;

            // A replica that has stopped fetching is removed from this fetcher by a message that may still be queued.
            // Pause it now: one more fetch could put it back into the ISR that it has just left.
            partition.IsPaused |= !partition.Partition.Fitness.IsFetching;
            if (partition.IsLeftOut)
            {
                Forget(partition);
                continue;
            }

            if (!partition.TryRefresh())
            {
                continue;
            }

            if (!_topics.TryGetValue(partition.Key.TopicId, out FetchRequest.FetchTopic? topic))
            {
                topic = new FetchRequest.FetchTopic { TopicId = partition.Key.TopicId };
                _topics.Add(partition.Key.TopicId, topic);
                request.Topics.Add(topic);
            }

            partition.IsInSession = true;
            topic.Partitions.Add(new FetchRequest.FetchPartition
            {
                Partition = partition.Key.Index,
                CurrentLeaderEpoch = partition.LeaderEpoch,
                FetchOffset = partition.SentOffset,
                LastFetchedEpoch = partition.SentLastEpoch,
                LogStartOffset = partition.SentLogStart,
                PartitionMaxBytes = partitionMaxBytes,
            });
        }

        // Clear would take time in proportion to the most topics that a request has ever had.
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            _topics.Remove(topic.TopicId);
        }

        if (_forgotten.Count > 0)
        {
            AddForgotten(request, listed);
        }
    }

    /// <summary>Adds the forgotten partitions, except those that are listed again.</summary>
    private void AddForgotten(FetchRequest request, List<FetchedPartition> listed)
    {
        HashSet<(Uuid, int)> wanted =
        [
            .. listed.Where(partition => !partition.IsLeftOut).Select(partition => partition.Key),
        ];
        AddForgotten(
            request, from key in _forgotten where !IsFull && !wanted.Contains(key) select ("", key.TopicId, key.Index));
        _forgotten.Clear();
    }
}
