using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Unit.Broker.Network;

/// <summary>The setup of a connection between nodes has its own limit (KIP-601).</summary>
public sealed class ChannelSetupTests : ILogger
{
    private readonly ManualTime _time = new();
    private readonly List<Session> _sessions = [];
    private readonly List<RpcStatus> _results = [];
    private readonly List<string> _lines = [];
    private readonly SocketTransport _transport;

    public ChannelSetupTests() => _transport = new SocketTransport("node", _time, this)
    {
        NewSession = (_, setup) =>
        {
            _sessions.Add(new Session(setup));
            return _sessions[^1];
        },
        Defer = static work => work(),
    };

    [Fact]
    public void Request_ExpiresDuringTheSetup_ConnectionServesTheNextForItsWholeTimeout()
    {
        using PeerSocketChannel channel = Open();
        SendAndWait(channel, 3000);
        SendAndWait(channel, 1900);

        channel.OnWritable(Assert.Single(_sessions), isNew: true);
        Wait(1900);

        Assert.Equal([RpcStatus.TimedOut], _results);
        Assert.Equal((1, false), (_sessions[0].Calls, _sessions[0].IsClosed));
        Wait(100);
        Assert.True(_sessions[0].IsClosed);
    }

    [Fact]
    public void Setup_NeverEnds_IsRetriedWithADoubledLimitAndLoggedOnceAMinute()
    {
        using PeerSocketChannel channel = Open();
        foreach (int limitMs in (int[])[10_000, 20_000, 30_000, 30_000])
        {
            SendAndWait(channel, limitMs - 100);
            Assert.False(_sessions[^1].IsClosed);
            Wait(100);
            Assert.True(_sessions[^1].IsClosed);
        }

        Assert.Equal(2, _lines.Count(line => line.Contains("no connection", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(SetupStep.Lookup, "name lookup")]
    [InlineData(SetupStep.Tls, "TLS")]
    [InlineData(SetupStep.Login, "authentication")]
    public void Setup_IsSlowOnSeveralChannels_NamesTheStepOnce(SetupStep step, string name)
    {
        for (int i = 0; i < 3; i++)
        {
            using PeerSocketChannel channel = Open();
            SendAndWait(channel, 100);
            _sessions[^1].Setup.Enter(step);
            Wait(5000);
            channel.OnWritable(_sessions[^1], isNew: true);
        }

        Assert.Contains(name, Assert.Single(_lines), StringComparison.Ordinal);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines.Add(formatter(state, exception));

    private PeerSocketChannel Open() => (PeerSocketChannel)_transport.Open(new PeerEndpoint(1, "peer", 1), "test");

    private void SendAndWait(PeerSocketChannel channel, int ms)
    {
        channel.Send(new ApiVersionsRequest(), 0, TimeSpan.FromSeconds(2), result => _results.Add(result.Status));
        Wait(ms);
    }

    private void Wait(int ms)
    {
        for (int left = ms; left > 0; left -= 100)
        {
            _time.Advance(100);
        }
    }

    private sealed class Session(SetupProgress setup) : IChannelSession
    {
        public SetupProgress Setup => setup;

        public int Calls { get; private set; }

        public bool IsClosed { get; private set; }

        public bool IsWritable { get; set; }

        public bool IsExpiring => false;

        public bool TryAdd(OutgoingCall call) => ++Calls > 0;

        public Task FlushAsync() => Task.CompletedTask;

        public Task RunAsync() => Task.CompletedTask;

        public void Dispose() => IsClosed = true;
    }
}
