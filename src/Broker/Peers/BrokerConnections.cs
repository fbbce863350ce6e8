using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Peers;

/// <summary>The connections of a node to brokers, one for each broker and purpose. Thread-safe.</summary>
/// <remarks>When a broker loses power or the network is cut, no connection is closed, and TCP's retries are soon many
/// seconds apart. Requests would wait on such a connection long after the broker is back. So this class closes the
/// connections to a broker that was fenced or has registered again, and all of them if this broker was fenced. The
/// requests in flight fail, and their senders repeat them on new connections. See "Calls to other brokers" in
/// docs/internals/broker.md.</remarks>
/// <param name="listener">The listener for connections between brokers.</param>
internal sealed class BrokerConnections(int brokerId, string listener, ITransport transport, Func<MetadataImage> image)
    : IMetadataSubscriber
{
    private readonly Lock _lock = new();
    private readonly List<Channel> _channels = [];
    private readonly Dictionary<(int Broker, string Purpose), IRpcChannel> _shared = [];
    private ClusterImage _cluster = ClusterImage.Empty;

    public MetadataImage Image => image();

    public ThreadSwitch OtherThread { get; init; }

    public required TimeProvider Time { get; init; }

    public bool IsClosed { get; private set; }

    /// <summary>Wraps a transport, so that this class also disconnects its channels after a fencing. Whoever opens such
    /// a channel must still dispose it.</summary>
    public ITransport Track(ITransport inner, bool leadsToBrokers) => new Transport(this, inner, leadsToBrokers);

    /// <summary>Returns the channel to a broker's current address, or null if it has none. Do not dispose it.</summary>
    public IRpcChannel? ChannelTo(int broker, string purpose)
    {
        lock (_lock)
        {
            if (IsClosed || Image.Cluster.Broker(broker)?.Listeners.GetValueOrDefault(listener) is not { } address)
            {
                return null;
            }

            PeerEndpoint target = new(broker, address.Host, address.Port);
            if (!_shared.TryGetValue((broker, purpose), out IRpcChannel? channel) || channel.Target != target)
            {
                channel?.Dispose();
                channel = _shared[(broker, purpose)] = Track(transport, leadsToBrokers: true).Open(target, purpose);
            }

            return channel;
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            IsClosed = true;
            foreach (IRpcChannel channel in _shared.Values)
            {
                channel.Dispose();
            }
        }
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        foreach (int id in delta.ChangedBrokers)
        {
            if (_cluster.Broker(id) is not { } before)
            {
                continue;
            }

            BrokerRegistration? after = image.Cluster.Broker(id);
            bool hasStopped = before is { InControlledShutdown: true, IsFenced: false } && after is { IsFenced: true };
            if (id != brokerId && (after?.Epoch != before.Epoch || WasFenced(before, after) || hasStopped))
            {
                Disconnect(channel => channel.LeadsTo(id));
            }
            else if (id == brokerId && after?.Epoch == before.Epoch && WasFenced(before, after))
            {
                Disconnect(channel => !channel.LeadsTo(brokerId));
            }
        }

        _cluster = image.Cluster;
    }

    // One update of the metadata can cover both a fencing and its end. The broker is then listed as changed, although
    // its registration is the same.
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
            IRpcChannel opened = inner.Open(target, purpose);
            opened = purpose == ForwardingChannel.Purpose ? new ForwardingChannel(opened, owner.Time) : opened;
            Channel channel = new(owner, opened, leadsToBrokers);
            lock (owner._lock)
            {
                owner._channels.Add(channel);
            }

            return channel;
        }
    }

    private sealed class Channel(BrokerConnections owner, IRpcChannel inner, bool leadsToBroker) : IRpcChannel
    {
        public PeerEndpoint Target => inner.Target;

        public bool LeadsTo(int broker) => leadsToBroker && Target.NodeId == broker;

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
