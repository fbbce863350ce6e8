using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Groups;

/// <summary>Follows a consumer's requests from its assignment to the offset at which it starts. Thread-safe.</summary>
/// <remarks>A group is stable before its members have run their callbacks. And a member without a committed offset
/// that starts at the end would miss a record that is written before it has looked that end up. A member can look up
/// offsets for other reasons too, so only a fetch shows that it has a position.</remarks>
internal sealed class StartingConsumers
{
    private readonly Lock _gate = new();
    private readonly GroupStarts _starts = new();

    /// <summary>Notes a join, a leave or a fetch as it arrives.</summary>
    public void NoteArrival(ClientRequest request)
    {
        lock (_gate)
        {
            switch (request)
            {
                case { Traffic: Traffic.Joins, Group: { } group }:
                    _starts.OnJoin(group);
                    break;
                case { Message: LeaveGroupRequest leave }:
                    _starts.OnLeave(leave.GroupId);
                    break;
                case { Message: ConsumerGroupHeartbeatRequest { MemberEpoch: < 0 } leave }:
                    _starts.OnLeave(leave.GroupId);
                    break;
                case { Message: FetchRequest fetch }:
                    NoteFetch(request, fetch);
                    break;
            }
        }
    }

    /// <summary>Notes a request for offsets after its response is ready.</summary>
    public void NoteResponse(ClientRequest request)
    {
        lock (_gate)
        {
            if (request.Message is OffsetFetchRequest fetch)
            {
                NoteAsked(request, fetch);
            }
            else if (request.Message is ListOffsetsRequest list)
            {
                list.Topics.ForEach(topic => topic.Partitions.ForEach(
                    one => _starts.OnLookedUp(request.ClientId, new(topic.Name, one.PartitionIndex))));
            }
        }
    }

    /// <inheritdoc cref="GroupStarts.Forget"/>
    public void Forget(string group)
    {
        lock (_gate)
        {
            _starts.Forget(group);
        }
    }

    public bool HasStarted(GroupDescription group, TopicPartition partition, bool hasOffset)
    {
        string? owner = group.Members.FirstOrDefault(member => member.Assignment.Contains(partition))?.Id;
        lock (_gate)
        {
            return _starts.HasStarted(group.Id, partition, owner, hasOffset);
        }
    }

    private void NoteFetch(ClientRequest request, FetchRequest fetch)
    {
        var named = request.Partitions.Select(one => new TopicPartition(one.Topic, one.Partition));
        var removed =
            from topic in fetch.ForgottenTopicsData
            from index in topic.Partitions
            select new TopicPartition(request.PartitionOf(topic.Topic, topic.TopicId, index).Topic, index);
        _starts.OnFetch(request.ClientId, request.Context.Connection, named, fetch.SessionEpoch > 0 ? removed : null);
    }

    private void NoteAsked(ClientRequest request, OffsetFetchRequest fetch)
    {
        var asked = fetch.Groups.SelectMany(group => (group.Topics ?? []).Select(
            topic => (group.GroupId, request.PartitionOf(topic.Name, topic.TopicId, 0).Topic, topic.PartitionIndexes)))
            .Concat((fetch.Topics ?? []).Select(topic => (fetch.GroupId, topic.Name, topic.PartitionIndexes)));
        foreach ((string group, string topic, List<int> indexes) in asked)
        {
            indexes.ForEach(index => _starts.OnAsked(request.ClientId, new(topic, index), group));
        }
    }
}
