using System.Collections.Concurrent;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Peers.Sockets;

/// <summary>Connections to other nodes over TCP.</summary>
public sealed class SocketTransport(string clientId, TimeProvider time, ILogger logger) : ITransport
{
    private static readonly TimeSpan RedialInterval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<(string Host, int Port), SetupReports> _reports = new();

    /// <summary>Null for plaintext.</summary>
    internal IPeerSecurity? Security { get; init; }

    internal SetupTimeouts SetupTimeouts { get; init; } = SetupTimeouts.Default;

    /// <summary>Replaces the sockets, in the simulator.</summary>
    internal Func<PeerSocketChannel, SetupProgress, IChannelSession>? NewSession { get; init; }

    /// <summary>Runs the completions of failed requests outside the current call.</summary>
    internal Action<Action> Defer { get; init; } =
        static work => ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: true);

    /// <inheritdoc/>
    public void Probe(PeerEndpoint target, TimeSpan timeout, Action<RpcStatus> completion) =>
        _ = PortProbe.RunAsync(target, timeout, time, completion);

    /// <inheritdoc/>
    public IRpcChannel Open(PeerEndpoint target, string purpose)
    {
        SetupReports reports = _reports.GetOrAdd((target.Host, target.Port), _ => new SetupReports(time));
        Dialer dialer = new(target.Host, target.Port) { RedialInterval = RedialInterval };
        return new PeerSocketChannel(target, purpose, clientId, time, logger)
        {
            Security = Security,
            Setup = new ChannelSetup(target, SetupTimeouts, reports, time, logger),
            NewSession = NewSession ?? ((channel, setup) => new ChannelSession(channel, dialer, setup, clientId, time)),
            Defer = Defer,
        };
    }
}
