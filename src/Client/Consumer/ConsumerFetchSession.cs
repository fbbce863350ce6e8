using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer;

/// <summary>The incremental fetch session with one broker (KIP-227). Later requests carry only changes.</summary>
internal sealed class ConsumerFetchSession : FetchSessionState
{
    private readonly Dictionary<TopicPartition, FetchTarget> _known = [];

    /// <summary>Adds the session fields and the changed partitions to a request.</summary>
    public void Fill(FetchRequest request, IReadOnlyDictionary<TopicPartition, FetchTarget> wanted)
    {
        Stamp(request);
        if (IsFull)
        {
            _known.Clear();
        }

        List<TopicPartition> forgotten = [.. _known.Keys.Where(partition =>
            !wanted.TryGetValue(partition, out FetchTarget target) || target.TopicId != _known[partition].TopicId)];
        AddForgotten(request, forgotten.Select(one => (one.Topic, _known[one].TopicId, one.Partition)));
        forgotten.ForEach(partition => _known.Remove(partition));
        foreach ((TopicPartition partition, FetchTarget target) in wanted)
        {
            if (_known.TryGetValue(partition, out FetchTarget known) && known == target)
            {
                continue;
            }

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
            _known[partition] = target;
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
}
