using System.Collections.Concurrent;

namespace KRaftSharp.Client.Network;

internal sealed class SocketConnector(ClientOptions options) : IConnector
{
    private readonly ConcurrentDictionary<BrokerAddress, bool> _responders = new();

    public IBrokerChannel Open(BrokerAddress address) =>
        new BrokerSocketChannel(address, options) { Responders = _responders };
}
