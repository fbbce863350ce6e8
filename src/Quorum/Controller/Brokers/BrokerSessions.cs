using System.Collections.Immutable;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>The sessions of registered brokers, by id. A session is the time for which a broker's last heartbeat
/// counts.</summary>
/// <remarks>With the default timeout of 9 seconds, a broker that was last heard at second 100 is fenced at second 109.
/// Heartbeats are not written to the metadata log, so a newly elected controller knows of none, and gives every broker
/// a full timeout. A session also remembers the connection of its heartbeats, from which <see cref="EarlyFencing"/>
/// learns of a crash before the timeout. See docs/internals/quorum.md.</remarks>
internal sealed class BrokerSessions(int sessionTimeoutMs)
{
    private volatile ImmutableSortedDictionary<int, BrokerSession> _sessions =
        ImmutableSortedDictionary<int, BrokerSession>.Empty;

    /// <summary>Resets the sessions, which gives every broker a full session timeout.</summary>
    public void Activate(ClusterImage cluster, long nowMs) =>
        _sessions = cluster.Brokers.Values.ToImmutableSortedDictionary(
            broker => broker.Id, broker => new BrokerSession(broker.Id, broker.Epoch) { LastContactMs = nowMs });

    /// <summary>Renews a session before the heartbeat waits for the controller, because that wait is not the broker's
    /// silence. Any thread.</summary>
    public void OnArrival(int brokerId, long epoch, long nowMs)
    {
        if (Find(brokerId) is { } session && session.Epoch == epoch)
        {
            session.OnArrival(nowMs);
        }
    }

    public BrokerSession? Find(int brokerId) => _sessions.GetValueOrDefault(brokerId);

    /// <summary>Renews a broker's session and binds it to the connection.</summary>
    public BrokerSession Touch(int brokerId, long epoch, long connectionId, long nowMs)
    {
        if (!_sessions.TryGetValue(brokerId, out BrokerSession? session) || session.Epoch != epoch)
        {
            session = new BrokerSession(brokerId, epoch);
            _sessions = _sessions.SetItem(brokerId, session);
        }

        session.LastContactMs = nowMs;
        session.HasContact = true;
        session.ConnectionId = connectionId;
        return session;
    }

    public void Remove(int brokerId) => _sessions = _sessions.Remove(brokerId);

    /// <summary>True if the incarnation with this epoch is connected and its session has not expired.</summary>
    public bool IsAlive(int brokerId, long epoch, long nowMs) =>
        _sessions.TryGetValue(brokerId, out BrokerSession? session) && session.Epoch == epoch
        && session is { HasContact: true, ConnectionId: not null }
        && nowMs - session.LastHeardMs < sessionTimeoutMs;

    /// <summary>True if the process that the voters report as silent is the registered one, and no heartbeat
    /// contradicts the report.</summary>
    /// <remarks>A heartbeat contradicts it only if it has unfenced the broker since, or has arrived more than a silence
    /// timeout later. An earlier one proves little: a broker that no longer receives anything can still send a
    /// heartbeat.</remarks>
    public bool Confirms(SilentNode node) => Find(node.NodeId) is { } session && session.Epoch == node.BrokerEpoch
        && session.UnfencedMs <= node.SinceMs
        && !(session.HasContact && session.LastHeardMs - node.TimeoutMs > node.SinceMs);

    /// <summary>Unbinds the session of a closed connection. Returns false if there is none.</summary>
    public bool Disconnect(long connectionId)
    {
        BrokerSession? session = _sessions.Values.FirstOrDefault(session => session.ConnectionId == connectionId);
        session?.ConnectionId = null;
        return session is not null;
    }

    /// <summary>Returns the unfenced brokers whose sessions have expired.</summary>
    /// <remarks>The sequence is lazy on purpose. While the caller fences one broker, a heartbeat of the next can
    /// arrive, and that broker must then stay.</remarks>
    public IEnumerable<int> Expired(ClusterImage cluster, long nowMs) => Unfenced(cluster)
        .Where(session => nowMs - session.LastHeardMs >= sessionTimeoutMs).Select(session => session.BrokerId);

    /// <summary>Returns the earliest session deadline of the unfenced brokers.</summary>
    public long NextExpiryMs(ClusterImage cluster)
    {
        long next = long.MaxValue;
        foreach (BrokerSession session in Unfenced(cluster))
        {
            next = Math.Min(next, session.LastHeardMs + sessionTimeoutMs);
        }

        return next;
    }

    /// <summary>Returns the lowest metadata offset of the active brokers.</summary>
    public long LowestActiveOffset(ClusterImage cluster)
    {
        long lowest = long.MaxValue;
        foreach (BrokerSession session in Unfenced(cluster))
        {
            if (cluster.IsActive(session.BrokerId))
            {
                lowest = Math.Min(lowest, session.MetadataOffset);
            }
        }

        return lowest;
    }

    private IEnumerable<BrokerSession> Unfenced(ClusterImage cluster) =>
        _sessions.Values.Where(session => cluster.Broker(session.BrokerId) is { IsFenced: false });
}
