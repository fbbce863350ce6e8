using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Aspire.Hosting;

/// <summary>The ports of one node. Clients connect to the address that a broker advertises, so there is no proxy.
/// </summary>
internal sealed record NodePorts(int Id, int Kafka, int Controller, int Admin, int Registry)
{
    public const string Host = "127.0.0.1";

    // Below the ephemeral range, so that no outgoing connection takes the port of a stopped node.
    private const int MinPort = 20_000;
    private const int MaxPort = 32_000;

    /// <param name="firstPort">The Kafka port of node 1, or null for a free one.</param>
    /// <param name="reserved">The ports of other resources, which are not bound yet.</param>
    public static NodePorts[] Allocate(int nodes, int? firstPort, IEnumerable<int> reserved)
    {
        NodePorts[] all =
        [
            .. Enumerable.Range(MinPort, MaxPort - MinPort).Except(reserved).Shuffle()
                .Where(port => port != firstPort && LocalPorts.IsFree(port))
                .Chunk(4).Where(ports => ports.Length == 4).Take(nodes)
                .Select((ports, index) => new NodePorts(
                    index + 1, index == 0 ? firstPort ?? ports[0] : ports[0], ports[1], ports[2], ports[3])),
        ];
        return all.Length == nodes
            ? all
            : throw new InvalidOperationException($"Too few ports from {MinPort} to {MaxPort} are free on {Host}.");
    }
}
