using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Simulation.Network;

/// <summary>A TCP connection. Frames stay in order and can be delayed, but are not lost while it is open.</summary>
internal sealed class SimConnection
{
    private readonly SimNetwork _network;
    private readonly SimHost _client;
    private readonly SimHost _server;
    private readonly SimContext _clientLife;
    private readonly ISimClientEnd _end;
    private readonly Direction _toServer;
    private readonly Direction _toClient;
    private readonly int _port;
    private SimContext? _serverLife;
    private ISimSession? _session;
    private bool _isMade; // the handshake takes a round trip
    private bool _isHalfOpen; // one end is gone, and the other has not been told
    private bool _clientClosed;
    private bool _serverClosed;

    public SimConnection(SimNetwork network, SimHost client, SimHost server, int port, ISimClientEnd end)
    {
        _network = network;
        _client = client;
        _server = server;
        _clientLife = client.Life!;
        _end = end;
        _port = port;
        _toServer = new Direction(this, client.Id, server.Id);
        _toClient = new Direction(this, server.Id, client.Id);
        client.Connections.Add(this);
        _toServer.Add(Arrive);
    }

    public bool LeadsTo(SimHost server, int port) => ReferenceEquals(server, _server) && port == _port;

    /// <summary>Sends a frame to the server; it may arrive even if this end closes meanwhile.</summary>
    public void Send(byte[] frame)
    {
        if (_clientClosed || _clientLife.IsFrozen)
        {
            return;
        }

        if (_network.DrawBreak(_client.Id, _server.Id))
        {
            Break();
            return;
        }

        _toServer.Add(() => Deliver(frame));
    }

    /// <summary>Closes the client side. The server sees the close after all earlier frames.</summary>
    public void CloseByClient()
    {
        if (!_clientClosed)
        {
            _clientClosed = true;
            _client.Connections.Remove(this);
            _toServer.Add(EndSession);
        }
    }

    /// <summary>Handles the death of one end. Frames in flight can be lost.</summary>
    /// <param name="isSilent">True if the other end gets no close.</param>
    public void LoseEnd(SimHost host, bool isSilent)
    {
        if (isSilent)
        {
            _isHalfOpen = true;
            _clientClosed |= ReferenceEquals(host, _client);
            _serverClosed |= ReferenceEquals(host, _server);
            (ReferenceEquals(host, _client) ? _toServer : _toClient).Clear();
            return;
        }

        if (ReferenceEquals(host, _client) && !_clientClosed)
        {
            _clientClosed = true;
            if (_network.Rng.Below(2) == 0)
            {
                _toServer.Clear();
            }

            _toServer.Add(EndSession);
        }

        if (ReferenceEquals(host, _server) && _serverLife is not null && !_serverClosed)
        {
            _serverClosed = true;
            if (_network.Rng.Below(2) == 0)
            {
                _toClient.Clear();
            }

            _toClient.Add(() => EndClient(refused: false));
        }
    }

    private void Arrive()
    {
        _isMade = true;
        if (!_server.IsUp || !_server.Listeners.TryGetValue(_port, out ISimListener? listener)
            || _network.IsRejected(_client.Id, _server.Id, _port))
        {
            _serverClosed = true;
            _toClient.Add(() => EndClient(refused: true));
            return;
        }

        SimContext life = _serverLife = _server.Life!;
        _server.Connections.Add(this);
        InContext(life, () => _session = listener.Accept(Respond, CloseByServer));
    }

    private void Deliver(byte[] frame)
    {
        if (_serverLife is not null && (_isHalfOpen || _network.IsRejected(_client.Id, _server.Id, _port)))
        {
            _isHalfOpen = true;
            _toClient.Add(() => EndClient(refused: false));
        }
        else if (_serverLife is { } life && !_serverClosed)
        {
            _network.Scheduler.Trace.Mix(frame);
            InContext(life, () => _session!.Receive(frame));
        }
    }

