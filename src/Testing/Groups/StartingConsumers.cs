using System.Runtime.InteropServices;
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
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Client, TopicPartition Partition), PartitionReaders> _ofClients = [];
    private readonly Dictionary<(string Group, TopicPartition Partition), PartitionReaders> _ofGroups = [];

    /// <summary>Notes a request for committed offsets after its response is ready.</summary>
    public void NoteOffsetFetch(ClientRequest request, OffsetFetchRequest fetch)
    {
        var asked = fetch.Groups.SelectMany(group => (group.Topics ?? []).Select(
            topic => (group.GroupId, request.PartitionOf(topic.Name, topic.TopicId, 0).Topic, topic.PartitionIndexes)))
            .Concat((fetch.Topics ?? []).Select(topic => (fetch.GroupId, topic.Name, topic.PartitionIndexes)));
        lock (_gate)
        {
            foreach ((string group, string topic, List<int> indexes) in asked)
            {
                foreach (TopicPartition partition in indexes.Select(index => new TopicPartition(topic, index)))
                {
                    PartitionReaders readers = ReadersOf(request.ClientId, partition);
                    readers.Expect(group);
                    _ofGroups[(group, partition)] = readers;
                }
            }
        }
    }

    /// <summary>Notes the partitions that a request fetches, as it arrives.</summary>
    public void NoteFetch(ClientRequest request)
    {
        if (request.Traffic != Traffic.Reads)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var fetched in request.Partitions)
            {
                ReadersOf(request.ClientId, new(fetched.Topic, fetched.Partition))
                    .NoteFetch(request.Context.Connection);
            }
        }
    }

    /// <summary>Forgets the starts of a group whose members will be assigned again.</summary>
    public void Forget(string group)
    {
        lock (_gate)
        {
            foreach ((string, TopicPartition) key in _ofGroups.Keys.Where(key => key.Group == group))
            {
                _ofGroups.Remove(key);
            }
        }
    }

    public bool HasStarted(string group, TopicPartition partition, bool hasOffset)
    {
        lock (_gate)
        {
            return _ofGroups.TryGetValue((group, partition), out PartitionReaders? readers)
                && (hasOffset || !readers.IsStarting(group));
        }
    }

    private PartitionReaders ReadersOf(string client, TopicPartition partition) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_ofClients, (client, partition), out _) ??= new();
}
