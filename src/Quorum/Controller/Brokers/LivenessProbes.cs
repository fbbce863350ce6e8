using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Finds out whether a broker's process is dead, by opening a connection to its listener (a probe).</summary>
/// <remarks>
/// <para>A refused connection alone proves nothing, because Kafka's controllers need no route to the brokers, and a
/// firewall may always refuse them. So when a broker registers, this class searches its listeners for an address that
/// accepts a connection. Only a later refusal at that address counts, and only while <see cref="EarlyFencing"/> sees
/// the other signs of death.</para>
/// <para>Standby controllers search for the addresses too, so that they can judge as soon as they are elected. Belongs
/// to the controller's strand; the callbacks run on it. See docs/internals/quorum.md.</para>
/// </remarks>
/// <param name="mayBeDead">Tests if all other signs of a broker's death are present.</param>
/// <param name="refused">Receives the id of a broker that is found dead.</param>
internal sealed class LivenessProbes(
    ControllerOptions options,
    ITransport transport,
    TimeProvider time,
    Strand strand,
    Func<BrokerRegistration, bool> mayBeDead,
    Action<int> refused)
{
    private const int LongestRetryMs = 1000;
    private const int LongestSearchPauseMs = 60_000;
    private const int PausesPerTimeout = 8;

    private readonly SortedDictionary<int, Life> _lives = [];
    private ClusterImage _cluster = ClusterImage.Empty;
    private bool _isStopped;

    /// <summary>Looks for an address of each new broker process.</summary>
    public void OnImage(ClusterImage cluster)
    {
        if (_isStopped || ReferenceEquals(cluster, _cluster))
        {
            return;
        }

        _cluster = cluster;
        Forget(life => cluster.Broker(life.Broker.Id)?.Epoch != life.Broker.Epoch);
        foreach (BrokerRegistration broker in cluster.Brokers.Values.Where(broker => broker.Id != options.NodeId))
        {
            Life? life = _lives.GetValueOrDefault(broker.Id);
            if (life?.Broker != broker)
            {
                _lives[broker.Id] = life ??= new Life(broker);
                life.Broker = broker;
                Restart(life);
            }
        }
    }

    /// <summary>Probes the brokers that may be dead.</summary>
    public void Check()
    {
        foreach (Life life in _lives.Values.Where(life => life.Address is not null).ToArray())
        {
            Restart(life);
        }
    }

    public void Stop()
    {
        _isStopped = true;
        Forget(static _ => true);
    }

    private void Forget(Func<Life, bool> isOver)
    {
        foreach (Life life in _lives.Values.Where(isOver).ToArray())
        {
            life.Timer?.Dispose();
            _lives.Remove(life.Broker.Id);
        }
    }

    private bool IsCurrent(Life life) => _lives.GetValueOrDefault(life.Broker.Id) == life;

    private void Restart(Life life)
    {
        life.PauseMs = ControllerOptions.ProbeRetryMs;
        Continue(life);
    }

    private void Continue(Life life)
    {
        life.Timer?.Dispose();
        if (life.IsProbing || !IsCurrent(life))
        {
            return;
        }

        if (life.Address is not { } address)
        {
            Search(life, new Queue<PeerEndpoint>(AddressesOf(life.Broker)));
        }
        else if (mayBeDead(life.Broker))
        {
            Send(life, address, status => Judge(life, status));
        }
    }

    // An address that several brokers advertise, such as localhost:9092, leads to one of them at most, so it is
    // skipped. The inter-broker listener is tried first.
    private IEnumerable<PeerEndpoint> AddressesOf(BrokerRegistration broker) =>
        from listener in broker.Listeners
        let address = new PeerEndpoint(broker.Id, listener.Value.Host, listener.Value.Port)
        where !_cluster.Brokers.Values.Any(other => other.Id != broker.Id && !other.IsFenced
            && other.Listeners.Values.Any(same => same.Host == address.Host && same.Port == address.Port))
        orderby listener.Key != options.InterBrokerListenerName, address.Host is "localhost" or "127.0.0.1"
        select address;

    private void Search(Life life, Queue<PeerEndpoint> addresses)
    {
        if (addresses.TryDequeue(out PeerEndpoint address))
        {
            Send(life, address, status =>
            {
                if (status == RpcStatus.Ok)
                {
                    life.Address = address;
                    Restart(life);
                }
                else
                {
                    Search(life, addresses);
                }
            });
        }
        else if (!life.Broker.IsFenced)
        {
            Pause(life, LongestSearchPauseMs);
        }
    }

    private void Judge(Life life, RpcStatus status)
    {
        if (!mayBeDead(life.Broker))
        {
            return;
        }

        if (status == RpcStatus.Refused)
        {
            refused(life.Broker.Id);
        }
        else
        {
            Pause(life, LongestRetryMs); // A dying process can still accept a connection.
        }
    }

    private void Send(Life life, PeerEndpoint address, Action<RpcStatus> next)
    {
        life.IsProbing = true;

        // The timeout grows with the pause between probes, so that even a slow DNS lookup completes in some attempt.
        TimeSpan timeout =
            TimeSpan.FromMilliseconds(ControllerOptions.ProbeTimeoutMs + (PausesPerTimeout * life.PauseMs));
        transport.Probe(address, timeout, status => strand.Post(() =>
        {
            life.IsProbing = false;
            if (IsCurrent(life))
            {
                next(status);
            }
        }));
    }

    private void Pause(Life life, int longestMs)
    {
        life.Timer = time.CreateTimer(
            _ => strand.Post(() => Continue(life)), null, TimeSpan.FromMilliseconds(life.PauseMs),
            Timeout.InfiniteTimeSpan);
        life.PauseMs = Math.Min(2 * life.PauseMs, longestMs);
    }

    /// <summary>One process of a broker, which its epoch identifies.</summary>
    private sealed class Life(BrokerRegistration broker)
    {
        public BrokerRegistration Broker { get; set; } = broker;

        /// <summary>The address that has accepted a connection.</summary>
        public PeerEndpoint? Address { get; set; }

        public bool IsProbing { get; set; }

        public int PauseMs { get; set; }

        public ITimer? Timer { get; set; }
    }
}
