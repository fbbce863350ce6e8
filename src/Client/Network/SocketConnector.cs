using System.Collections.Concurrent;

namespace KRaftSharp.Client.Network;

/// <summary>Opens the TCP channels of one client. They share the set of addresses that have ever responded, so that
/// requests go there first, and so that an error message does not blame the settings for an address that has worked.
/// </summary>
internal sealed class SocketConnector(ClientOptions options) : IConnector
{
    private readonly ConcurrentDictionary<BrokerAddress, bool> _responders = options.Observer?.Responders ?? new();

    public bool HasResponded(BrokerAddress address) => _responders.ContainsKey(address);

    public IBrokerChannel Open(BrokerAddress address) =>
        new BrokerSocketChannel(address, options) { Responders = _responders };
}
