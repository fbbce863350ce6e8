using System.Collections.Immutable;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Metadata;

/// <summary>An immutable snapshot of the cluster metadata.</summary>
/// <param name="ClusterId">The cluster id; null before the first response.</param>
/// <param name="ControllerId">A broker that accepts controller requests; -1 if unknown.</param>
/// <param name="Brokers">The brokers, by node id.</param>
/// <param name="Topics">The topics, by name.</param>
internal sealed record ClusterView(
    string? ClusterId,
    int ControllerId,
    ImmutableDictionary<int, BrokerNode> Brokers,
    ImmutableDictionary<string, TopicView> Topics)
{
    public static ClusterView Empty { get; } = new(
        null, -1, ImmutableDictionary<int, BrokerNode>.Empty, ImmutableDictionary<string, TopicView>.Empty);

    public PartitionView? Find(TopicPartition partition) =>
        Topics.TryGetValue(partition.Topic, out TopicView? topic) ? topic.Find(partition.Partition) : null;

    /// <summary>Returns the name for a topic id; null if the id is unknown.</summary>
    public string? NameOf(Uuid id)
    {
        foreach (TopicView topic in Topics.Values)
        {
            if (topic.Id == id)
            {
                return topic.Name;
            }
        }

        return null;
    }

    /// <summary>Returns a view with a new leader for one partition, from a leader hint (KIP-951).</summary>
    /// <returns>This view if the epoch is not newer.</returns>
    public ClusterView WithLeader(TopicPartition partition, int leaderId, int leaderEpoch)
    {
        if (!Topics.TryGetValue(partition.Topic, out TopicView? topic)
            || topic.Find(partition.Partition) is not { } known
            || known.LeaderEpoch >= leaderEpoch)
        {
            return this;
        }

        PartitionView[] partitions = [.. topic.Partitions];
        partitions[known.Index] = known with
        {
            LeaderId = leaderId,
            LeaderEpoch = leaderEpoch,
            Error = ErrorCode.None,
        };
        return this with { Topics = Topics.SetItem(topic.Name, topic with { Partitions = partitions }) };
    }
}
