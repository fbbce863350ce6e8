using System.Collections.Concurrent;

namespace KRaftSharp.Client.Network;

/// <summary>Opens the TCP channels of one client. They share the set of addresses that have ever responded, so that an
/// error message does not blame the settings for an address that has worked.</summary>
internal sealed class SocketConnector(ClientOptions options) : IConnector
{
    private readonly ConcurrentDictionary<BrokerAddress, bool> _responders = new();

    public IBrokerChannel Open(BrokerAddress address) =>
        new BrokerSocketChannel(address, options) { Responders = _responders };
}
