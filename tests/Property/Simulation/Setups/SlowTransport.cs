using KRaftSharp.Broker.Peers.Sockets;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Tests.Property.Simulation.World;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Property.Simulation.Setups;

/// <summary>The node's own channels, with their deadlines and limits, over <see cref="SlowSession"/>.</summary>
internal sealed class SlowTransport(SimProcess process, int delayMs, ILogger logger) : ITransport
{
    public const int FirstLimitMs = 3000;

    private readonly SocketTransport _channels = new($"node-{process.NodeId}", process.Time, logger)
    {
        SetupTimeouts = new SetupTimeouts(FirstLimitMs, 3 * FirstLimitMs),
        NewSession = (channel, setup) => new SlowSession(process, channel, setup, delayMs),
        Defer = work => process.Transport.Network.Scheduler.Schedule(process.Context, TimeSpan.Zero, work),
    };

    public IRpcChannel Open(PeerEndpoint target, string purpose) => _channels.Open(target, purpose);
}
