using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Broker.Liveness;

/// <summary>Finds the nodes that have stopped responding, much sooner than Kafka's timeouts do.</summary>
/// <remarks>
/// <para>A machine that loses power or its network closes no connection. Kafka notices that only when the broker's
/// session expires, after 9 s, and the partitions that it led take no writes until then. So each node exchanges a small
/// heartbeat, a <see cref="Pulse"/>, with each voter on every tick, eight times a second by default. A node that a
/// majority of the voters has not heard for eight ticks is silent. The controller then fences its broker, and the
/// quorum replaces it if it led.</para>
/// <para>A wrong suspicion moves leaders, so one voter's word is never enough (<see cref="PulseTable"/>), and a node
/// under load asks for more time (<see cref="SilenceTimeout"/>). The detector also reports which nodes certainly run,
/// and when the voters last heard this node, for the <c>LeaderLease</c>.</para>
/// <para>It has its own strand and connections, and never waits for a disk, so a busy node still sends pulses. See
/// "Unresponsive nodes" in docs/internals/quorum.md.</para>
/// </remarks>
internal sealed class SilenceDetector : IDisposable
{
    private const int SingleVoterTickMs = 2000;

    private readonly string _clusterId;
    private readonly LivenessServices _services;
    private readonly SilenceTimeout _timeout;
    private readonly PulseTable _table;
    private readonly Strand _strand;
    private readonly Strand _reports;
    private readonly SortedList<int, PulseLink> _links = [];
    private ITimer? _timer;
    private VoterSet? _voters;
    private int[] _running = [];
    private (Action Done, long DeadlineMs)? _announcement;
    private long _dueMs;
    private bool _isDisposed;

    public SilenceDetector(int timeoutMs, string clusterId, LivenessServices services, Action<Exception> onFatalError)
    {
        _clusterId = clusterId;
        _services = services;
        _timeout = new SilenceTimeout(timeoutMs);
        _table = new PulseTable(NodeId, _timeout);
        _strand = new Strand { OnFatalError = onFatalError };
        _reports = new Strand { OnFatalError = onFatalError, Dispatcher = services.Offload };
    }

    private int NodeId => _services.Quorum.NodeId;

