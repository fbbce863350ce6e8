using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Groups;

/// <summary>Follows a consumer from its assignment to the offset at which it starts. Thread-safe.</summary>
/// <remarks>A group is stable before its members have run their callbacks. And a member without a committed offset
/// that starts at the end would miss a record that is written before it has looked that end up. A member can look up
/// offsets for other reasons too, so only its first fetch shows that it has a position.</remarks>
internal sealed class StartingConsumers
{
    private readonly ConcurrentDictionary<(string Group, TopicPartition Partition), Start> _starts = new();

    /// <summary>Notes a request for committed offsets after its response is ready.</summary>
    public void NoteOffsetFetch(ClientRequest request, OffsetFetchRequest fetch)
    {
        var asked = fetch.Groups.SelectMany(group => (group.Topics ?? []).Select(
            topic => (group.GroupId, request.PartitionOf(topic.Name, topic.TopicId, 0).Topic, topic.PartitionIndexes)))
            .Concat((fetch.Topics ?? []).Select(topic => (fetch.GroupId, topic.Name, topic.PartitionIndexes)));
        foreach ((string group, string topic, List<int> indexes) in asked)
        {
            indexes.ForEach(index => _starts[(group, new(topic, index))] = new Start(request.ClientId, false));
        }
    }

    /// <summary>Notes the partitions that a request fetches, as it arrives.</summary>
    public void NoteFetch(ClientRequest request)
    {
        if (request.Traffic != Traffic.Reads)
        {
            return;
        }

        HashSet<TopicPartition> fetched =
            [.. request.Partitions.Select(one => new TopicPartition(one.Topic, one.Partition))];
        foreach (var (key, start) in _starts)
        {
            if (start.Client == request.ClientId && fetched.Contains(key.Partition))
            {
                _starts.TryUpdate(key, start with { HasFetched = true }, start);
            }
        }
    }

    /// <summary>Forgets the starts of a group whose members will be assigned again.</summary>
    public void Forget(string group)
    {
        foreach ((string, TopicPartition) key in _starts.Keys.Where(key => key.Group == group))
        {
            _starts.TryRemove(key, out _);
        }
    }

    public bool HasStarted(string group, TopicPartition partition, bool hasOffset) =>
        _starts.TryGetValue((group, partition), out Start? start) && (hasOffset || start.HasFetched);

    private sealed record Start(string Client, bool HasFetched);
}