    private void Respond(byte[] frame)
    {
        if (_serverClosed || _serverLife!.IsFrozen || !_serverLife.IsAlive)
        {
            return;
        }

        if (_network.DrawBreak(_server.Id, _client.Id) || _network.DrawLostResponse(_client.Id, _server.Id))
        {
            Break();
            return;
        }

        _toClient.Add(() =>
        {
            if (!_clientClosed)
            {
                _network.Scheduler.Trace.Mix(frame);
                InContext(_clientLife, () => _end.Receive(frame));
            }
            else if (_isHalfOpen)
            {
                _toServer.Add(EndSession);
            }
        });
    }

    private void CloseByServer()
    {
        if (!_serverClosed)
        {
            _serverClosed = true;
            _server.Connections.Remove(this);
            _toClient.Add(() => EndClient(refused: false));
        }
    }

    /// <summary>Breaks the connection in mid-frame and notifies both ends. The partial frame and all later ones are
    /// dropped, as FrameReaderTests verifies for real connections.</summary>
    public void Break()
    {
        _toServer.Cut();
        _toClient.Cut();
        _toServer.Add(EndSession);
        _toClient.Add(() => EndClient(refused: false));
    }

    private void EndSession()
    {
        if (_serverLife is { } life && !_serverClosed)
        {
            _serverClosed = true;
            _server.Connections.Remove(this);
            InContext(life, () => _session!.Closed());
        }
    }

    private void EndClient(bool refused)
    {
        if (!_clientClosed)
        {
            _clientClosed = true;
            _client.Connections.Remove(this);
            InContext(_clientLife, () => _end.Closed(refused));
        }
    }

    private void InContext(SimContext context, Action action) =>
        _network.Scheduler.Schedule(context, TimeSpan.Zero, action);

    /// <summary>The frames in flight in one direction, delivered in order.</summary>
    private sealed class Direction(SimConnection connection, int from, int to)
    {
        private const int RetryMs = 200;
        private const int HandshakeRetryMs = 1000;
        private const int MaxDoublings = 6;
        private readonly Queue<(long AtTicks, Action Arrive)> _frames = new();
        private long _lastTicks;
        private int _generation;
        private int _retries;
        private bool _scheduled;

        public void Add(Action arrive)
        {
            SimScheduler scheduler = connection._network.Scheduler;
            long at = scheduler.NowTicks + connection._network.DrawDelayTicks(from, to);
            _lastTicks = Math.Max(_lastTicks, at);
            _frames.Enqueue((_lastTicks, arrive));
            ScheduleNext();
        }

        /// <summary>Keeps only a random prefix of the frames in flight.</summary>
        public void Cut()
        {
            int kept = connection._network.Rng.Below(_frames.Count + 1);
            if (kept == 0)
            {
                Clear();
                return;
            }

            (long AtTicks, Action Arrive)[] first = [.. _frames.Take(kept)];
            _frames.Clear();
            Array.ForEach(first, _frames.Enqueue);
        }

        public void Clear()
        {
            _frames.Clear();
            _generation++;
            _scheduled = false;
        }

        private void ScheduleNext(long minDelayTicks = 0)
        {
            if (_scheduled || !_frames.TryPeek(out (long AtTicks, Action Arrive) next))
            {
                return;
            }

            SimScheduler scheduler = connection._network.Scheduler;
            _scheduled = true;
            int generation = _generation;
            long delay = Math.Max(minDelayTicks, next.AtTicks - scheduler.NowTicks);
            scheduler.Schedule(scheduler.World, TimeSpan.FromTicks(Math.Max(0, delay)), () => Pump(generation));
        }

        private void Pump(int generation)
        {
            if (generation != _generation)
            {
                return;
            }

            _scheduled = false;
            SimNetwork network = connection._network;
            if (network.IsBlocked(from, to, connection._port)
                || (!connection._isMade && network.IsBlocked(to, from, connection._port)))
            {
                int pauseMs = connection._isMade ? RetryMs << Math.Min(_retries++, MaxDoublings) : HandshakeRetryMs;
                ScheduleNext((network.HasTcpPauses ? pauseMs : RetryMs) * TimeSpan.TicksPerMillisecond);
                return;
            }

            _retries = 0;
            _frames.Dequeue().Arrive();
            ScheduleNext();
        }
    }
}
