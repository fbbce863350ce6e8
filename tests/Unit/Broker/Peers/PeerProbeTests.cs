using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Broker.Peers;

public sealed class PeerProbeTests
{
    private readonly ManualTime _time = new();
    private readonly HeldChannel _channel = new();

    [Fact]
    public async Task Probe_NodeFallsSilent_ReportsItsLastResponseAndThenWaitsOnlyBriefly()
    {
        using PeerProbe probe = new(_channel, _time);
        _time.Advance(60_000);
        long heardMs = _time.WallClockMs();
        Assert.Null(await RespondAsync(probe, RpcStatus.Ok));

        foreach (TimeSpan wait in new[] { PeerProbe.Patience, PeerProbe.ShortPatience })
        {
            Task<PeerSilence?> probing = probe.ProbeAsync();
            _time.Advance((long)wait.TotalMilliseconds);
            Assert.Equal(new PeerSilence(2, heardMs, RpcStatus.TimedOut), await probing);
        }

        Assert.Single(_channel.Pending);
        Assert.Null(await RespondAsync(probe, RpcStatus.Ok));
        Assert.Null(probe.FailingSince);
    }

    [Fact]
    public async Task Probe_NodeHasRefused_GivesItsNextLifeTimeToConnect()
    {
        using PeerProbe probe = new(_channel, _time);
        Assert.Equal(RpcStatus.Refused, (await RespondAsync(probe, RpcStatus.Refused))!.Status);

        Assert.Null(await RespondAsync(probe, RpcStatus.Ok, PeerProbe.Patience / 2));
    }

    [Fact]
    public void Poll_NobodyWaitsForIt_StillFindsTheSilence()
    {
        using PeerProbe probe = new(_channel, _time);
        probe.Poll(countsRound: true);
        Assert.Null(probe.FailingSince);

        _time.Advance(2000);
        probe.Poll(countsRound: true);

        Assert.Equal((_time.GetTimestamp() - 2000, 2), (probe.FailingSince, probe.State.SilentRounds));
        _channel.Pending.Dequeue()(new RpcResult(RpcStatus.Ok, null, 0, null));
        Assert.Empty(_channel.Pending);
        Assert.Equal(new PeerClock(2) { SendsNoTime = true }, probe.State);
    }

    private Task<PeerSilence?> RespondAsync(PeerProbe probe, RpcStatus status, TimeSpan delay = default)
    {
        Task<PeerSilence?> probing = probe.ProbeAsync();
        _time.Advance((long)delay.TotalMilliseconds);
        _channel.Pending.Dequeue()(new RpcResult(status, null, 0, null));
        return probing;
    }

    private sealed class HeldChannel : IRpcChannel
    {
        public Queue<Action<RpcResult>> Pending { get; } = [];

        public PeerEndpoint Target => new(2, "two", 9093);

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion) =>
            Pending.Enqueue(completion);

        public void Disconnect() => Pending.Clear();

        public void Dispose() => Disconnect();
    }
}
