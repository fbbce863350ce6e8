using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Mirror.Sources;

/// <summary>One broker's view of some topics of a source. It can be out of date.</summary>
internal sealed class SourceMetadata
{
    private readonly Dictionary<string, MetadataResponse.MetadataResponseTopic> _topics = [];
    private readonly Dictionary<TopicPartition, MetadataResponse.MetadataResponsePartition> _partitions = [];

    public SourceMetadata(MetadataResponse response)
    {
        foreach (var broker in response.Brokers.Where(static one => one.Port is > 0 and <= ushort.MaxValue))
        {
            Brokers[broker.NodeId] = new PeerEndpoint(broker.NodeId, broker.Host, broker.Port);
        }

        foreach (MetadataResponse.MetadataResponseTopic topic in response.Topics)
        {
            string name = topic.Name ?? "";
            _topics[name] = topic;
            topic.Partitions.ForEach(one => _partitions[new TopicPartition(name, one.PartitionIndex)] = one);
        }
    }

    public Dictionary<int, PeerEndpoint> Brokers { get; } = [];

    public MetadataResponse.MetadataResponseTopic Topic(string name) =>
        _topics.GetValueOrDefault(name) ?? new() { ErrorCode = ErrorCode.LeaderNotAvailable };

    public MetadataResponse.MetadataResponsePartition? Partition(TopicPartition name) =>
        _partitions.GetValueOrDefault(name);

    /// <summary>Returns null if the partition has no leader.</summary>
    public PeerEndpoint? LeaderOf(TopicPartition name) =>
        Partition(name) is { } partition && Brokers.TryGetValue(partition.LeaderId, out PeerEndpoint leader)
            ? leader
            : null;

    public bool IsReplaced(string name, Uuid knownId) => ForeignLog.IsOtherTopic(knownId, Topic(name).TopicId);
}
