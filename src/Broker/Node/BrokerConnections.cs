using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Node;

/// <summary>Closes a broker's outgoing connections when the metadata shows that they may be dead. A cut or a power
/// loss closes none, and TCP's retries are soon many seconds apart. Thread-safe.</summary>
/// <remarks>The requests in flight fail, and their senders repeat them on new connections.</remarks>
internal sealed class BrokerConnections(int brokerId) : IMetadataSubscriber
{
    private readonly Lock _lock = new();
    private readonly List<Channel> _channels = [];
    private ClusterImage _cluster = ClusterImage.Empty;

    /// <summary>Returns an environment whose transports open their channels through this object.</summary>
    public NodeEnvironment Track(NodeEnvironment environment) => environment with
    {
        Transport = new Transport(this, environment.Transport, leadsToBrokers: true),
        ControllerTransport = new Transport(this, environment.ControllerTransport, leadsToBrokers: false),
    };

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        foreach (int id in delta.ChangedBrokers)
        {
            if (_cluster.Broker(id) is not { } before)
            {
                continue;
            }

            BrokerRegistration? after = image.Cluster.Broker(id);
            if (id != brokerId && (after?.Epoch != before.Epoch || WasFenced(before, after)))
            {
                Disconnect(channel => channel.LeadsToBroker && channel.Target.NodeId == id);
            }
            else if (id == brokerId && after?.Epoch == before.Epoch && WasFenced(before, after))
            {
                Disconnect(static _ => true);
            }
        }

        _cluster = image.Cluster;
    }

    // A change without a difference is a fencing that has already been lifted.
    private static bool WasFenced(BrokerRegistration before, BrokerRegistration after) =>
        before.IsActive && (after.IsFenced || after == before);

    private void Disconnect(Predicate<Channel> isAffected)
    {
        List<Channel> affected;
        lock (_lock)
        {
            affected = _channels.FindAll(isAffected);
        }

        affected.ForEach(static channel => channel.Disconnect());
    }

    private sealed class Transport(BrokerConnections owner, ITransport inner, bool leadsToBrokers) : ITransport
    {
        public IRpcChannel Open(PeerEndpoint target, string purpose)
        {
            Channel channel = new(owner, inner.Open(target, purpose), leadsToBrokers);
            lock (owner._lock)
            {
                owner._channels.Add(channel);
            }

            return channel;
        }
    }

    private sealed class Channel(BrokerConnections owner, IRpcChannel inner, bool leadsToBroker) : IRpcChannel
    {
        public bool LeadsToBroker => leadsToBroker;

        public PeerEndpoint Target => inner.Target;

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
            inner.Send(request, maxVersion, timeout, completion);

        public void Disconnect() => inner.Disconnect();

        public void Dispose()
        {
            lock (owner._lock)
            {
                owner._channels.Remove(this);
            }

            inner.Dispose();
        }
    }
}
