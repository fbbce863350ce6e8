using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Broker.Network.Listeners;

/// <summary>A listener of the node and its request processor.</summary>
/// <param name="MayServe">Completes when requests may be read. Before it is unfenced, a broker would report existing
/// topics as unknown, or reject new ones. The port is open earlier, because other nodes take a refused connection to
/// mean that this node is down.</param>
public sealed record NodeListener(
    string Name, string Host, int Port, ListenerKind Kind, RequestProcessor Processor, Task MayServe);
