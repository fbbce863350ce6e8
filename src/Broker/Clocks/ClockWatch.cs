using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Clocks;

/// <summary>Asks the other nodes for their time, and gives the readings to <see cref="Clock"/>. Thread-safe.</summary>
/// <remarks>Pulses cannot carry the time: they reach only voters, and some of Kafka's keys turn them off.</remarks>
internal sealed class ClockWatch(int maxSkewMs, PeerNodes nodes, IQuorum quorum, TimeProvider machine, ILogger logger)
    : IMetadataSubscriber, IDisposable
{
    // Five minutes. A node that is gone for good must not stop the retention of the others for good.
    private const int MaxSilentRounds = 150;

    // The first version of ApiVersions with tagged fields.
    private const short Version = 3;

    // In the year 8307, so that a reading stays within the range of a date.
    private const long MaxTimeMs = 200_000_000_000_000;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly SortedList<int, Peer> _peers = [];
    private ClusterImage? _cluster;
    private VoterSet _voters = VoterSet.Empty;
    private WrongClock[] _suspects = [];
    private volatile WrongClock[] _wrong = [];
    private ITimer? _timer;
    private bool _isDisposed;

    public CheckedClock Clock { get; } = new(machine);

    /// <summary>The clocks that were wrong in the last two rounds. One round is normal after a sleep.</summary>
    public IReadOnlyList<WrongClock> Wrong => _wrong;

    public void Serve(OwnHandlers handlers)
    {
        foreach (ListenerKind kind in (ListenerKind[])[ListenerKind.Broker, ListenerKind.Controller])
        {
            handlers.Serve(kind, OwnMessages.Clock, (_, _) => Task.FromResult<long?>(machine.WallClockMs()));
        }
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        lock (_lock)
        {
            VoterSet voters = quorum.Voters;
            if (!_isDisposed && !(ReferenceEquals(image.Cluster, _cluster) && ReferenceEquals(voters, _voters)))
            {
                (_cluster, _voters) = (image.Cluster, voters);
                _timer ??= machine.CreateTimer(_ => RunRound(), null, Period, Period);
                Connect(nodes.In(_cluster, voters));
                Publish();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
            Connect([]);
        }
    }

    private void Connect(Dictionary<int, (PeerEndpoint Endpoint, ITransport Transport)> wanted)
    {
        foreach ((int id, Peer peer) in _peers.ToArray())
        {
            if (wanted.GetValueOrDefault(id).Endpoint != peer.Channel.Target)
            {
                _peers.Remove(id);
                peer.Channel.Dispose();
            }
        }

        foreach ((int id, (PeerEndpoint endpoint, ITransport transport)) in wanted)
        {
            if (!_peers.ContainsKey(id))
            {
                _peers.Add(id, new Peer(transport.Open(endpoint, "clock")));
                Ask(_peers[id]);
            }
        }
    }

    private void RunRound()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            foreach (Peer peer in _peers.Values)
            {
                // A node that is cut off itself keeps its readings, or it would become its own majority.
                peer.SilentRounds += quorum.HasWorkingLeader ? 1 : 0;
                Ask(peer);
            }

            Publish();
            Report(Clock.Readings?.FindWrong(quorum.NodeId, machine.WallClockMs() - machine.MonotonicMs()) ?? []);
        }
    }

    private void Ask(Peer peer)
    {
        if (!peer.IsAsked)
        {
            peer.IsAsked = true;
            ApiVersionsRequest request = new()
            {
                ClientSoftwareName = "kraftsharp",
                ClientSoftwareVersion = "unknown",
                UnknownTags = OwnMessages.Clock.ToFields(true),
            };
            peer.Channel.Send(request, Version, RequestTimeout, result => OnResult(peer, result));
        }
    }

    private void OnResult(Peer peer, RpcResult result)
    {
        using (result)
        {
            lock (_lock)
            {
                peer.IsAsked = false;
                if (!_isDisposed && result.Response is { } response)
                {
                    long? timeMs = OwnMessages.Clock.Response.Read(response.UnknownTags);
                    peer.BaseMs = timeMs is { } ms ? Math.Clamp(ms, 0, MaxTimeMs) - machine.MonotonicMs() : null;
                    (peer.SendsNoTime, peer.SilentRounds) = (timeMs is null, 0);
                    Publish();
                }
            }
        }
    }

    private void Publish()
    {
        Peer[] counted =
            [.. _peers.Values.Where(static peer => !peer.SendsNoTime && peer.SilentRounds <= MaxSilentRounds)];
        (int, long)[] heard =
        [
            .. from peer in counted
               where peer.BaseMs is not null
               select (peer.Channel.Target.NodeId, peer.BaseMs!.Value),
        ];
        Clock.Readings = _voters.Count == 0 ? null : new ClockReadings(heard, counted.Length - heard.Length, maxSkewMs);
    }

    private void Report(WrongClock[] suspects)
    {
        int self = quorum.NodeId;
        bool wasWrong = _wrong.Any(one => one.Node == self);
        _wrong = Array.FindAll(suspects, one => _suspects.Any(earlier => earlier.Node == one.Node));
        _suspects = suspects;
        WrongClock? own = Array.Find(_wrong, one => one.Node == self);
        if (own is not null && !wasWrong)
        {
            BrokerLogMessages.ClockIsWrong(logger, self, own.OtherNode, own.AheadMs / 1000);
        }
        else if (own is null && wasWrong)
        {
            BrokerLogMessages.ClockIsRight(logger, self);
        }
    }

    private sealed class Peer(IRpcChannel channel)
    {
        public IRpcChannel Channel => channel;

        public long? BaseMs { get; set; }

        /// <summary>True for Apache Kafka, an older release, and a node that compares no clocks.</summary>
        public bool SendsNoTime { get; set; }

        public int SilentRounds { get; set; }

        public bool IsAsked { get; set; }
    }
}
