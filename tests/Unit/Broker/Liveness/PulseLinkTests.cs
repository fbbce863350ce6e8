using KRaftSharp.Broker.Liveness;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Tests.Unit.Broker.Liveness;

public sealed class PulseLinkTests
{
    private const int TickMs = 125;

    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(true, true, true, 2)]
    [InlineData(false, true, true, 16)]
    [InlineData(true, false, true, 16)]
    [InlineData(true, true, false, 16)]
    public void OnTick_VoterSendsPulses_RestsOnlyWhileItConfirmsTheResponses(
        bool mayRest, bool confirms, bool keepsConnection, int pulses)
    {
        using Voter voter = new();
        using PulseLink link = Connect(voter);

        for (int tick = 1; tick <= 16; tick++)
        {
            link.OnRequest(keepsConnection ? 0 : tick, confirms);
            link.OnTick(() => new(), mayRest);
            voter.Respond();
        }

        Assert.Equal(1 + pulses, voter.Pulses);
    }

    [Fact]
    public void OnTick_VoterMissesOnePulse_Sends()
    {
        using Voter voter = new();
        using PulseLink link = Connect(voter);
        link.OnRequest(0, hasLastResponse: true);

        link.OnTick(() => new(), mayRest: true);
        Assert.Equal(1, voter.Pulses);
        link.OnTick(() => new(), mayRest: true);
        Assert.Equal(2, voter.Pulses);
    }

    [Fact]
    public void Contact_PulseConfirmsAResponse_IsTheTimeOfThatResponse()
    {
        using Voter voter = new();
        using PulseLink link = Connect(voter);
        long connectedMs = _time.MonotonicMs();

        _time.Advance(TickMs);
        link.OnRequest(0, hasLastResponse: false);
        _time.Advance(TickMs);
        link.OnRequest(0, hasLastResponse: false);
        Assert.Equal(connectedMs, link.ContactMs);

        // A pulse that was held up says nothing about the time since.
        _time.Advance(10 * TickMs);
        link.OnRequest(0, hasLastResponse: true);
        Assert.Equal(connectedMs + (2 * TickMs), link.ContactMs);
    }

    private PulseLink Connect(Voter voter)
    {
        PulseLink link = new(voter, new Strand(), _time, (_, _) => { });
        link.Send(new());
        voter.Respond();
        link.OnRequest(0, hasLastResponse: false);
        return link;
    }

    private sealed class Voter : IRpcChannel
    {
        private readonly Queue<Action<RpcResult>> _waiting = [];

        public PeerEndpoint Target { get; } = new(1, "host", 1);

        public int Pulses { get; private set; }

        public void Send(IApiMessage request, short maxVersion, TimeSpan timeout, Action<RpcResult> completion)
        {
            Pulses++;
            _waiting.Enqueue(completion);
        }

        public void Respond()
        {
            BeginQuorumEpochResponse response = new() { UnknownTags = new Pulse(1, 1, -1, 1000, []).ToFields() };
            while (_waiting.TryDequeue(out Action<RpcResult>? completion))
            {
                completion(new RpcResult(RpcStatus.Ok, response, Pulse.Version, null));
            }
        }

        public void Disconnect() => _waiting.Clear();

        public void Dispose() => Disconnect();
    }
}
