using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Handlers;

/// <summary>Looks up the current leader for a client that contacted the wrong broker (KIP-951).</summary>
internal readonly struct LeaderHints(ReplicaManager replicas, string listenerName)
{
    /// <summary>Returns the leader from the local replica, or else from the metadata; (-1, -1) if unknown.</summary>
    public (int LeaderId, int LeaderEpoch) LeaderOf(TopicPartition partition)
    {
        if (replicas.Get(partition)?.View is { } view)
        {
            return (view.LeaderId, view.LeaderEpoch);
        }

        return replicas.Image.Topics.Partition(partition.Topic, partition.Partition) is { } registration
            ? (registration.Leader, registration.LeaderEpoch)
            : (-1, -1);
    }

    /// <summary>Adds the endpoint of an unfenced broker on this listener to the list of a response, once.</summary>
    /// <param name="create">Builds an element from id, host, port and rack. Each response has its own type.</param>
    public void AddEndpoint<T>(
        List<T> endpoints, int brokerId, Func<T, int> idOf, Func<int, string, int, string?, T> create)
    {
        if (!endpoints.Exists(node => idOf(node) == brokerId)
            && replicas.Image.Cluster.Broker(brokerId) is { IsFenced: false } broker
            && broker.Listeners.TryGetValue(listenerName, out ListenerEndpoint? endpoint))
        {
            endpoints.Add(create(brokerId, endpoint.Host, endpoint.Port, broker.Rack));
        }
    }
}
