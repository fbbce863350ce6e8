using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Tests.Unit.Server.Admin;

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
            Task<UnreachableNode?> probing = probe.ProbeAsync();
            _time.Advance((long)wait.TotalMilliseconds);
            Assert.Equal(new UnreachableNode(2, heardMs, "does not respond"), await probing);
        }

        Assert.Single(_channel.Pending);
        Assert.Null(await RespondAsync(probe, RpcStatus.Ok));
        Assert.Null(probe.FailingSince);
    }

    [Fact]
    public async Task Probe_NodeHasRefused_GivesItsNextLifeTimeToConnect()
    {
        using PeerProbe probe = new(_channel, _time);
        Assert.Equal("refuses the connection", (await RespondAsync(probe, RpcStatus.Refused))!.Cause);

        Assert.Null(await RespondAsync(probe, RpcStatus.Ok, PeerProbe.Patience / 2));
    }

    private Task<UnreachableNode?> RespondAsync(PeerProbe probe, RpcStatus status, TimeSpan delay = default)
    {
        Task<UnreachableNode?> probing = probe.ProbeAsync();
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
