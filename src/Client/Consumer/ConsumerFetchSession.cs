using System.Runtime.InteropServices;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer;

/// <summary>The incremental fetch session with one broker (KIP-227). Later requests carry only changes.</summary>
internal sealed class ConsumerFetchSession : FetchSessionState
{
    private readonly Dictionary<TopicPartition, FetchTarget> _known = [];
    private readonly Dictionary<Uuid, string> _names = [];

    // The same partitions in the order of the plan. A plan mostly repeats the last one, so comparing the two lists
    // finds the changes without a look-up for each quiet partition.
    private readonly List<(AssignedPartitionState State, FetchTarget Target)> _planned = [];

    /// <summary>The partitions of the last request, including those that it did not have to name.</summary>
    public IReadOnlyDictionary<TopicPartition, FetchTarget> Targets => _known;

    /// <summary>True if all of those partitions have a topic id.</summary>
    public bool HasTopicIds => !_names.ContainsKey(Uuid.Zero);

    public string? NameOf(Uuid topicId) => _names.GetValueOrDefault(topicId);

    /// <summary>Adds the session fields and the changed partitions to a request.</summary>
    public void Fill(FetchRequest request, List<AssignedPartitionState> wanted, int partitionBytes)
    {
        Stamp(request);
        if (IsFull || !IsPlanned(wanted))
        {
            Plan(request, wanted);
        }

        List<(TopicPartition Partition, FetchTarget Target, long LastFill)> changed = [];
        foreach (ref var planned in CollectionsMarshal.AsSpan(_planned))
        {
            AssignedPartitionState state = planned.State;
            FetchTarget now =
                new(state.Route.TopicId, state.FetchOffset, state.Route.Leader!.LeaderEpoch, partitionBytes);
            if (planned.Target != now)
            {
                _known[state.Partition] = planned.Target = now;
                changed.Add((state.Partition, now, state.Buffer.LastFill));
            }
        }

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

    private bool IsPlanned(List<AssignedPartitionState> wanted)
    {
        bool isSame = wanted.Count == _planned.Count;
        for (int i = 0; isSame && i < wanted.Count; i++)
        {
            isSame = _planned[i].State == wanted[i] && _planned[i].Target.TopicId == wanted[i].Route.TopicId;
        }

        return isSame;
    }

    /// <summary>Takes another list of partitions, and lets the broker forget those that have left it.</summary>
    private void Plan(FetchRequest request, List<AssignedPartitionState> wanted)
    {
        Dictionary<TopicPartition, FetchTarget> left = IsFull ? [] : new(_known);
        _known.Clear();
        _names.Clear();
        _planned.Clear();
        foreach (AssignedPartitionState state in wanted)
        {
            // A new partition gets a target that no fetch has, so that the request names it.
            bool stays = left.TryGetValue(state.Partition, out FetchTarget last) && last.TopicId == state.Route.TopicId
                && left.Remove(state.Partition);
            _planned.Add((state, _known[state.Partition] = stays ? last : last with { Offset = long.MinValue }));
            _names[state.Route.TopicId] = state.Partition.Topic;
        }

        AddForgotten(request, left.Select(one => (one.Key.Topic, one.Value.TopicId, one.Key.Partition)));
    }
}
