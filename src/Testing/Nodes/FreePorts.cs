using System.Collections.Concurrent;
using KRaftSharp.Protocol.Connections;

namespace KRaftSharp.Testing.Nodes;

/// <summary>Hands out loopback ports in rotation, so that no cluster of this process gets the port of a node that is
/// stopped or not yet started. Thread-safe.</summary>
internal static class FreePorts
{
    // Below the ephemeral range, so that no outgoing connection takes one.
    private const int First = 20_000;
    private const int Count = 12_000;

    private static readonly ConcurrentQueue<int> Ports = new(Enumerable.Range(First, Count).Shuffle());

    /// <exception cref="IOException">No port can be bound.</exception>
    public static int Next()
    {
        for (int i = 0; i < Count && Ports.TryDequeue(out int port); i++)
        {
            Ports.Enqueue(port);
            if (LocalPorts.IsFree(port))
            {
                return port;
            }
        }

        throw new IOException($"No port from {First} to {First + Count - 1} is free on 127.0.0.1");
    }
}
