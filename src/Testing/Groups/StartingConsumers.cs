using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Groups;

/// <summary>Follows a consumer from its assignment to the offset at which it starts. Thread-safe.</summary>
/// <remarks>A group is stable before its members have run their callbacks. And a member without a committed offset
/// that starts at the end would miss a record that is written before it has looked that end up.</remarks>
internal sealed class StartingConsumers
{
    private readonly ConcurrentDictionary<(string Group, TopicPartition Partition), Start> _starts = new();

    /// <summary>Notes a request after its response is ready.</summary>
    public void Note(ClientRequest request)
    {
        if (request.Message is OffsetFetchRequest fetch)
        {
            var asked = fetch.Groups.SelectMany(group => (group.Topics ?? []).Select(
                topic =>
                    (group.GroupId, request.PartitionOf(topic.Name, topic.TopicId, 0).Topic, topic.PartitionIndexes)))
                .Concat((fetch.Topics ?? []).Select(topic => (fetch.GroupId, topic.Name, topic.PartitionIndexes)));
            foreach ((string group, string topic, List<int> indexes) in asked)
            {
                indexes.ForEach(index => _starts[(group, new(topic, index))] = new Start(request.ClientId, false));
            }
        }
        else if (request.Message is ListOffsetsRequest list)
        {
            HashSet<TopicPartition> listed =
            [
                .. from topic in list.Topics
                   from one in topic.Partitions
                   select new TopicPartition(topic.Name, one.PartitionIndex),
            ];
            foreach (var (key, start) in _starts.ToArray())
            {
                if (start.Client == request.ClientId && listed.Contains(key.Partition))
                {
                    _starts[key] = start with { HasLookedUp = true };
                }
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
        _starts.TryGetValue((group, partition), out Start? start) && (hasOffset || start.HasLookedUp);

    private sealed record Start(string Client, bool HasLookedUp);
}
