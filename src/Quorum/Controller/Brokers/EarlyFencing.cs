using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Decides which brokers are fenced before their session expires. Belongs to the controller's strand.
/// </summary>
/// <remarks>
/// <para>Kafka waits for the whole session of a crashed broker, by default 9 seconds, and its partitions have no
/// working leader for that long. This class ends the session early in two cases.</para>
/// <para>A broker is dead if its heartbeat connection has closed, the voters have lost its pulse connections, and its
/// listener refuses a new connection (<see cref="LivenessProbes"/>). A killed process shows all three signs at once. A
/// firewall can imitate a single sign, so one is not enough.</para>
/// <para>A broker is silent if a majority of the voters no longer gets its pulses, the heartbeats that each node sends
/// eight times a second. That happens after a power loss or in a network partition. A silent broker may still serve
/// clients, so it is fenced only if others can take over (<see cref="Successors"/>). While most brokers are silent
/// together, the fault probably lies with the network or the voters, and none is fenced for its silence. See
/// docs/internals/quorum.md.</para>
/// </remarks>
internal sealed class EarlyFencing
{
    private readonly ControllerState _state;
    private readonly BrokerSessions _sessions;
    private readonly Func<bool> _isActive;
    private readonly Action<int, string, IReadOnlyCollection<int>> _fence;

    // The nodes that still have their pulse connections to the voters. None of them counts as dead.
    private IReadOnlyCollection<int> _running = [];

    /// <param name="fence">Receives the broker, the reason, and the brokers that should not take over.</param>
    public EarlyFencing(
        ControllerState state, BrokerSessions sessions, ITransport transport, TimeProvider time, Strand strand,
        Func<bool> isActive, Action<int, string, IReadOnlyCollection<int>> fence)
    {
        _state = state;
        _sessions = sessions;
        _isActive = isActive;
        _fence = fence;
        Probes = new LivenessProbes(
            state.Options, transport, time, strand, MayBeDead,
            brokerId => fence(brokerId, "its connections have closed, and its listener refused the connection", []));
    }

    public LivenessProbes Probes { get; }

    public void OnConnectionClosed(long connectionId)
    {
        if (_sessions.Disconnect(connectionId))
        {
            Probes.Check();
        }
    }

    public void OnRunning(IReadOnlyCollection<int> nodes)
    {
        _running = nodes;
        Probes.Check();
    }

    public void OnSilent(SilentNode node)
    {
        if (!_isActive() || !_sessions.Confirms(node) || _state.Image.Cluster.Broker(node.NodeId) is not { } broker)
        {
            return;
        }

        if (!broker.IsFenced && (node.IsOneOfMany || !Successors.Exist(_state, broker.Id, node.Unheard)))
        {
            return;
        }

        // A machine without power closes no connection. Its next process must not wait for this session.
        _sessions.Find(broker.Id)!.ConnectionId = null;
        _fence(
            broker.Id, "a majority of the controllers has not heard it within kraftsharp.silence.timeout.ms",
            node.Unheard);
    }

    private bool MayBeDead(BrokerRegistration broker) => _isActive()
        && _state.Image.Cluster.Broker(broker.Id) is { IsFenced: false } latest && latest.Epoch == broker.Epoch
        && _sessions.Find(broker.Id)?.ConnectionId is null && !_running.Contains(broker.Id);
}
