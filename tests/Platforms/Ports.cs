using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Platforms;

/// <summary>The ports of the nodes that run as processes.</summary>
internal static class Ports
{
    // Below the ephemeral range, so that no outgoing connection takes the port of a killed node.
    private const int First = 22_500;
    private const int Count = 500;

    /// <summary>Returns free loopback ports that follow each other.</summary>
    public static int[] Consecutive(int count) => Enumerable.Range(First, Count).Chunk(count)
        .First(ports => ports.Length == count && Array.TrueForAll(ports, LocalPorts.IsFree));
}