    public void Start() => _strand.Post(() =>
    {
        if (!_isDisposed)
        {
            _ = _services.GcPauseMs(); // the pauses of the start predict no later ones
            _timer = _services.Time.CreateTimer(
                _ => _strand.Post(Tick), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Arm(_timeout.TickMs);
        }
    });

    /// <summary>Sends a pulse to each voter now. Calls back when all have responded or failed, at the latest after the
    /// timeout. Any thread.</summary>
    public void Announce(Action done) => _strand.Post(() =>
    {
        if (_isDisposed)
        {
            return;
        }

        FollowVoters();
        var own = _announcement = (done, _services.Time.MonotonicMs() + _timeout.CurrentMs);
        int pending = _links.Count;
        EndAnnouncementIf(pending == 0);
        foreach (PulseLink link in _links.Values)
        {
            link.SendNow(NewRequest(), () => EndAnnouncementIf(--pending == 0 && _announcement == own));
        }
    });

    /// <summary>Returns a handler that responds to pulses, and passes other requests to the quorum.</summary>
    public IRequestHandler Before(IRequestHandler quorum) => new Handler(this, quorum);

    /// <summary>Notes the end of an incoming connection. If a node sent its pulses on it, the other voters are told at
    /// once. Any thread.</summary>
    public void ConnectionClosed(long connectionId) => _strand.Post(() =>
    {
        if (!_isDisposed && _table.OnClosed(connectionId))
        {
            OnLost();
        }
    });

    public void Dispose() => _strand.Post(() =>
    {
        _isDisposed = true;
        _timer?.Dispose();
        Connect([]);
    });

    private void Tick()
    {
        if (_isDisposed)
        {
            return;
        }

        _timeout.OnTick(_services.Time.MonotonicMs() - _dueMs, _services.GcPauseMs());
        _table.IsBroker = _services.BrokerEpoch() >= 0;
        _table.Tick();
        VoterSet voters = FollowVoters();
        EndAnnouncementIf(_services.Time.MonotonicMs() >= _announcement?.DeadlineMs);

        // Between two voters, one exchange carries both pulses, so the one with the higher id may rest. It does not
        // rest while a node is missing, because that news must not wait for the other voter's tick.
        BeginQuorumEpochRequest? request = null;
        bool hearsAll = _table.HearsAll;
        foreach (PulseLink link in _links.Values)
        {
            link.OnTick(() => request ??= NewRequest(), mayRest: hearsAll && link.Target.NodeId < NodeId);
        }

        Report();
        Arm(voters.Count == 1 ? Math.Max(SingleVoterTickMs, _timeout.TickMs) : _timeout.TickMs);
    }

    private void EndAnnouncementIf(bool isOver)
    {
        if (isOver && _announcement is { Done: var done })
        {
            _announcement = null;
            _reports.Post(done);
        }
    }

    private VoterSet FollowVoters()
    {
        VoterSet voters = _services.Quorum.Voters;
        if (!ReferenceEquals(voters, _voters))
        {
            _voters = voters;
            Connect(voters.Count == 1 ? [] : [.. voters.All.Where(voter => voter.Id != NodeId)
                .Select(static voter => voter.Endpoint with { NodeId = voter.Id })]);
        }

        return voters;
    }

    private void Arm(int delayMs)
    {
        _dueMs = _services.Time.MonotonicMs() + delayMs;
        _timer!.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
    }

    private void Connect(List<PeerEndpoint> voters)
    {
        foreach (PulseLink link in _links.Values.Where(link => !voters.Contains(link.Target)).ToArray())
        {
            _links.Remove(link.Target.NodeId);
            link.Dispose();
        }

        foreach (PeerEndpoint voter in voters.Where(voter => !_links.ContainsKey(voter.NodeId)))
        {
            IRpcChannel channel = _services.Transport.Open(voter, "pulse");
            _links.Add(voter.NodeId, new PulseLink(channel, _strand, _services.Time, OnResponse));
        }
    }

    private BeginQuorumEpochRequest NewRequest() => new() { ClusterId = _clusterId, UnknownTags = OwnPulse() };

    // A node without links, as in a quorum of one voter, sends no regular pulses. So it names no epochs, or its silence
    // afterwards could get it replaced.
    private TaggedFields OwnPulse()
    {
        LeaderAndEpoch leader = _services.Quorum.Leader;
        return new Pulse(
            NodeId, _links.Count > 0 ? _services.BrokerEpoch() : -1,
            _links.Count > 0 && leader.IsLeader(NodeId) ? leader.Epoch : -1, _timeout.CurrentMs, _table.Suspects)
        {
            Connected = _table.Connected,
            Responded = [.. _links.Where(static link => link.Value.HasResponse).Select(static link => link.Key)],
        }.ToFields();
    }

    private void OnResponse(int voterId, Pulse? pulse)
    {
        if (pulse is not null)
        {
            OnPulse(pulse, connectionId: null);
        }
        else if (!_isDisposed && _table.OnFailed(voterId))
        {
            OnLost();
        }
    }

    // Tells the voters at once that a node's connections have closed. They need each other's reports to replace a
    // killed node, and waiting for the next tick would delay that.
    private void OnLost()
    {
        BeginQuorumEpochRequest request = NewRequest();
        foreach (PulseLink link in _links.Values)
        {
            link.Send(request);
        }

        Report();
    }

    private void OnPulse(Pulse pulse, long? connectionId)
    {
        if (_isDisposed || pulse.NodeId == NodeId)
        {
            return;
        }

        if (pulse.LeaderEpoch >= 0)
        {
            _services.OnLeader?.Invoke(new LeaderAndEpoch(pulse.NodeId, pulse.LeaderEpoch));
        }

        _links.GetValueOrDefault(pulse.NodeId)?.Resume();
        long silenceMs = _table.Add(pulse, _services.Time.MonotonicMs(), connectionId);
        if (silenceMs > Math.Max(pulse.TimeoutMs, _timeout.CurrentMs) / 2)
        {
            _services.Offload(() => BrokerLogMessages.SilenceEnded(_services.Logger, pulse.NodeId, silenceMs));
        }

        if (_links.ContainsKey(pulse.NodeId))
        {
            Report();
        }
    }

    private void Report()
    {
        VoterSet voters = _services.Quorum.Voters;
        _services.OnContact(ContactMs(voters), _timeout.CurrentMs);
        int[] running = _table.Running(voters);
        if (!running.SequenceEqual(_running))
        {
            _running = running;
            _reports.Post(() => _services.OnRunning(running));
        }

        foreach (SilentNode node in _table.Confirmed(voters))
        {
            _services.Offload(() => _services.OnSilent(node));
        }
    }

    private long? ContactMs(VoterSet voters) => _links.Values.Select(static link => link.ContactMs)
        .Where(static atMs => atMs is not null).Order().ElementAtOrDefault(PulseTable.Witnesses(voters) - 1);

    private sealed class Handler(SilenceDetector detector, IRequestHandler quorum) : IRequestHandler
    {
        public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
        {
            if (request is not BeginQuorumEpochRequest { Topics: [] } empty || empty.ClusterId != detector._clusterId
                || Pulse.Read(empty.UnknownTags) is not { } pulse)
            {
                return quorum.HandleAsync(context, request);
            }

            TaskCompletionSource<IApiMessage?> response = new();
            detector._strand.Post(() =>
            {
                detector._links.GetValueOrDefault(pulse.NodeId)
                    ?.OnRequest(context.ConnectionId, pulse.Responded.Contains(detector.NodeId));
                detector.OnPulse(pulse, context.ConnectionId);
                response.SetResult(new BeginQuorumEpochResponse { UnknownTags = detector.OwnPulse() });
            });
            return new ValueTask<IApiMessage?>(response.Task);
        }
    }
}
