using System.Collections.Immutable;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Metadata;

/// <summary>Merges a Metadata response into a view. The leader epochs of a topic never decrease.</summary>
internal static class ClusterViewBuilder
{
    /// <param name="isFull">True if the response lists all topics. Otherwise, unlisted topics are kept.</param>
    public static ClusterView Merge(ClusterView old, MetadataResponse response, bool isFull)
    {
        // With ZooKeeper, a broker serves clients before the controller has told it anything.
        if (response.Brokers.Count == 0 && !old.Brokers.IsEmpty)
        {
            return old;
        }

        ImmutableDictionary<int, BrokerNode>.Builder brokers = ImmutableDictionary.CreateBuilder<int, BrokerNode>();
        foreach (MetadataResponse.MetadataResponseBroker broker in response.Brokers)
        {
            brokers[broker.NodeId] = new BrokerNode(broker.NodeId, broker.Host, broker.Port, broker.Rack);
        }

        ImmutableDictionary<string, TopicView>.Builder topics = isFull
            ? ImmutableDictionary.CreateBuilder<string, TopicView>()
            : old.Topics.ToBuilder();
        foreach (MetadataResponse.MetadataResponseTopic topic in response.Topics)
        {
            if (topic.Name is { } name)
            {
                topics[name] = View(name, topic, old.Topics.GetValueOrDefault(name));
            }
        }

        return new ClusterView(
            response.ClusterId ?? old.ClusterId, response.ControllerId, brokers.ToImmutable(), topics.ToImmutable());
    }

    private static TopicView View(string name, MetadataResponse.MetadataResponseTopic topic, TopicView? old)
    {
        // Keep an entry with the error, because the broker may only be lagging.
        if (topic.ErrorCode != ErrorCode.None && topic.Partitions.Count == 0)
        {
            return new TopicView(name, topic.TopicId, topic.IsInternal, topic.ErrorCode, []);
        }

        bool isSameTopic = old is not null && old.Id == topic.TopicId;
        List<PartitionView> partitions = [];
        foreach (MetadataResponse.MetadataResponsePartition partition in topic.Partitions.OrderBy(
            partition => partition.PartitionIndex))
        {
            if (partition.PartitionIndex != partitions.Count)
            {
                break; // a gap is invalid, so ignore the rest
            }

            PartitionView view = new(
                partition.PartitionIndex, partition.LeaderId, partition.LeaderEpoch, partition.ReplicaNodes,
                partition.IsrNodes, partition.OfflineReplicas, partition.ErrorCode);
            partitions.Add(isSameTopic && old!.Find(view.Index) is { } known && known.LeaderEpoch > view.LeaderEpoch
                ? known
                : view);
        }

        return new TopicView(name, topic.TopicId, topic.IsInternal, topic.ErrorCode, partitions);
    }
}
